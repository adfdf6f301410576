package io.moldau.broker.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.moldau.broker.quota.ConnectionRates;
import io.moldau.broker.request.RequestMetrics;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.memory.MemoryUse;
import io.moldau.common.os.DescriptorBudget;
import io.moldau.log.storage.OpenFiles;
import io.moldau.metadata.image.ClientQuotasImage;
import io.moldau.metadata.image.MetadataDelta;
import io.moldau.metadata.image.MetadataImage;
import io.moldau.metadata.quota.QuotaKey;
import io.moldau.metadata.record.MetadataRecords;
import io.moldau.testing.MockTime;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/// A listener and the connections it accepts, on a clock that stands still until it is moved.
class AcceptRateTest {

    private final MockTime time = new MockTime();
    private ClientQuotasImage quotas = ClientQuotasImage.EMPTY;
    private final OpenFiles files = new OpenFiles(new DescriptorBudget(100_000, 0), Runnable::run, Duration.ZERO);
    private int accepted;

    private EmbeddedChannel listener(int ofNode, ListenerLimits limits) {
        var rates = new ConnectionRates(() -> ofNode, () -> quotas, Runnable::run, 2, 1);
        var channel = new EmbeddedChannel(
                new AcceptRate(
                        "L",
                        () -> limits,
                        rates,
                        RequestMetrics.NONE,
                        time,
                        new ConnectionDescriptors(
                                "L", files, MemoryShare.unlimited(MemoryUse.CONNECTIONS), false, RequestMetrics.NONE)),
                new ChannelInboundHandlerAdapter() {
                    @Override
                    public void channelRead(ChannelHandlerContext ctx, Object message) {
                        accepted++;
                    }
                });
        channel.freezeTime();
        return channel;
    }

    private void pass(EmbeddedChannel listener, long ms) {
        time.advanceMillis(ms);
        listener.advanceTimeBy(ms, TimeUnit.MILLISECONDS);
        listener.runScheduledPendingTasks();
    }

    /// Connects whenever the listener accepts, for so many seconds.
    private int connectFor(EmbeddedChannel listener, int seconds) {
        int before = accepted;
        for (int ms = 0; ms < seconds * 1000; ms++) {
            if (listener.config().isAutoRead()) {
                listener.writeInbound(new EmbeddedChannel());
            }
            pass(listener, 1);
        }
        return accepted - before;
    }

    @Test
    void aListenerAcceptsAtItsRate() {
        var listener = listener(ConnectionRates.UNLIMITED, new ListenerLimits(Integer.MAX_VALUE, 20, false));
        connectFor(listener, 2);
        assertThat(connectFor(listener, 20)).isBetween(360, 440);
    }

    @Test
    void theNodesRateIsNotForBrokersAmongThemselves() {
        var listener = listener(5, ListenerLimits.NONE);
        connectFor(listener, 2);
        assertThat(connectFor(listener, 20)).isBetween(90, 110);
        var ofBrokers = listener(5, new ListenerLimits(Integer.MAX_VALUE, ConnectionRates.UNLIMITED, true));
        assertThat(connectFor(ofBrokers, 1)).isEqualTo(1000);
    }

    @Test
    void anAddressOverItsQuotaLosesTheConnectionAndOthersDoNot() {
        var delta = new MetadataDelta(MetadataImage.EMPTY);
        delta.replay(MetadataRecords.of(ClientQuotasImage.toRecord(
                new ClientQuotasImage.Entity(Map.of("ip", Optional.empty())),
                QuotaKey.CONNECTION_CREATION_RATE.text(),
                10.0)));
        quotas = delta.current().quotas();
        var listener = listener(ConnectionRates.UNLIMITED, ListenerLimits.NONE);
        for (int i = 0; i < 10; i++) {
            listener.writeInbound(new EmbeddedChannel());
        }
        assertThat(accepted).isEqualTo(10);
        var refused = new EmbeddedChannel();
        listener.writeInbound(refused);
        assertThat(accepted).isEqualTo(10);
        assertThat(listener.config().isAutoRead()).isTrue();
        assertThat(refused.isOpen()).isTrue();
        pass(listener, 99);
        assertThat(refused.isOpen()).isTrue();
        pass(listener, 2);
        assertThat(refused.isOpen()).isFalse();
        listener.writeInbound(new EmbeddedChannel());
        assertThat(accepted).isEqualTo(11);
    }
}
