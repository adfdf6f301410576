package io.moldau.broker;

import io.moldau.broker.api.data.DataApis;
import io.moldau.broker.config.GroupKeys;
import io.moldau.broker.config.NodeConfig;
import io.moldau.broker.peer.PeerBrokerRequests;
import io.moldau.broker.request.RequestRouter;
import io.moldau.broker.share.DeadLetterTopic;
import io.moldau.broker.share.ShareCounters;
import io.moldau.broker.share.ShareGroupSettings;
import io.moldau.broker.share.ShareGroupState;
import io.moldau.broker.share.SharePartition;
import io.moldau.broker.share.SharePartitions;
import io.moldau.broker.share.ShareSessions;
import io.moldau.common.memory.MemoryUse;
import java.util.Objects;

/// What a broker does for share groups as the leader of partitions, put together.
final class ShareDelivery {

    /// No broker has it, so that requests to this one take the way of all others.
    private static final int NOBODY = -1;

    private final ShareGroupSettings settings;
    private final ShareSessions sessions;

    /// @param state what the groups remember
    ShareDelivery(NodeConfig config, NodeServices services, NodeBase base, ShareGroupState state) {
        this.settings = new DynamicShareGroupSettings(base.resolver(), base.cache()::image);
        PeerBrokerRequests producer = base.closings()
                .opened(
                        "connections for dead letters",
                        new PeerBrokerRequests(
                                NOBODY,
                                Objects.requireNonNullElse(config.interBrokerListener(), ""),
                                base.peers().brokers(),
                                base.cache()::image));
        var counters = new ShareCounters();
        DeadLetterTopic letters = new DeadLetterTopic(new DeadLetterTopic.Services(
                producer,
                base.cache()::image,
                new DynamicDeadLetterSettings(base.resolver(), base.cache()::image),
                new DeadLetterTopics(base.controllers().active(), base.cache())::create,
                counters,
                services.time(),
                base.timer(),
                base.background()));
        SharePartitions partitions = base.closings()
                .opened(
                        "share partitions",
                        new SharePartitions(new SharePartition.Services(
                                state, settings, letters, counters, services.time(), base.timer(), base.background())));
        this.sessions = base.closings()
                .opened(
                        "share sessions",
                        new ShareSessions(
                                config.get(GroupKeys.GROUP_SHARE_MAX_SHARE_SESSIONS),
                                partitions,
                                services.memory().share(MemoryUse.SESSIONS)));
    }

    ShareSessions sessions() {
        return sessions;
    }

    void register(RequestRouter.Builder routes, DataApis.Services data) {
        DataApis.registerShare(routes, data, new DataApis.ShareServices(sessions, settings));
    }
}
