package io.moldau.broker.net;

import io.moldau.broker.delayed.Deadlines;
import io.moldau.broker.quota.ClientQuotas;
import io.moldau.broker.request.NodeRequestHandler;
import io.moldau.broker.request.RequestMetrics;
import io.moldau.broker.request.RequestRouter;
import io.netty.channel.EventLoop;
import java.util.function.Function;

/// What every connection of a server shares.
///
/// @param strangers for requests of those who have not logged in: they cannot use up what others need
record ConnectionSurroundings(
        RequestRouter router,
        NodeRequestHandler nodeRequests,
        RequestMetrics metrics,
        NetworkMemory memory,
        ConnectionLimits limits,
        ClientQuotas quotas,
        NetworkConfig config,
        Function<EventLoop, Deadlines> deadlines,
        Access access) {}
