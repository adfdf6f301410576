package io.moldau.broker.request;

import io.moldau.wire.message.AddOffsetsToTxnResponseData;
import io.moldau.wire.message.AddPartitionsToTxnResponseData;
import io.moldau.wire.message.AddRaftVoterResponseData;
import io.moldau.wire.message.AllocateProducerIdsResponseData;
import io.moldau.wire.message.AlterClientQuotasResponseData;
import io.moldau.wire.message.AlterConfigsResponseData;
import io.moldau.wire.message.AlterPartitionReassignmentsResponseData;
import io.moldau.wire.message.AlterPartitionResponseData;
import io.moldau.wire.message.AlterReplicaLogDirsResponseData;
import io.moldau.wire.message.AlterShareGroupOffsetsResponseData;
import io.moldau.wire.message.AlterUserScramCredentialsResponseData;
import io.moldau.wire.message.ApiVersionsResponseData;
import io.moldau.wire.message.AssignReplicasToDirsResponseData;
import io.moldau.wire.message.BrokerHeartbeatResponseData;
import io.moldau.wire.message.BrokerRegistrationResponseData;
import io.moldau.wire.message.ConsumerGroupDescribeResponseData;
import io.moldau.wire.message.ConsumerGroupHeartbeatResponseData;
import io.moldau.wire.message.ControllerRegistrationResponseData;
import io.moldau.wire.message.CreateAclsResponseData;
import io.moldau.wire.message.CreateDelegationTokenResponseData;
import io.moldau.wire.message.CreatePartitionsResponseData;
import io.moldau.wire.message.CreateTopicsResponseData;
import io.moldau.wire.message.DeleteAclsResponseData;
import io.moldau.wire.message.DeleteGroupsResponseData;
import io.moldau.wire.message.DeleteRecordsResponseData;
import io.moldau.wire.message.DeleteShareGroupOffsetsResponseData;
import io.moldau.wire.message.DeleteTopicsResponseData;
import io.moldau.wire.message.DescribeAclsResponseData;
import io.moldau.wire.message.DescribeClientQuotasResponseData;
import io.moldau.wire.message.DescribeClusterResponseData;
import io.moldau.wire.message.DescribeConfigsResponseData;
import io.moldau.wire.message.DescribeDelegationTokenResponseData;
import io.moldau.wire.message.DescribeGroupsResponseData;
import io.moldau.wire.message.DescribeLogDirsResponseData;
import io.moldau.wire.message.DescribeProducersResponseData;
import io.moldau.wire.message.DescribeShareGroupOffsetsResponseData;
import io.moldau.wire.message.DescribeTopicPartitionsResponseData;
import io.moldau.wire.message.DescribeTransactionsResponseData;
import io.moldau.wire.message.DescribeUserScramCredentialsResponseData;
import io.moldau.wire.message.ElectLeadersResponseData;
import io.moldau.wire.message.EndTxnResponseData;
import io.moldau.wire.message.ExpireDelegationTokenResponseData;
import io.moldau.wire.message.FetchResponseData;
import io.moldau.wire.message.FetchSnapshotResponseData;
import io.moldau.wire.message.FindCoordinatorResponseData;
import io.moldau.wire.message.GetTelemetrySubscriptionsResponseData;
import io.moldau.wire.message.HeartbeatResponseData;
import io.moldau.wire.message.IncrementalAlterConfigsResponseData;
import io.moldau.wire.message.InitProducerIdResponseData;
import io.moldau.wire.message.JoinGroupResponseData;
import io.moldau.wire.message.LeaveGroupResponseData;
import io.moldau.wire.message.ListConfigResourcesResponseData;
import io.moldau.wire.message.ListGroupsResponseData;
import io.moldau.wire.message.ListOffsetsResponseData;
import io.moldau.wire.message.ListPartitionReassignmentsResponseData;
import io.moldau.wire.message.ListTransactionsResponseData;
import io.moldau.wire.message.MetadataResponseData;
import io.moldau.wire.message.OffsetCommitResponseData;
import io.moldau.wire.message.OffsetDeleteResponseData;
import io.moldau.wire.message.OffsetFetchResponseData;
import io.moldau.wire.message.OffsetForLeaderEpochResponseData;
import io.moldau.wire.message.ProduceResponseData;
import io.moldau.wire.message.PushTelemetryResponseData;
import io.moldau.wire.message.RemoveRaftVoterResponseData;
import io.moldau.wire.message.RenewDelegationTokenResponseData;
import io.moldau.wire.message.ShareAcknowledgeResponseData;
import io.moldau.wire.message.ShareFetchResponseData;
import io.moldau.wire.message.ShareGroupDescribeResponseData;
import io.moldau.wire.message.ShareGroupHeartbeatResponseData;
import io.moldau.wire.message.StreamsGroupDescribeResponseData;
import io.moldau.wire.message.StreamsGroupHeartbeatResponseData;
import io.moldau.wire.message.StreamsGroupTopologyDescriptionUpdateResponseData;
import io.moldau.wire.message.SyncGroupResponseData;
import io.moldau.wire.message.TxnOffsetCommitResponseData;
import io.moldau.wire.message.UnregisterBrokerResponseData;
import io.moldau.wire.message.UnregisterControllerResponseData;
import io.moldau.wire.message.UpdateFeaturesResponseData;
import io.moldau.wire.message.UpdateRaftVoterResponseData;
import io.moldau.wire.protocol.Message;

/// The field `throttle_time_ms` that nearly every answer has (KIP-219).
public final class ThrottleTime {

    private ThrottleTime() {}

    /// Tells the client how long nothing more is read from it. What has no such field is left as it is.
    public static void set(Message response, int ms) {
        switch (response) {
            case AddOffsetsToTxnResponseData it -> it.setThrottleTimeMs(ms);
            case AddPartitionsToTxnResponseData it -> it.setThrottleTimeMs(ms);
            case AddRaftVoterResponseData it -> it.setThrottleTimeMs(ms);
            case AllocateProducerIdsResponseData it -> it.setThrottleTimeMs(ms);
            case AlterClientQuotasResponseData it -> it.setThrottleTimeMs(ms);
            case AlterConfigsResponseData it -> it.setThrottleTimeMs(ms);
            case AlterPartitionReassignmentsResponseData it -> it.setThrottleTimeMs(ms);
            case AlterPartitionResponseData it -> it.setThrottleTimeMs(ms);
            case AlterReplicaLogDirsResponseData it -> it.setThrottleTimeMs(ms);
            case AlterShareGroupOffsetsResponseData it -> it.setThrottleTimeMs(ms);
            case AlterUserScramCredentialsResponseData it -> it.setThrottleTimeMs(ms);
            case ApiVersionsResponseData it -> it.setThrottleTimeMs(ms);
            case AssignReplicasToDirsResponseData it -> it.setThrottleTimeMs(ms);
            case BrokerHeartbeatResponseData it -> it.setThrottleTimeMs(ms);
            case BrokerRegistrationResponseData it -> it.setThrottleTimeMs(ms);
            case ConsumerGroupDescribeResponseData it -> it.setThrottleTimeMs(ms);
            case ConsumerGroupHeartbeatResponseData it -> it.setThrottleTimeMs(ms);
            case ControllerRegistrationResponseData it -> it.setThrottleTimeMs(ms);
            case CreateAclsResponseData it -> it.setThrottleTimeMs(ms);
            case CreateDelegationTokenResponseData it -> it.setThrottleTimeMs(ms);
            case CreatePartitionsResponseData it -> it.setThrottleTimeMs(ms);
            case CreateTopicsResponseData it -> it.setThrottleTimeMs(ms);
            case DeleteAclsResponseData it -> it.setThrottleTimeMs(ms);
            case DeleteGroupsResponseData it -> it.setThrottleTimeMs(ms);
            case DeleteRecordsResponseData it -> it.setThrottleTimeMs(ms);
            case DeleteShareGroupOffsetsResponseData it -> it.setThrottleTimeMs(ms);
            case DeleteTopicsResponseData it -> it.setThrottleTimeMs(ms);
            case DescribeAclsResponseData it -> it.setThrottleTimeMs(ms);
            case DescribeClientQuotasResponseData it -> it.setThrottleTimeMs(ms);
            case DescribeClusterResponseData it -> it.setThrottleTimeMs(ms);
            case DescribeConfigsResponseData it -> it.setThrottleTimeMs(ms);
            case DescribeDelegationTokenResponseData it -> it.setThrottleTimeMs(ms);
            case DescribeGroupsResponseData it -> it.setThrottleTimeMs(ms);
            case DescribeLogDirsResponseData it -> it.setThrottleTimeMs(ms);
            case DescribeProducersResponseData it -> it.setThrottleTimeMs(ms);
            case DescribeShareGroupOffsetsResponseData it -> it.setThrottleTimeMs(ms);
            case DescribeTopicPartitionsResponseData it -> it.setThrottleTimeMs(ms);
            case DescribeTransactionsResponseData it -> it.setThrottleTimeMs(ms);
            case DescribeUserScramCredentialsResponseData it -> it.setThrottleTimeMs(ms);
            case ElectLeadersResponseData it -> it.setThrottleTimeMs(ms);
            case EndTxnResponseData it -> it.setThrottleTimeMs(ms);
            case ExpireDelegationTokenResponseData it -> it.setThrottleTimeMs(ms);
            case FetchResponseData it -> it.setThrottleTimeMs(ms);
            case FetchSnapshotResponseData it -> it.setThrottleTimeMs(ms);
            case FindCoordinatorResponseData it -> it.setThrottleTimeMs(ms);
            case GetTelemetrySubscriptionsResponseData it -> it.setThrottleTimeMs(ms);
            case HeartbeatResponseData it -> it.setThrottleTimeMs(ms);
            case IncrementalAlterConfigsResponseData it -> it.setThrottleTimeMs(ms);
            case InitProducerIdResponseData it -> it.setThrottleTimeMs(ms);
            case JoinGroupResponseData it -> it.setThrottleTimeMs(ms);
            case LeaveGroupResponseData it -> it.setThrottleTimeMs(ms);
            case ListConfigResourcesResponseData it -> it.setThrottleTimeMs(ms);
            case ListGroupsResponseData it -> it.setThrottleTimeMs(ms);
            case ListOffsetsResponseData it -> it.setThrottleTimeMs(ms);
            case ListPartitionReassignmentsResponseData it -> it.setThrottleTimeMs(ms);
            case ListTransactionsResponseData it -> it.setThrottleTimeMs(ms);
            case MetadataResponseData it -> it.setThrottleTimeMs(ms);
            case OffsetCommitResponseData it -> it.setThrottleTimeMs(ms);
            case OffsetDeleteResponseData it -> it.setThrottleTimeMs(ms);
            case OffsetFetchResponseData it -> it.setThrottleTimeMs(ms);
            case OffsetForLeaderEpochResponseData it -> it.setThrottleTimeMs(ms);
            case ProduceResponseData it -> it.setThrottleTimeMs(ms);
            case PushTelemetryResponseData it -> it.setThrottleTimeMs(ms);
            case RemoveRaftVoterResponseData it -> it.setThrottleTimeMs(ms);
            case RenewDelegationTokenResponseData it -> it.setThrottleTimeMs(ms);
            case ShareAcknowledgeResponseData it -> it.setThrottleTimeMs(ms);
            case ShareFetchResponseData it -> it.setThrottleTimeMs(ms);
            case ShareGroupDescribeResponseData it -> it.setThrottleTimeMs(ms);
            case ShareGroupHeartbeatResponseData it -> it.setThrottleTimeMs(ms);
            case StreamsGroupDescribeResponseData it -> it.setThrottleTimeMs(ms);
            case StreamsGroupHeartbeatResponseData it -> it.setThrottleTimeMs(ms);
            case StreamsGroupTopologyDescriptionUpdateResponseData it -> it.setThrottleTimeMs(ms);
            case SyncGroupResponseData it -> it.setThrottleTimeMs(ms);
            case TxnOffsetCommitResponseData it -> it.setThrottleTimeMs(ms);
            case UnregisterBrokerResponseData it -> it.setThrottleTimeMs(ms);
            case UnregisterControllerResponseData it -> it.setThrottleTimeMs(ms);
            case UpdateFeaturesResponseData it -> it.setThrottleTimeMs(ms);
            case UpdateRaftVoterResponseData it -> it.setThrottleTimeMs(ms);
            default -> {}
        }
    }

    /// What the one who made the answer wants the client to wait: a controller for changes, a broker for records. 0
    /// of all other answers.
    public static int of(Message response) {
        return switch (response) {
            case FetchResponseData it -> it.throttleTimeMs();
            case CreateTopicsResponseData it -> it.throttleTimeMs();
            case CreatePartitionsResponseData it -> it.throttleTimeMs();
            case DeleteTopicsResponseData it -> it.throttleTimeMs();
            default -> 0;
        };
    }
}
