package io.moldau.ops.cli;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.MessageLite;
import io.moldau.common.TopicPartition;
import io.moldau.common.Uuid;
import io.moldau.metadata.controller.NodeCall;
import io.moldau.metadata.message.ChangeBrokerRequest;
import io.moldau.ops.report.Picture;
import io.moldau.ops.report.Picture.LogDir;
import io.moldau.ops.report.QuorumReport.Address;
import io.moldau.ops.report.QuorumReport.Quorum;
import io.moldau.ops.report.QuorumReport.Replica;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.apache.kafka.common.config.ConfigResource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/// Node 3 is an empty broker and a controller without a vote.
class BrokerRemoveTest {

    private static final long NOW_MS = 77_000_000;

    private static final class Removing extends FakeCluster {
        private int requestsUntilExit;
        private int requestsUntilFirstFetch = 3;
        private boolean removed;
        private boolean listsBrokers = true;

        Removing(int requestsUntilExit) {
            this.requestsUntilExit = requestsUntilExit;
            withBrokers(3);
        }

        @Override
        public <Q extends MessageLite, R extends MessageLite> R operate(NodeCall<Q, R> call, Q request) {
            removed |= request instanceof ChangeBrokerRequest change
                    && change.getAction() == ChangeBrokerRequest.Action.REMOVE;
            try {
                return call.parseResponse(ByteBuffer.allocate(0));
            } catch (InvalidProtocolBufferException e) {
                throw new AssertionError(e);
            }
        }

        @Override
        public List<Picture.Broker> brokers() {
            if (!listsBrokers) {
                throw new ToolException("Controllers list no brokers.", "Give a broker.");
            }
            return super.brokers();
        }

        @Override
        public Quorum quorum() {
            requestsUntilExit -= removed ? 1 : 0;
            requestsUntilFirstFetch -= removed ? 1 : 0;
            boolean silent = requestsUntilFirstFetch > 0 || requestsUntilExit < 0;
            return new Quorum(
                    1,
                    7,
                    100,
                    List.of(member(1, NOW_MS)),
                    List.of(member(3, silent ? NOW_MS - 60_000 : NOW_MS)),
                    Map.of(3, List.of(new Address("CONTROLLER", "node3", 9093))));
        }

        private static Replica member(int id, long heardMs) {
            return new Replica(id, new Uuid(0, id), 100, OptionalLong.of(heardMs), OptionalLong.of(heardMs));
        }

        @Override
        public void unregisterController(int nodeId) {
            told.add("unregister " + nodeId + (requestsUntilExit < 0 ? "" : " while it runs"));
        }
    }

    @Test
    void theControllerOfARemovedNodeIsUnregisteredWhenItHasExited() {
        var cluster = new Removing(14);

        assertThat(new Typed(cluster).run("brokers remove 3")).isZero();

        assertThat(cluster.told).containsExactly("unregister 3", "closed");
    }

    @ParameterizedTest(name = "tiered: {0}")
    @ValueSource(booleans = {false, true})
    void aBrokerStaysWhileItHasALogOfATieredTopic(boolean tiered) {
        var cluster = new Removing(14);
        cluster.withTopic("orders", FakeCluster.sound(0, 1))
                .withSetting(FakeCluster.topic("orders"), "remote.storage.enable", "" + tiered, "dynamic topic config");
        var sizes = Map.of(new TopicPartition("orders", 0), 10L);
        cluster.logDirs.put(3, List.of(new LogDir("/data", "", 100, 90, false, sizes)));
        var typed = new Typed(cluster);

        assertThat(typed.run("brokers remove 3")).isEqualTo(tiered ? 1 : 0);

        assertThat(cluster.removed).isEqualTo(!tiered);
        assertThat(typed.error().contains("tier_stalled")).isEqualTo(tiered);
    }

    @Test
    void aBrokerStaysWhileItHasALogOfATopicInTheTrash() {
        var cluster = new Removing(14);
        var sizes = Map.of(new TopicPartition("deleted", 0), 10L);
        cluster.logDirs.put(3, List.of(new LogDir("/data", "", 100, 90, false, sizes)));

        assertThat(new Typed(cluster).run("brokers remove 3")).isOne();

        assertThat(cluster.removed).isFalse();
    }

    @Test
    void aBrokerWhoseLogsCannotBeListedIsRemovedWithAWarning() {
        var typed = new Typed(new Removing(14));

        assertThat(typed.run("brokers remove 3")).isZero();

        assertThat(typed.error()).contains("were not checked, so keep its disks");
    }

    @ParameterizedTest
    @ValueSource(strings = {"brokers remove 3", "brokers remove 3 --dry-run"})
    void itWarnsOfFilesThatADrainDoesNotMove(String command) {
        var cluster = new Removing(14);
        var broker = new ConfigResource(ConfigResource.Type.BROKER, "3");
        cluster.withSetting(broker, "moldau.hazard.stray_logs.1", "Kept in /data: t-0.x-stray", "default config")
                .withSetting(broker, "moldau.hazard.hanging_transaction.2", "Open for long", "default config");
        var typed = new Typed(cluster);

        assertThat(typed.run(command)).isZero();

        assertThat(typed.error())
                .contains("Keep the disks of broker 3", "t-0.x-stray")
                .doesNotContain("Open for long");
    }

    @Test
    void onlyTheDryRunWorksThroughAController() {
        var cluster = new Removing(14);
        cluster.listsBrokers = false;

        assertThat(new Typed(cluster).run("brokers remove 3 --dry-run")).isZero();
        assertThat(new Typed(cluster).run("brokers remove 3")).isOne();

        assertThat(cluster.removed).isFalse();
    }

    @Test
    void aControllerThatKeepsRunningStaysRegistered() {
        var cluster = new Removing(Integer.MAX_VALUE);
        var typed = new Typed(cluster);

        assertThat(typed.run("brokers remove 3")).isZero();

        assertThat(cluster.told).containsExactly("closed");
        assertThat(typed.error()).contains("moldau quorum remove 3");
    }
}
