package io.moldau.broker.component.share;

import io.moldau.broker.api.data.DataApis;
import io.moldau.broker.component.Component;
import io.moldau.broker.component.NodeContext;
import io.moldau.broker.config.GroupKeys;
import io.moldau.broker.events.ShareStateLog;
import io.moldau.broker.request.RequestRouter;
import io.moldau.broker.share.DeadLetterTopic;
import io.moldau.broker.share.QueuePartition;
import io.moldau.broker.share.ShareCounters;
import io.moldau.broker.share.ShareGroupSettings;
import io.moldau.broker.share.ShareGroupState;
import io.moldau.broker.share.SharePartition;
import io.moldau.broker.share.SharePartitions;
import io.moldau.broker.share.ShareSessions;
import io.moldau.broker.share.WindowReserve;
import io.moldau.common.memory.MemoryShare;
import io.moldau.common.memory.MemoryUse;

/// What a broker does for share groups as the leader of partitions, put together.
public final class ShareDeliveryComponent implements Component {

    private final DataApis.Services data;
    private final ShareGroupSettings settings;
    private final ShareSessions sessions;
    private final MemoryShare responses;

    /// @param state what the groups remember
    public ShareDeliveryComponent(NodeContext node, DataApis.Services data, ShareGroupState state) {
        this.responses = node.platform().memory().share(MemoryUse.RESPONSES);
        this.data = data;
        this.settings = new DynamicShareGroupSettings(node.resolver(), node::image);
        var counters = new ShareCounters();
        DeadLetterTopic letters = new DeadLetterTopic(new DeadLetterTopic.Services(
                node.partitionClient("produce", DeadLetterTopic.TIMEOUT_MS),
                node::image,
                new DynamicDeadLetterSettings(node.resolver(), node::image),
                new DeadLetterTopics(node.platform().controller(), node.cache())::create,
                counters,
                node.time(),
                node.platform().buffers(),
                node.hazards(),
                node.background()));
        var queues = new QueuePartition.Services(
                node.platform().memory().share(MemoryUse.QUEUE_WINDOWS),
                new WindowReserve(node.platform().memory().share(MemoryUse.QUEUE_RESERVE)),
                node.platform().memory().share(MemoryUse.DELAYED_RECORDS),
                node.platform().buffers(),
                node.platform().random(),
                counters);
        var services = new SharePartition.Services(
                state, settings, letters, counters, node.time(), node.timer(), node.background(), queues);
        var failures = new ShareStateLog(node.warningLog(ShareStateLog.class));
        SharePartitions partitions =
                node.closings().opened("share partitions", new SharePartitions(services, failures));
        this.sessions = node.closings()
                .opened(
                        "share sessions",
                        new ShareSessions(
                                node.config().get(GroupKeys.GROUP_SHARE_MAX_SHARE_SESSIONS),
                                partitions,
                                node.platform().memory().share(MemoryUse.SESSIONS)));
    }

    public ShareSessions sessions() {
        return sessions;
    }

    @Override
    public void addRoutes(RequestRouter.Builder routes) {
        DataApis.registerShare(routes, data, new DataApis.ShareServices(sessions, settings, responses));
    }
}
