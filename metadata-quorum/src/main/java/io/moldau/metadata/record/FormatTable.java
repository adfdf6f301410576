package io.moldau.metadata.record;

import static io.moldau.common.MoldauVersion.LEVEL_0;
import static io.moldau.common.MoldauVersion.LEVEL_10;
import static io.moldau.common.MoldauVersion.LEVEL_11;
import static io.moldau.common.MoldauVersion.LEVEL_12;
import static io.moldau.common.MoldauVersion.LEVEL_13;
import static io.moldau.common.MoldauVersion.LEVEL_14;
import static io.moldau.common.MoldauVersion.LEVEL_15;
import static io.moldau.common.MoldauVersion.LEVEL_16;
import static io.moldau.common.MoldauVersion.LEVEL_2;
import static io.moldau.common.MoldauVersion.LEVEL_3;
import static io.moldau.common.MoldauVersion.LEVEL_4;
import static io.moldau.common.MoldauVersion.LEVEL_6;
import static io.moldau.common.MoldauVersion.LEVEL_7;
import static io.moldau.common.MoldauVersion.LEVEL_8;
import static io.moldau.common.MoldauVersion.LEVEL_9;

import io.moldau.common.MoldauVersion;
import java.util.List;

/// The level of `moldau.version` from which each protobuf message, field and enum value may be written or sent.
///
/// Rows of a released level never change. A new field of an existing message gets a second row for that
/// message.
///
/// Level 0 includes optional fields that its first release ignores. They protect data, or tell peers what a
/// release supports, and so cannot wait for a finalized level: the fields of `NoOpRecord`,
/// `partition_memory_bytes`, the fields numbered from 40 in requests and responses, and `ControllerStatus`.
final class FormatTable {

    static final List<FormatLevels.Row> ROWS = List.of(
            // metadata_records.proto
            row(LEVEL_0, "Id", "high low"),
            row(LEVEL_0, "MetadataBatch", "epoch controller_id created_ms records"),
            row(
                    LEVEL_0,
                    "MetadataRecord",
                    "min_reader_version cluster feature_level register_controller register_broker"
                            + " unregister_broker broker_registration_change topic partition partition_change remove_topic"
                            + " config producer_ids no_op begin_transaction end_transaction abort_transaction counters"
                            + " unregister_controller access_control_entry remove_access_control_entry user_scram_credential"
                            + " remove_user_scram_credential client_quota delegation_token remove_delegation_token"),
            row(LEVEL_0, "ClusterRecord", "cluster_id incarnation"),
            row(LEVEL_0, "FeatureLevelRecord", "name level"),
            row(LEVEL_0, "FeatureRange", "name min_level max_level"),
            row(LEVEL_0, "EndpointRecord", "listener security_protocol host port"),
            row(LEVEL_0, "RegisterControllerRecord", "controller_id incarnation_id endpoints features"),
            row(LEVEL_0, "UnregisterControllerRecord", "controller_id"),
            row(
                    LEVEL_0,
                    "RegisterBrokerRecord",
                    "broker_id incarnation_id broker_epoch endpoints features rack fenced in_controlled_shutdown"
                            + " log_dirs cordoned_log_dirs full_log_dirs partition_memory_bytes"),
            row(LEVEL_0, "UnregisterBrokerRecord", "broker_id broker_epoch"),
            row(
                    LEVEL_0,
                    "BrokerRegistrationChangeRecord",
                    "broker_id broker_epoch fenced in_controlled_shutdown replace_log_dirs log_dirs"
                            + " replace_cordoned_log_dirs cordoned_log_dirs replace_full_log_dirs full_log_dirs"),
            row(LEVEL_0, "TopicRecord", "name topic_id"),
            row(LEVEL_0, "LeaderRecoveryState", "RECOVERED RECOVERING"),
            row(
                    LEVEL_0,
                    "PartitionRecord",
                    "partition_id topic_id replicas isr removing_replicas adding_replicas leader"
                            + " leader_recovery_state leader_epoch partition_epoch directories eligible_leader_replicas"
                            + " last_known_elr"),
            row(LEVEL_0, "ReplicaList", "ids"),
            row(LEVEL_0, "DirectoryList", "ids"),
            row(
                    LEVEL_0,
                    "PartitionChangeRecord",
                    "partition_id topic_id isr leader replicas removing_replicas adding_replicas"
                            + " leader_recovery_state directories eligible_leader_replicas last_known_elr"),
            row(LEVEL_0, "RemoveTopicRecord", "topic_id"),
            row(LEVEL_0, "ConfigRecord", "resource_type resource_name name value"),
            row(LEVEL_0, "ProducerIdsRecord", "broker_id broker_epoch next_producer_id"),
            row(
                    LEVEL_0,
                    "AccessControlEntryRecord",
                    "id resource_type resource_name pattern_type principal host operation permission_type"),
            row(LEVEL_0, "RemoveAccessControlEntryRecord", "id"),
            row(LEVEL_0, "UserScramCredentialRecord", "name mechanism salt stored_key server_key iterations"),
            row(LEVEL_0, "RemoveUserScramCredentialRecord", "name mechanism"),
            row(LEVEL_0, "ClientQuotaRecord", "entity key value"),
            row(LEVEL_0, "ClientQuotaRecord.Entity", "type name"),
            row(
                    LEVEL_0,
                    "DelegationTokenRecord",
                    "token_id owner requester renewers issue_timestamp_ms max_timestamp_ms"
                            + " expiration_timestamp_ms"),
            row(LEVEL_0, "RemoveDelegationTokenRecord", "token_id"),
            row(LEVEL_0, "NoOpRecord", "activations deleted_topics"),
            row(LEVEL_0, "ActivationRecord", "id previous_offset"),
            row(LEVEL_0, "PositionRecord", "incarnation activation_id term offset"),
            row(LEVEL_0, "BeginTransactionRecord", "name"),
            row(LEVEL_0, "EndTransactionRecord", ""),
            row(LEVEL_0, "AbortTransactionRecord", "reason"),
            row(LEVEL_0, "CountersRecord", "last_broker_epoch"),
            // quorum.proto
            row(
                    LEVEL_0,
                    "FetchMetadataRequest",
                    "cluster_id incarnation broker_id broker_epoch next_index last_term max_bytes max_wait_ms"
                            + " directory_id seen"),
            row(
                    LEVEL_0,
                    "FetchMetadataResponse",
                    "error_code error_message leader_id leader_epoch voters applied_index next_index entries"
                            + " snapshot controllers"),
            row(LEVEL_0, "ControllerAddress", "controller_id host port"),
            row(LEVEL_0, "ClusterIdentityRequest", "node_id"),
            row(LEVEL_0, "ClusterIdentityResponse", "error_code error_message cluster_id controller_id"),
            row(LEVEL_0, "MetadataEntry", "index term batch"),
            row(LEVEL_0, "SnapshotId", "index term size"),
            row(LEVEL_0, "FetchSnapshotRequest", "cluster_id snapshot position max_bytes"),
            row(LEVEL_0, "FetchSnapshotResponse", "error_code error_message position size data"),
            row(
                    LEVEL_0,
                    "RegisterBrokerRequest",
                    "cluster_id broker_id incarnation_id endpoints features rack log_dirs previous_broker_epoch"
                            + " cordoned_log_dirs previous_run missing_replicas missing_replicas_truncated was_registered"
                            + " abandoned_leader_epoch partition_memory_bytes seen"),
            row(LEVEL_0, "RunEvidence", "broker_epoch same_boot same_files write_count"),
            row(LEVEL_0, "ReplicaId", "topic_id partition_id"),
            row(LEVEL_0, "ReplicaPosition", "topic_id partition_id leader_epoch last_epoch end_offset high_watermark"),
            row(LEVEL_0, "RegisterBrokerResponse", "error_code error_message broker_epoch registration_index"),
            row(
                    LEVEL_0,
                    "BrokerHeartbeatRequest",
                    "broker_id broker_epoch current_metadata_index want_fence want_shut_down offline_log_dirs"
                            + " cordoned_log_dirs full_log_dirs reports_positions positions write_count challenge seen"),
            row(
                    LEVEL_0,
                    "BrokerHeartbeatResponse",
                    "error_code error_message is_caught_up is_fenced should_shut_down challenge"),
            row(LEVEL_0, "AlterPartitionRequest", "broker_id broker_epoch topics seen"),
            row(LEVEL_0, "AlterPartitionRequest.TopicIsr", "topic_id partitions"),
            row(
                    LEVEL_0,
                    "AlterPartitionRequest.PartitionIsr",
                    "partition_id leader_epoch partition_epoch new_isr leader_recovery_state"),
            row(LEVEL_0, "AlterPartitionRequest.IsrMember", "broker_id broker_epoch"),
            row(LEVEL_0, "AlterPartitionResponse", "error_code error_message topics"),
            row(LEVEL_0, "AlterPartitionResponse.TopicState", "topic_id partitions"),
            row(
                    LEVEL_0,
                    "AlterPartitionResponse.PartitionState",
                    "partition_id error_code leader leader_epoch isr partition_epoch leader_recovery_state"),
            row(LEVEL_0, "AllocateProducerIdsRequest", "broker_id broker_epoch seen"),
            row(LEVEL_0, "AllocateProducerIdsResponse", "error_code error_message first_producer_id count"),
            row(
                    LEVEL_0,
                    "ForwardRequest",
                    "principal client_address timeout_ms api_key api_version body client_id seen"),
            row(LEVEL_0, "ForwardResponse", "error_code error_message body"),
            row(LEVEL_0, "SnapshotHeader", "index term timestamp_ms"),
            row(LEVEL_0, "SnapshotFooter", "record_count"),
            // controller_status.proto
            row(
                    LEVEL_0,
                    "ControllerStatus",
                    "controller key cluster_id incarnation fixed_voters has_log current_term last_term last_index"
                            + " committed_term committed_index evidence listening may_found founding_ordered others"
                            + " started_ms started_nanos searching to_own_address highest_level"),

            // Level 2: changes of the quorum
            row(LEVEL_2, "ControllerStatus", "voters voters_settled"),

            // Level 2: recovery of the quorum
            row(LEVEL_2, "MetadataRecord", "recovery"),
            row(
                    LEVEL_2,
                    "RecoveryRecord",
                    "predecessors term offset timestamp_ms former_controllers without_brokers unfinished"),
            row(LEVEL_2, "FetchMetadataRequest", "superseded_incarnations"),
            row(LEVEL_2, "ControllerStatus", "superseded_incarnations"),
            row(LEVEL_2, "AlterRecoveryRequest", "without_brokers finish"),
            row(LEVEL_2, "AlterRecoveryResponse", "unfinished waiting_partitions absent_brokers"),

            // Level 2: the balancer
            row(LEVEL_2, "MetadataRecord", "balance_default"),
            row(LEVEL_2, "BalanceDefaultRecord", ""),
            row(LEVEL_2, "PartitionRecord", "placed"),
            row(LEVEL_2, "PartitionChangeRecord", "placed"),
            row(LEVEL_2, "PlacedRecord", "cause time_ms"),
            row(LEVEL_2, "PlacedRecord.Cause", "CREATION MANUAL DRAIN RACKS DISK LEADERS BYTES THROUGHPUT"),
            row(LEVEL_2, "TopicLoad", "topic_id partitions bytes bytes_per_second"),
            row(
                    LEVEL_2,
                    "LoadReportRequest",
                    "broker_id broker_epoch disk_total_bytes disk_free_bytes disk_latency_micros"
                            + " produce_latency_micros topics copies seen"),
            row(LEVEL_2, "LoadReportResponse", "copy_bytes_per_second next_report_ms probe_disk lacks_probe"),
            row(LEVEL_2, "MoveStatus", "topic partition from to goal reason bytes copied_bytes started_ms"),
            row(LEVEL_2, "DrainBlocker", "broker_id kind reason replicas partitions"),
            row(
                    LEVEL_2,
                    "BrokerLoad",
                    "broker_id rack state slow leaders replicas bytes write_bytes_per_second"
                            + " leader_bytes_per_second reporting disk_total_bytes disk_free_bytes"
                            + " disk_latency_micros produce_latency_micros"),
            row(LEVEL_2, "BalanceStatusRequest", "fresh_plan max_moves"),
            row(
                    LEVEL_2,
                    "BalanceStatusResponse",
                    "mode state paused_reason brokers running_moves running_count running_bytes_left planned_moves"
                            + " planned_count planned_bytes blockers throttle_bytes_per_second max_bytes_per_second"
                            + " completed_count completed_bytes cancelled_count held_partitions"),
            row(LEVEL_2, "DrainStatusRequest", "broker_id"),
            row(
                    LEVEL_2,
                    "DrainStatusResponse",
                    "draining replicas leaders bytes_left running_count running_moves blockers blocked_replicas"
                            + " throttle_bytes_per_second"),

            // Level 2: operators' requests and broker modes
            row(LEVEL_2, "MetadataRecord", "broker_mode"),
            row(
                    LEVEL_2,
                    "BrokerModeRecord",
                    "broker_id draining removed maintenance_until_ms maintenance_process slow removed_directories"),
            row(LEVEL_2, "OperateRequest", "call body principal client_address seen"),
            row(LEVEL_2, "OperateResponse", "body"),
            row(LEVEL_2, "ChangeBrokerRequest", "broker_id action"),
            row(LEVEL_2, "ChangeBrokerRequest.Action", "UNSPECIFIED DRAIN UNDRAIN REMOVE"),
            row(LEVEL_2, "ChangeBrokerResponse", "changed"),
            row(LEVEL_2, "DescribeModesRequest", ""),
            row(LEVEL_2, "DescribeModesResponse", "modes"),
            row(LEVEL_2, "PermitStopRequest", "node_id"),
            row(LEVEL_2, "PermitStopResponse", "reasons blocked_partitions quorum_blocked"),
            row(LEVEL_2, "ReportSilenceRequest", "broker_id broker_epoch silent timeout_ms heartbeat_interval_ms seen"),
            row(LEVEL_2, "ReportSilenceRequest.SilentBroker", "broker_id broker_epoch silent_ms"),
            row(LEVEL_2, "ReportSilenceResponse", ""),
            // Level 3: the trash
            row(LEVEL_3, "MetadataRecord", "trash_topic undelete_topic former_name"),
            row(LEVEL_3, "TrashTopicRecord", "topic_id deleted_ms"),
            row(LEVEL_3, "UndeleteTopicRecord", "topic_id name"),
            row(LEVEL_3, "FormerNameRecord", "topic_id name deleted_ms"),
            row(LEVEL_3, "ListTrashRequest", ""),
            row(LEVEL_3, "ListTrashResponse", "topics keep_ms"),
            row(LEVEL_3, "TrashEntry", "topic_id name partitions deleted_ms"),
            row(LEVEL_3, "UndeleteTopicRequest", "topic_id name"),
            row(LEVEL_3, "UndeleteTopicResponse", "leaderless_partitions shrunk_partitions"),
            row(LEVEL_3, "PurgeTopicsRequest", "topic_ids"),
            row(LEVEL_3, "PurgeTopicsResponse", "purged"),
            row(LEVEL_3, "ReclaimTrashRequest", "broker_id topic_ids seen"),
            // Level 3: tiered storage
            row(LEVEL_3, "MetadataRecord", "partition_tier tier_store removed_tier"),
            row(
                    LEVEL_3,
                    "PartitionTierRecord",
                    "topic_id partition_id generation start_offset end_offset end_epoch bytes manifest"),
            row(LEVEL_3, "TierStoreRecord", "store_id"),
            row(LEVEL_3, "RemovedTierRecord", "topic_id purged"),
            row(
                    LEVEL_3,
                    "CommitTierRequest",
                    "broker_id broker_epoch leader_epoch store pointer start purged_topic seen"),
            row(LEVEL_3, "CommitTierResponse", ""),
            // Level 3: backups
            row(LEVEL_3, "MetadataRecord", "backup restore"),
            row(LEVEL_3, "BackupRecord.Run", "broker_id copied_bytes remaining_offsets"),
            row(LEVEL_3, "BackupRecord.Result", "cut cut_ms copied_bytes missed_offsets store full ticket"),
            row(LEVEL_3, "BackupRecord", "requested started finished run last problem full"),
            row(LEVEL_3, "RestoreRecord.Phase", "NONE REQUESTED IMPORTING LOADING OPEN FINISHED"),
            row(LEVEL_3, "RestoreRecord.Wanted", "cluster at_ms replicas excluded_topics"),
            row(LEVEL_3, "RestoreRecord.Load", "broker_id broker_epoch loaded_offsets total_offsets complete problem"),
            row(
                    LEVEL_3,
                    "RestoreRecord",
                    "phase attempt wanted cut cut_ms opened_ms loads problem skipped_settings reduced_topics"),
            row(LEVEL_3, "BackupStatusRequest", ""),
            row(LEVEL_3, "BackupStatusResponse", "backup restore leaderships absent_brokers"),
            row(LEVEL_3, "CreateBackupRequest", "full"),
            row(LEVEL_3, "StartRestoreRequest", "wanted"),
            row(LEVEL_3, "FinishRestoreRequest", ""),
            row(LEVEL_3, "ReportBackupRequest", "broker_id broker_epoch ticket run result problem taking_cut seen"),
            row(
                    LEVEL_3,
                    "AdvanceRestoreRequest",
                    "broker_id broker_epoch attempt phase last problem cut cut_ms next_producer_id topics"
                            + " records load seen"),
            row(
                    LEVEL_3,
                    "CutRequest.Step",
                    "PAUSE_COMPACTION RENEW RESUME_COMPACTION HOLD_TRANSACTIONS READ_GROUPS READ_DATA"
                            + " RELEASE_TRANSACTIONS"),
            row(LEVEL_3, "CutRequest", "step token"),
            row(LEVEL_3, "CutResponse.Offsets", "topic_id partition leader_epoch start_offset end_offset log_bytes"),
            row(LEVEL_3, "CutResponse", "offsets compacting"),
            row(LEVEL_3, "SavedTopic", "name id partitions replicas leader_epoch configs"),
            row(LEVEL_3, "SavedRange", "name base_offset end_offset bytes"),
            row(LEVEL_3, "SavedPage", "older pieces"),
            row(
                    LEVEL_3,
                    "SavedChain",
                    "topic_id partition start_offset end_offset last_epoch leader_epoch complete_ms bytes" + " newest"),
            row(
                    LEVEL_3,
                    "SavedCut",
                    "time_ms chains topics records next_producer_id log_bytes copied_bytes missed_offsets full"),
            // Level 4: work queues
            row(LEVEL_4, "QueueStatusRequest.Target", "group_id topic partition"),
            row(LEVEL_4, "QueueStatusRequest", "targets forwarded"),
            row(
                    LEVEL_4,
                    "QueueStatusResponse.Result",
                    "error_code error_message ready delayed in_flight retrying blocked dead expired oldest_age_ms"
                            + " complete"),
            row(LEVEL_4, "QueueStatusResponse", "results"),
            // Level 6: the evidence of single log directories
            row(LEVEL_6, "RegisterBrokerRequest", "latest_run"),
            row(LEVEL_6, "LatestRun", "log_dirs previous_broker_epoch run replicas others_are_empty"),
            row(LEVEL_6, "TopicReplicas", "topic_id partition_ids"),
            // Level 7: the evidence of every log directory, and what it is compared with
            row(LEVEL_7, "RegisterBrokerRequest", "log_dir_evidence"),
            row(
                    LEVEL_7,
                    "LogDirEvidence",
                    "log_dir clean_epoch run has_witness fsync_interval replicas has_unlisted remounted"),
            row(LEVEL_7, "RegisterBrokerRecord", "progress"),
            row(LEVEL_7, "RunProgressRecord", "broker_epoch write_count"),
            row(LEVEL_7, "BrokerRegistrationChangeRecord", "write_count"),

            // Level 8: the durability that a broker ran with
            row(LEVEL_8, "RegisterBrokerRequest", "flushed_topics"),
            row(LEVEL_8, "TopicIds", "ids"),

            // Level 9: the start offsets that retention waits for
            row(LEVEL_9, "ShareStartsRequest.Partition", "topic_id partition"),
            row(LEVEL_9, "ShareStartsRequest", "partitions"),
            row(LEVEL_9, "ShareStartsResponse.Start", "index offset delays position"),
            row(LEVEL_9, "ShareStartsResponse.Group", "group_id starts"),
            row(LEVEL_9, "ShareStartsResponse", "shards groups"),

            // Level 10: what keeps moves from deleting the only copy of records
            row(LEVEL_10, "PartitionRecord", "unclean_epoch"),
            row(LEVEL_10, "PartitionChangeRecord", "unclean_epoch"),
            row(LEVEL_10, "BrokerModeRecord", "lost_directory_until_ms"),
            // Level 11: the names by which transactions know an undeleted topic. Cuts have them at every level
            row(LEVEL_11, "SavedTopic", "former_names"),
            // Level 12: the replicas that an election need not wait for
            row(LEVEL_12, "AbsentReplicaRecord", "broker_id leader_epoch record_epoch end_offset"),
            row(LEVEL_12, "AbsentReplicaList", "replicas"),
            row(LEVEL_12, "PartitionRecord", "absent"),
            row(LEVEL_12, "PartitionChangeRecord", "absent"),
            row(LEVEL_12, "AlterPartitionRequest.PartitionIsr", "absent"),
            // Level 12: the topics that can have a work queue although no setting says so
            row(LEVEL_12, "MetadataRecord", "former_queue"),
            row(LEVEL_12, "FormerQueueRecord", "topic_id"),
            // Level 13: the deletions of records that a replica has missed
            row(LEVEL_13, "DeletedPrefixRecord", "offset leader_epoch unclean_epoch"),
            row(LEVEL_13, "PartitionRecord", "deleted"),
            row(LEVEL_13, "PartitionChangeRecord", "deleted"),
            row(LEVEL_13, "StoreDeletionsRequest", "partitions seen"),
            row(LEVEL_13, "StoreDeletionsRequest.Partition", "topic_id partition_id deleted"),
            row(LEVEL_13, "StoreDeletionsResponse", "error_code error_message partition_errors"),
            // Level 13: leaders that accept no connections
            row(LEVEL_13, "ReportSilenceRequest", "unresponsive_leaders"),
            row(LEVEL_13, "BrokerModeRecord", "unreachable"),
            // Level 13: the partitions and topics that a cut lacks
            row(LEVEL_13, "CutRequest", "skips_stalled"),
            row(LEVEL_13, "CutResponse.Offsets", "compacting cleaned_offset"),
            row(LEVEL_13, "SavedChain", "cleaned_offset renew_ms"),
            row(LEVEL_13, "SavedStalePartition", "topic_id partition leader_epoch cause superseded"),
            row(LEVEL_13, "SavedCut", "stale excluded_topics"),
            row(LEVEL_13, "BackupRecord.Result", "stale_partitions"),
            row(LEVEL_13, "AdvanceRestoreRequest", "warning"),
            row(LEVEL_13, "RestoreRecord", "warning"),
            // Level 14: where a partition was added again or renamed
            row(LEVEL_14, "PartitionHistoryRecord", "first_epoch added_ms renamed_epoch deleted_ms"),
            row(LEVEL_14, "PartitionRecord", "history"),
            row(LEVEL_14, "SavedHistory", "partition history"),
            row(LEVEL_14, "SavedTopic", "histories"),
            row(LEVEL_14, "UndeleteTopicRecord", "renamed"),

            // Level 15: the brokers that use a quorum
            row(LEVEL_15, "ControllerStatus", "brokers"),

            // Level 16: links to eligible leaders
            row(LEVEL_16, "ReportSilenceRequest", "responsive_leaders"));

    private FormatTable() {}

    /// @param type a message or an enum
    /// @param members its fields or values, separated by spaces
    private static FormatLevels.Row row(MoldauVersion level, String type, String members) {
        return new FormatLevels.Row(level, type, members);
    }
}
