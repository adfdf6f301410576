package io.moldau.ops.admin;

import io.moldau.broker.NodeView;
import io.moldau.broker.component.share.QueueInspector;
import io.moldau.broker.request.Rights;
import io.moldau.common.TopicPartition;
import io.moldau.common.acl.AclOperation;
import io.moldau.common.acl.ResourceType;
import io.moldau.metadata.controller.op.QueueCalls;
import io.moldau.ops.report.GroupReport;
import io.moldau.ops.report.QueueReport;
import io.moldau.ops.state.BrokerCalls;
import java.util.List;
import java.util.Map;

/// Serves the records of a share group by state. Thread-safe; waits for the leaders.
record QueueAnswers(NodeView node, BrokerCalls calls, GroupAnswers groups) {

    Map<String, Object> one(String id, Rights rights) {
        GroupReport.Group group = GroupAnswers.existing(groups.report(), id).group();
        NodeView.Broker broker = node.broker();
        if (broker == null || !group.type().equals("share")) {
            throw new Refusal(404, "group " + id + " is not a share group");
        }
        List<TopicPartition> partitions = QueueReport.partitionsOf(group).stream()
                .filter(it -> rights.may(AclOperation.DESCRIBE, ResourceType.TOPIC, it.topic()))
                .toList();
        var inspector =
                new QueueInspector(broker.partitions(), broker.shareSessions().partitions(), calls.slowLinks());
        var targets = partitions.stream().map(it -> QueueCalls.target(id, it)).toList();
        return new QueueReport(id, partitions, inspector.inspect(targets, true).join()).json();
    }
}
