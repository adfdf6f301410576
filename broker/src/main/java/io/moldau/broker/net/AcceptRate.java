package io.moldau.broker.net;

import io.moldau.broker.quota.ConnectionRates;
import io.moldau.broker.request.RequestMetrics;
import io.moldau.broker.request.RequestMetrics.Closed;
import io.moldau.common.time.Time;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/// Keeps a listener from accepting more quickly than it should: who else connects waits in the kernel's queue. An
/// address that is over its own limit loses the connection, after the time it should have waited, so that it does not
/// come back at once. Owned by the listener's event loop.
final class AcceptRate extends ChannelInboundHandlerAdapter {

    /// Refused connections that are kept for a moment; more are closed at once.
    private static final int MAX_HELD = 1000;

    private final String listener;
    private final Supplier<ListenerLimits> limits;
    private final ConnectionRates rates;
    private final RequestMetrics metrics;
    private final Time time;
    private final ConnectionDescriptors descriptors;
    private int held;

    AcceptRate(
            String listener,
            Supplier<ListenerLimits> limits,
            ConnectionRates rates,
            RequestMetrics metrics,
            Time time,
            ConnectionDescriptors descriptors) {
        this.descriptors = descriptors;
        this.listener = listener;
        this.limits = limits;
        this.rates = rates;
        this.metrics = metrics;
        this.time = time;
    }

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object message) throws Exception {
        Channel connection = (Channel) message;
        long now = time.nanoseconds();
        long refuseNanos = rates.refuseNanos(EventLoops.addressOf(connection), now);
        if (refuseNanos > 0) {
            metrics.connectionDropped(listener, Closed.CONNECTION_RATE);
            refuse(ctx, connection, refuseNanos);
            return;
        }
        if (!descriptors.admit(connection)) {
            connection.unsafe().closeForcibly();
            return;
        }
        ListenerLimits own = limits.get();
        long pauseNanos = rates.pauseNanos(listener, own.maxConnectionRate(), !own.ofBrokers(), now);
        if (pauseNanos > 0 && ctx.channel().config().isAutoRead()) {
            ctx.channel().config().setAutoRead(false);
            ctx.executor().schedule(() -> ctx.channel().config().setAutoRead(true), pauseNanos, TimeUnit.NANOSECONDS);
        }
        super.channelRead(ctx, message);
    }

    private void refuse(ChannelHandlerContext ctx, Channel connection, long afterNanos) {
        if (held >= MAX_HELD || !descriptors.tryHold()) {
            connection.unsafe().closeForcibly();
            return;
        }
        held++;
        ctx.executor()
                .schedule(
                        () -> {
                            held--;
                            connection.unsafe().closeForcibly();
                            descriptors.releaseHeld();
                        },
                        afterNanos,
                        TimeUnit.NANOSECONDS);
    }
}
