# Alert rules for Prometheus. `promtool test rules alerts_test.yml` stages the fault of each.
# The job that scrapes the nodes is called moldau. Each runbook_url is relative to the manual: put your address of it in front.
groups:
  - name: moldau
    rules:
      - alert: MoldauNodeDown
        expr: "up{job=\"moldau\"} == 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is down"
          description: "Prometheus cannot scrape the admin listener: the process has stopped, hangs or is unreachable. Check its log and `/live`."
          runbook_url: "ops/docs/operations.md#moldaunodedown"
      - alert: MoldauNodeNotReady
        expr: "moldau_node_ready == 0"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is not ready"
          description: "The process runs but is recovering, fenced or shutting down. `/ready` has the reason."
          runbook_url: "ops/docs/operations.md#moldaunodenotready"
      - alert: MoldauNoActiveController
        expr: "sum(kafka_controller_kafkacontroller_activecontrollercount) != 1"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The cluster has no active controller, or more than one"
          description: "Topics cannot be changed and no leaders are elected; existing leaders keep serving. A majority of the voters must run and reach each other."
          runbook_url: "ops/docs/operations.md#moldaunoactivecontroller"
      - alert: MoldauOfflinePartitions
        expr: "max(kafka_controller_kafkacontroller_offlinepartitionscount) > 0"
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "Partitions have no leader"
          description: "They cannot be read or written. Start the brokers that hold their last in-sync replicas."
          runbook_url: "ops/docs/operations.md#moldauofflinepartitions"
      - alert: MoldauUnderMinIsr
        expr: "sum(kafka_server_replicamanager_underminisrpartitioncount) > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Partitions have fewer in-sync replicas than min.insync.replicas"
          description: "Produce requests with acks=all are rejected. Start the missing brokers, or reassign the replicas."
          runbook_url: "ops/docs/operations.md#moldauunderminisr"
      - alert: MoldauUnderReplicated
        expr: "kafka_server_replicamanager_underreplicatedpartitions > 0"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} leads under-replicated partitions"
          description: "Followers are down or cannot keep up. One more failure may take partitions below min.insync.replicas."
          runbook_url: "ops/docs/operations.md#moldauunderreplicated"
      - alert: MoldauBrokerFenced
        expr: "max(kafka_controller_kafkacontroller_fencedbrokercount) > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A registered broker is fenced"
          description: "It is down, starting, or cannot reach the controller. If it is gone for good, run moldau brokers remove."
          runbook_url: "ops/docs/operations.md#moldaubrokerfenced"
      - alert: MoldauBrokerHung
        expr: "sum(increase(moldau_controller_silent_brokers_fenced_total[15m])) > 0"
        labels:
          severity: warning
        annotations:
          summary: "A broker stopped responding and was fenced"
          description: "The active controller's log names it. Check that machine for pauses, swapping and network faults."
          runbook_url: "ops/docs/operations.md#moldaubrokerhung"
      - alert: MoldauOfflineLogDirectory
        expr: "kafka_log_logmanager_offlinelogdirectorycount > 0"
        labels:
          severity: critical
        annotations:
          summary: "A log directory of {{ $labels.instance }} is offline"
          description: "Its disk returned an I/O error. Its replicas are offline until the disk is repaired or replaced and the node restarted."
          runbook_url: "ops/docs/operations.md#moldauofflinelogdirectory"
      - alert: MoldauDiskAlmostFull
        expr: "moldau_log_directory_usable_bytes / moldau_log_directory_total_bytes < 0.1"
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.directory }} on {{ $labels.instance }} has less than 10 % free disk space"
          description: "Below moldau.storage.full.bytes, produce requests are rejected. Add space, shorten retention, or reassign replicas."
          runbook_url: "ops/docs/operations.md#moldaudiskalmostfull"
      - alert: MoldauDiskRefusesRecords
        expr: "moldau_log_directory_space_level == 2"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.directory }} on {{ $labels.instance }} is full and rejects produce requests"
          description: "Other requests are still served. Delete records, shorten retention or add disk space; writes resume automatically."
          runbook_url: "ops/docs/operations.md#moldaudiskrefusesrecords"
      - alert: MoldauDiskFullWithinADay
        expr: "predict_linear(moldau_log_directory_usable_bytes[6h], 86400) < 0"
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.directory }} on {{ $labels.instance }} will be full within a day"
          description: "Extrapolated from the last six hours. Add space, shorten retention, or reassign replicas."
          runbook_url: "ops/docs/operations.md#moldaudiskfullwithinaday"
      - alert: MoldauQuorumVoterSilent
        expr: "moldau_quorum_voter_silence_seconds > 10"
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Voter {{ $labels.voter }} does not respond to the quorum leader"
          description: "That controller is down or unreachable. The quorum works as long as a majority is up."
          runbook_url: "ops/docs/operations.md#moldauquorumvotersilent"
      - alert: MoldauQuorumVoterBehind
        expr: "moldau_quorum_voter_lag > 1000"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "Voter {{ $labels.voter }} lags more than 1,000 entries behind the metadata log"
          description: "It responds but does not keep up, so it may not help in a failover. Check its disk and network."
          runbook_url: "ops/docs/operations.md#moldauquorumvoterbehind"
      - alert: MoldauQuorumEvenVoters
        expr: "(moldau_quorum_voters > 0) and (moldau_quorum_voters % 2 == 0) and on (instance) (kafka_server_raftmetrics_current_state{current_state=\"leader\"} == 1)"
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The metadata quorum has {{ $value }} voters"
          description: "An even number tolerates no more failures than one voter less, and two tolerate none. A controller has not joined, or a replacement is unfinished."
          runbook_url: "ops/docs/operations.md#moldauquorumevenvoters"
      - alert: MoldauManyElections
        expr: "increase(moldau_quorum_leader_changes_total[15m]) > 5"
        labels:
          severity: warning
        annotations:
          summary: "The metadata quorum keeps electing leaders"
          description: "{{ $labels.instance }} saw more than five elections in 15 minutes. Look for JVM pauses, slow disks and packet loss on the controllers."
          runbook_url: "ops/docs/operations.md#moldaumanyelections"
      - alert: MoldauMetadataBehind
        expr: "scalar(max(kafka_server_brokermetadatametrics_last_applied_record_offset)) - kafka_server_brokermetadatametrics_last_applied_record_offset > 1000"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} lags behind the metadata log"
          description: "It is more than 1,000 entries behind the other nodes: it cannot reach the controllers, or is overloaded."
          runbook_url: "ops/docs/operations.md#moldaumetadatabehind"
      - alert: MoldauMetadataSilent
        expr: "moldau_metadata_silence_seconds > 60"
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} gets no response from any controller"
          description: "It keeps serving with the metadata it has. Check that the controllers run and are reachable from it; see `moldau quorum status`."
          runbook_url: "ops/docs/operations.md#moldaumetadatasilent"
      - alert: MoldauUncleanablePartitions
        expr: "kafka_log_logcleanermanager_uncleanable_partitions_count > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot compact logs in {{ $labels.directory }}"
          description: "These logs grow and keep superseded records. The cleaner retries; the node log names the partition and the cause."
          runbook_url: "ops/docs/operations.md#moldauuncleanablepartitions"
      - alert: MoldauDamagedFiles
        expr: "moldau_log_damages > 0"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has corrupt log segments"
          description: "Fetches of these offsets fail until the segment is repaired from an in-sync replica, which is automatic. The node log names the file. Check the disk."
          runbook_url: "ops/docs/operations.md#moldaudamagedfiles"
      - alert: MoldauUncleanElection
        expr: "increase(kafka_controller_controllerstats_uncleanleaderelections_total[15m]) > 0"
        labels:
          severity: critical
        annotations:
          summary: "Unclean leader election on {{ $labels.instance }}"
          description: "Acknowledged records may be lost. Either no replica was known to be complete and the longest log was elected, or an unclean election was enabled or requested. Delete nothing."
          runbook_url: "ops/docs/operations.md#moldauuncleanelection"
      - alert: MoldauWrongEpochInMetadataLog
        expr: "increase(moldau_quorum_epoch_mismatches_total[10m]) > 0"
        labels:
          severity: critical
        annotations:
          summary: "The metadata log of {{ $labels.instance }} has an entry with the wrong epoch"
          description: "This is a bug. Keep the node logs and the metadata directories, and report it."
          runbook_url: "ops/docs/operations.md#moldauwrongepochinmetadatalog"
      - alert: MoldauGroupBehind
        expr: "moldau_consumergroup_lag_max_seconds{consumergroup!~\"moldau-redrive-.*\"} > 600"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Group {{ $labels.consumergroup }} lags more than ten minutes"
          description: "Its consumers are too slow or have stopped. `moldau groups describe` shows the partitions."
          runbook_url: "ops/docs/operations.md#moldaugroupbehind"
      - alert: MoldauGroupStuck
        expr: "sum by (consumergroup, topic) (kafka_consumergroup_lag{consumergroup!~\"moldau-redrive-.*\"}) > 0 and sum by (consumergroup, topic) (delta(kafka_consumergroup_current_offset[10m])) == 0"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Group {{ $labels.consumergroup }} makes no progress in {{ $labels.topic }}"
          description: "It has lag and has committed nothing for ten minutes: it has no members, they fail on a record, or a rebalance does not finish."
          runbook_url: "ops/docs/operations.md#moldaugroupstuck"
      - alert: MoldauServerErrors
        expr: "sum by (instance, request, error) (rate(kafka_network_requestmetrics_errors_total{error=~\"UNKNOWN_SERVER_ERROR|KAFKA_STORAGE_ERROR|CORRUPT_MESSAGE\"}[5m])) > 0"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} responds to {{ $labels.request }} with {{ $labels.error }}"
          description: "These errors point to the node or its disks. See the node log."
          runbook_url: "ops/docs/operations.md#moldauservererrors"
      - alert: MoldauProduceSlow
        expr: "histogram_quantile(0.99, sum by (instance, le) (rate(moldau_request_duration_seconds_bucket{request=\"Produce\",phase=\"total\"}[5m]))) > 1"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Produce p99 latency on {{ $labels.instance }} is above one second"
          description: "In moldau_request_duration_seconds, phase `wait` is replication, `handle` is this node, and `send` is the client's connection."
          runbook_url: "ops/docs/operations.md#moldauproduceslow"
      - alert: MoldauFlushSlow
        expr: "histogram_quantile(0.99, sum by (instance, le) (rate(moldau_log_flush_duration_seconds_bucket[10m]))) > 1"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "fsync p99 latency on {{ $labels.instance }} is above one second"
          description: "The disk is overloaded or about to fail."
          runbook_url: "ops/docs/operations.md#moldauflushslow"
      - alert: MoldauRetentionHeldByFuture
        expr: "moldau_log_retention_held_by_future > 0"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Records with future timestamps block retention on {{ $labels.instance }}"
          description: "Time-based retention waits for those timestamps. The node log names the partition and segment. Delete the records, or lower `message.timestamp.after.max.ms` so that such timestamps are ignored."
          runbook_url: "ops/docs/operations.md#moldauretentionheldbyfuture"
      - alert: MoldauRequestMemoryFull
        expr: "moldau_request_memory_bytes / moldau_request_memory_limit_bytes > 0.9"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is almost out of request memory"
          description: "It stops reading from producers while this lasts. Check the request phases for the bottleneck, and `queued.max.request.bytes`."
          runbook_url: "ops/docs/operations.md#moldaurequestmemoryfull"
      - alert: MoldauConnectionsRefused
        expr: "sum by (instance, listener) (rate(moldau_connections_dropped_total{cause=~\"too_many_connections.*\"}[5m])) > 0"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} rejects connections on {{ $labels.listener }}"
          description: "`max.connections` or `max.connections.per.ip` is reached. Look for a client that leaks connections."
          runbook_url: "ops/docs/operations.md#moldauconnectionsrefused"
      - alert: MoldauLoginsRefused
        expr: "sum by (instance) (rate(kafka_server_socket_server_metrics_failed_authentication_total[5m])) > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "SASL authentication keeps failing on {{ $labels.instance }}"
          description: "A client has a wrong password, mechanism or security.protocol. The node log names its address (`Authentication failed`)."
          runbook_url: "ops/docs/operations.md#moldauloginsrefused"
      - alert: MoldauCertificateExpires
        expr: "moldau_tls_certificate_expiry_time_seconds - time() < 14 * 86400"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The certificate of {{ $labels.listener }} on {{ $labels.instance }} expires within two weeks"
          description: "Clients and other nodes will reject it. Replace the file that `ssl.keystore.location` names; the node reloads it without a restart."
          runbook_url: "ops/docs/operations.md#moldaucertificateexpires"
      - alert: MoldauCertificateRefused
        expr: "moldau_tls_certificate_refused > 0"
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot use the new certificate of {{ $labels.listener }}"
          description: "It keeps the old certificate until that expires. The node log says what is wrong with the new one."
          runbook_url: "ops/docs/operations.md#moldaucertificaterefused"
      - alert: MoldauPasswordGuessing
        expr: "sum by (instance, listener) (rate(moldau_logins_slowed_total[5m])) > 1"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "Password guessing on {{ $labels.instance }}, listener {{ $labels.listener }}"
          description: "One user or address fails to authenticate more than ten times a second and is throttled. The node log names both (`Authentication failed`). Block the address, or find the client with an outdated password."
          runbook_url: "ops/docs/operations.md#moldaupasswordguessing"
      - alert: MoldauFileDescriptorsExhausted
        expr: "increase(moldau_file_descriptors_refused_total[5m]) > 0"
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has no file descriptors left for {{ $labels.use }}"
          description: "It rejects connections, or reads and writes that clients then retry. Raise `ulimit -n` and restart the node, or find the client that leaks connections."
          runbook_url: "ops/docs/operations.md#moldaufiledescriptorsexhausted"
      - alert: MoldauFileDescriptorsLow
        expr: "process_files_open_files / process_files_max_files > 0.8"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has used 80 % of its file descriptors"
          description: "Segments and connections use them. Raise `ulimit -n` and restart the node."
          runbook_url: "ops/docs/operations.md#moldaufiledescriptorslow"
      - alert: MoldauHeapFull
        expr: "sum by (instance) (jvm_memory_used_bytes{area=\"heap\"}) / sum by (instance) (jvm_memory_committed_bytes{area=\"heap\"}) > 0.95"
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The heap of {{ $labels.instance }} is full"
          description: "Garbage collection runs constantly. Restart the node with a larger `MOLDAU_HEAP`."
          runbook_url: "ops/docs/operations.md#moldauheapfull"
      - alert: MoldauMemoryShareFilling
        expr: "moldau_memory_share_used_bytes{share=~\"producer_states|partitions|segments|groups|offsets|transactions|connections|sessions\"} / moldau_memory_share_limit_bytes > 0.85"
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The memory for {{ $labels.share }} on {{ $labels.instance }} is nearly used up"
          description: "At the limit the node refuses new ones. Remove what is no longer needed, or restart it with a larger `MOLDAU_HEAP`."
          runbook_url: "ops/docs/operations.md#moldaumemorysharefilling"
      - alert: MoldauMemoryRefusals
        expr: "increase(moldau_memory_share_refusals_total{share!=\"delayed_records\"}[5m]) > 0"
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} refuses requests for lack of memory for {{ $labels.share }}"
          description: "The node's log has the sizes. Remove what is no longer needed, or restart it with a larger `MOLDAU_HEAP`."
          runbook_url: "ops/docs/operations.md#moldaumemoryrefusals"
      - alert: MoldauQueueRecordOld
        expr: "max by (group, topic) (moldau_queue_oldest_record_age_seconds) > 3600"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Group {{ $labels.group }} has a record of {{ $labels.topic }} that is unfinished after an hour"
          description: "`moldau queue status` shows whether records are ready, retrying or blocked."
          runbook_url: "ops/docs/operations.md#moldauqueuerecordold"
      - alert: MoldauQueueBlocked
        expr: "sum by (group, topic, partition) (moldau_queue_records{state=~\"blocked|retrying|in_flight\"}) > 8500 and sum by (group, topic, partition) (moldau_queue_records{state=~\"blocked|retrying\"}) > 4500"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Blocked and retrying records of group {{ $labels.group }} fill its limit in {{ $labels.topic }}-{{ $labels.partition }}"
          description: "At 10,000 unfinished records, or 9,000 on a topic with headers, all other keys wait, unless the leader can park the failing keys."
          runbook_url: "ops/docs/operations.md#moldauqueueblocked"
      - alert: MoldauQueueDeadRecords
        expr: "sum by (group, topic) (increase(moldau_queue_dead_records_total[15m])) > 0"
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "Group {{ $labels.group }} gives up records of {{ $labels.topic }}"
          description: "Consumers reject them, or they reach the delivery limit. Check the logs of the consumers."
          runbook_url: "ops/docs/operations.md#moldauqueuedeadrecords"
      - alert: MoldauQueueRecordsDeleted
        expr: "increase(moldau_share_records_deleted_total[15m]) > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} deleted records that a work queue had not finished"
          description: "The cause is DeleteRecords or corruption, or retention or compaction below level 9 of moldau.version."
          runbook_url: "ops/docs/operations.md#moldauqueuerecordsdeleted"
      - alert: MoldauCorruptRecords
        expr: "moldau_hazards{kind=\"corrupt_records\"} > 0"
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has corrupt records that are not repaired"
          description: "Fetches of these offsets fail. `moldau doctor` names the partition, the offsets and the file."
          runbook_url: "ops/docs/operations.md#moldaucorruptrecords"
      - alert: MoldauHangingTransaction
        expr: "moldau_hazards{kind=\"hanging_transaction\"} > 0"
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} leads a partition whose transaction does not end"
          description: "Its read_committed consumers wait. `moldau doctor` names the partition and the offset."
          runbook_url: "ops/docs/operations.md#moldauhangingtransaction"
      - alert: MoldauCoordinatorLoadFailed
        expr: "moldau_hazards{kind=\"coordinator_load_failed\"} > 0"
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot load a coordinator"
          description: "Some groups or transactions are not served. `moldau doctor` names the partition, the offset and the cause."
          runbook_url: "ops/docs/operations.md#moldaucoordinatorloadfailed"
      - alert: MoldauTransactionalIdsRefused
        expr: "moldau_hazards{kind=\"transactional_ids_refused\"} > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has no memory for new transactional ids"
          description: "New transactional producers cannot start. `moldau doctor` names the sizes and the remedy."
          runbook_url: "ops/docs/operations.md#moldautransactionalidsrefused"
      - alert: MoldauGroupStateRefused
        expr: "moldau_hazards{kind=\"group_state_refused\"} > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has no memory for new groups or offsets"
          description: "New consumers cannot join or commit. `moldau doctor` names the sizes and the remedy."
          runbook_url: "ops/docs/operations.md#moldaugroupstaterefused"
      - alert: MoldauQueueStalled
        expr: "moldau_hazards{kind=\"queue_stalled\"} > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has a stalled work queue"
          description: "`moldau doctor` names the group, the partition and the cause: unreadable records, or too many that fail."
          runbook_url: "ops/docs/operations.md#moldauqueuestalled"
      - alert: MoldauRetentionHeld
        expr: "moldau_hazards{kind=\"retention_held\"} > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} keeps records beyond their retention for a work queue"
          description: "Its disk use grows. `moldau doctor` names the group: run its consumers, or delete it."
          runbook_url: "ops/docs/operations.md#moldauretentionheld"
      - alert: MoldauDeadLettersBlocked
        expr: "moldau_hazards{kind=\"dead_letters_blocked\"} > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot write a share group's dead letters"
          description: "Their records stay unfinished, and can stop the group. `moldau doctor` names the group and the cause."
          runbook_url: "ops/docs/operations.md#moldaudeadlettersblocked"
      - alert: MoldauQueueReadFailures
        expr: "increase(moldau_share_read_failures_total[5m]) > 0"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "Work queues on {{ $labels.instance }} cannot read their next records"
          description: "The node's log has the partition and the cause. Check the disk and the object store."
          runbook_url: "ops/docs/operations.md#moldauqueuereadfailures"
      - alert: MoldauLeadersUneven
        expr: "max(kafka_controller_kafkacontroller_preferredreplicaimbalancecount) / max(kafka_controller_kafkacontroller_globalpartitioncount) > 0.3"
        for: 30m
        labels:
          severity: info
        annotations:
          summary: "Many partitions are not led by their preferred replica"
          description: "This is normal after broker restarts. A preferred leader election corrects it."
          runbook_url: "ops/docs/operations.md#moldauleadersuneven"
      - alert: MoldauDrainBlocked
        expr: "moldau_balance_blocked_replicas > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Replicas cannot leave a draining broker"
          description: "`moldau balance status` names the partitions, the reason and the remedy."
          runbook_url: "ops/docs/operations.md#moldaudrainblocked"
      - alert: MoldauSlowBroker
        expr: "moldau_balance_slow_brokers > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A broker has given up its leaders because its disk is slow"
          description: "`moldau balance status` shows which. Check its disks; it gets its leaders back when they are fast again."
          runbook_url: "ops/docs/operations.md#moldauslowbroker"
      - alert: MoldauBalancerPaused
        expr: "moldau_balance_paused > 0 and on (instance) moldau_balance_mode{mode=~\"on|leaders\"} > 0"
        for: 1h
        labels:
          severity: info
        annotations:
          summary: "The balancer has been paused for an hour"
          description: "`moldau balance status` has the reason, such as a broker that is down."
          runbook_url: "ops/docs/operations.md#moldaubalancerpaused"
      - alert: MoldauMovesCancelled
        expr: "increase(moldau_balance_cancelled_moves_total[30m]) > 0"
        for: 45m
        labels:
          severity: warning
        annotations:
          summary: "The balancer keeps cancelling moves"
          description: "The active controller's log has the reason of each. Check the brokers that they were going to."
          runbook_url: "ops/docs/operations.md#moldaumovescancelled"
      - alert: MoldauMetricsLeftOff
        expr: "moldau_metrics_left_off > 0"
        for: 1h
        labels:
          severity: info
        annotations:
          summary: "{{ $labels.instance }} omits the metrics of some {{ $labels.what }}"
          description: "Raise `moldau.metrics.max.*` if Prometheus can store the additional series."
          runbook_url: "ops/docs/operations.md#moldaumetricsleftoff"
      - alert: MoldauAccessDenied
        expr: "sum by (instance) (rate(moldau_access_denied_total[5m])) > 1"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Authorization keeps failing on {{ $labels.instance }}"
          description: "A client lacks an ACL or is probing. The logger `moldau.audit` names the principal; `moldau acls list` shows the rules."
          runbook_url: "ops/docs/operations.md#moldauaccessdenied"
      - alert: MoldauForeignMetadata
        expr: "moldau_hazards{kind=\"foreign_metadata\"} > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} refuses metadata of another incarnation of the cluster"
          description: "The controllers lost their data and founded a new cluster. The node keeps its files. Restore the controllers' directories; do not empty the brokers. `/ready` has the details."
          runbook_url: "ops/docs/operations.md#moldauforeignmetadata"
      - alert: MoldauStaleMetadata
        expr: "moldau_hazards{kind=\"stale_metadata\"} > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} refuses metadata that is older than what it has seen"
          description: "The controllers were restored from an older copy. The node keeps its files. Start the controllers that have the newer metadata; do not empty the brokers. `/ready` has the details."
          runbook_url: "ops/docs/operations.md#moldaustalemetadata"
      - alert: MoldauStrayLogs
        expr: "moldau_hazards{kind=\"stray_logs\"} > 0"
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has set aside logs that the metadata does not know, or records from a corrupt log"
          description: "They are kept in directories that end in -stray until you remove them. First check whether their topics or records are missing. `/ready` has the details."
          runbook_url: "ops/docs/operations.md#moldaustraylogs"
      - alert: MoldauWaitingForController
        expr: "moldau_hazards{kind=\"waiting_for_controller\"} > 0"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} waits for metadata"
          description: "The broker has reached no active controller since its start. It deletes nothing meanwhile. Start a majority of the controllers. `/ready` has the details."
          runbook_url: "ops/docs/operations.md#moldauwaitingforcontroller"
      - alert: MoldauForeignController
        expr: "moldau_hazards{kind=\"foreign_controller\"} > 0"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} knows a controller that belongs to another cluster"
          description: "That controller lost its disk and founded a cluster of its own, or the address is wrong: stop it, and leave the others running. After `moldau quorum recover`, the former quorum is still in use: stop one of the two clusters. `/ready` has the details."
          runbook_url: "ops/docs/operations.md#moldauforeigncontroller"
      - alert: MoldauVoterRecovering
        expr: "moldau_hazards{kind=\"voter_recovering\"} > 0"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is a voter that lost its metadata log"
          description: "It does not vote until a leader has brought it up to date. Start the other controllers, and replace no further disk until it is ready. `/ready` has the details."
          runbook_url: "ops/docs/operations.md#moldauvoterrecovering"
      - alert: MoldauVoterNotJoined
        expr: "moldau_hazards{kind=\"voter_not_joined\"} > 0"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is a controller that does not become a voter or catch up"
          description: "Stop no other controller until it votes. Check that the leader can connect to it. `/ready` has the details."
          runbook_url: "ops/docs/operations.md#moldauvoternotjoined"
      - alert: MoldauQuorumNotFounded
        expr: "moldau_hazards{kind=\"quorum_not_founded\"} > 0"
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has no metadata and does not found a cluster"
          description: "A cluster may exist already. Start all controllers. Found a new one only if no controller or broker holds data. `/ready` has the details."
          runbook_url: "ops/docs/operations.md#moldauquorumnotfounded"
      - alert: MoldauControllerWithoutQuorum
        expr: "moldau_hazards{kind=\"no_quorum\"} > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is a controller without a quorum"
          description: "It knows no leader. Start a majority of the voters with their directories, and check that they reach each other. `/ready` has the details."
          runbook_url: "ops/docs/operations.md#moldaucontrollerwithoutquorum"
      - alert: MoldauVotersMismatch
        expr: "moldau_hazards{kind=\"voters_mismatch\"} > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} disagrees with another controller about the voters"
          description: "Give all controllers the controller.quorum.voters that the cluster was founded with, or remove it if the quorum has become dynamic. Keep their directories. `/ready` has the details."
          runbook_url: "ops/docs/operations.md#moldauvotersmismatch"
      - alert: MoldauMetadataDiskStalled
        expr: "moldau_hazards{kind=\"metadata_disk_stalled\"} > 0"
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot fsync the metadata log"
          description: "It confirms nothing until the disk responds and has free space. Check the disk; stop no other controller meanwhile. `/ready` has the details."
          runbook_url: "ops/docs/operations.md#moldaumetadatadiskstalled"
      - alert: MoldauLogDirectoryStalled
        expr: "moldau_hazards{kind=\"log_directory_stalled\"} > 0"
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has a log directory whose disk does not respond"
          description: "Its leaders move to other in-sync replicas. Check the disk. `/ready` names the directory."
          runbook_url: "ops/docs/operations.md#moldaulogdirectorystalled"
      - alert: MoldauNoCompleteReplica
        expr: "moldau_hazards{kind=\"no_complete_replica\"} > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} does not serve partitions whose replicas are corrupt or may have lost records"
          description: "Start the other replicas: the longest log is elected when all have reported. An unclean election decides without them and may lose records. `/ready` has the details, and the remedy for a log that cannot be opened."
          runbook_url: "ops/docs/operations.md#moldaunocompletereplica"
      - alert: MoldauCommittedRecordsAtRisk
        expr: "moldau_hazards{kind=\"committed_records_at_risk\"} > 0"
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} holds committed records that their leader lacks"
          description: "The leader has lost data. This broker keeps the records. Do not empty its directories. `/ready` has the details."
          runbook_url: "ops/docs/operations.md#moldaucommittedrecordsatrisk"
      - alert: MoldauLostLogDirectory
        expr: "moldau_hazards{kind=\"lost_log_directory\"} > 0"
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has restarted partitions empty, because their log directory is gone"
          description: "They have no other replica. If the disk is only not mounted, stop the broker now. `/ready` has the details."
          runbook_url: "ops/docs/operations.md#moldaulostlogdirectory"
      - alert: MoldauDuplicateBroker
        expr: "moldau_hazards{kind=\"duplicate_broker\"} > 0"
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has seen two processes with one node id"
          description: "One runs on a copy of the other's directory. Stop the copy, and give a new broker an empty directory and a node.id of its own. `/ready` has the details."
          runbook_url: "ops/docs/operations.md#moldauduplicatebroker"
      - alert: MoldauBrokerListenerUnreachable
        expr: "moldau_hazards{kind=\"broker_listener_unreachable\"} > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot connect to a running broker"
          description: "If a broker reports it, replication, transactions and share groups that need that link wait. If only a controller does, a crash of that broker is noticed only after broker.session.timeout.ms. Let all nodes reach its inter-broker listener. `/ready` has the details."
          runbook_url: "ops/docs/operations.md#moldaubrokerlistenerunreachable"
      - alert: MoldauBrokerIsolated
        expr: "moldau_hazards{kind=\"broker_isolated\"} > 0"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is isolated"
          description: "It has lost the controllers and an in-sync follower, so other brokers may lead its partitions, and records that it accepts with acks=1 are then lost. Restore its network to the controllers, or start a majority of them. `/ready` has the details."
          runbook_url: "ops/docs/operations.md#moldaubrokerisolated"
      - alert: MoldauStoreErrors
        expr: "increase(moldau_store_errors_total[5m]) > 0"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Requests of {{ $labels.instance }} to its {{ $labels.store }} store keep failing ({{ $labels.kind }})"
          description: "Its log has the cause. Run `moldau store check` with its settings."
          runbook_url: "ops/docs/operations.md#moldaustoreerrors"
      - alert: MoldauTierStoreUnusable
        expr: "moldau_hazards{kind=\"tier_store_unusable\"} > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot use the store of tiered storage"
          description: "It uploads nothing and keeps its segments, so its disk fills. Check moldau.store.url and the store."
          runbook_url: "ops/docs/operations.md#moldautierstoreunusable"
      - alert: MoldauTierStoreShared
        expr: "moldau_hazards{kind=\"tier_store_shared\"} > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} shares its tiered storage with a cluster that has other metadata"
          description: "It deletes no objects, so the store grows. `moldau doctor` has the steps."
          runbook_url: "ops/docs/operations.md#moldautierstoreshared"
      - alert: MoldauTierStalled
        expr: "moldau_hazards{kind=\"tier_stalled\"} > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot upload or serve the records of a tiered partition"
          description: "Local segments may accumulate. `moldau doctor` names a partition and the cause."
          runbook_url: "ops/docs/operations.md#moldautierstalled"
      - alert: MoldauTierFailing
        expr: "increase(moldau_tier_task_errors_total[2m]) > 0 or increase(moldau_tier_read_errors_total[2m]) > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} keeps failing to upload, read or delete tiered records"
          description: "Its log names the partition and the cause. Watch moldau_tier_upload_lag_records and the disks."
          runbook_url: "ops/docs/operations.md#moldautierfailing"
      - alert: MoldauTierUploadsBehind
        expr: "min_over_time(moldau_tier_upload_lag_records[15m]) > 0 and min_over_time(moldau_tier_upload_lag_records[15m]) >= max_over_time(moldau_tier_upload_lag_records[15m] offset 15m)"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The uploads of {{ $labels.instance }} to tiered storage do not catch up"
          description: "Segments stay on disk until they are uploaded. Check the store, open transactions and remote.log.manager.copy.max.bytes.per.second."
          runbook_url: "ops/docs/operations.md#moldautieruploadsbehind"
      - alert: MoldauRecoveryUnfinished
        expr: "moldau_hazards{kind=\"recovery_unfinished\"} > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} belongs to a cluster whose quorum recovery is unfinished"
          description: "Retention, compaction and the balancer are paused. Check the cluster, then run `moldau quorum recover --finish`."
          runbook_url: "ops/docs/operations.md#moldaurecoveryunfinished"
      - alert: MoldauBackupFailing
        expr: "moldau_backup_failing > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} reports that backups fail"
          description: "`moldau backup status` names the cause."
          runbook_url: "ops/docs/operations.md#moldaubackupfailing"
      - alert: MoldauBackupOld
        expr: "moldau_backup_last_cut_age_seconds > 2 * (moldau_backup_interval_seconds > 0) + 3600"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} reports that the newest backup is overdue"
          description: "The newest cut is an hour older than two intervals. See `moldau backup status`."
          runbook_url: "ops/docs/operations.md#moldaubackupold"
      - alert: MoldauBackupStalled
        expr: "moldau_hazards{kind=\"backup_stalled\"} > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} reports that backups or a restore have stalled"
          description: "Backups fail, are incomplete, do not start, or take too long, or a restore cannot go on. `moldau doctor` says which, and `moldau backup status` has the cause of a failure."
          runbook_url: "ops/docs/operations.md#moldaubackupstalled"
      - alert: MoldauRestoreUnfinished
        expr: "moldau_backup_restore_unfinished > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} belongs to a cluster whose restore is unfinished"
          description: "Retention and compaction are paused. Check the cluster, then run `moldau backup restore --finish`."
          runbook_url: "ops/docs/operations.md#moldaurestoreunfinished"
      - alert: MoldauControllerSuperseded
        expr: "moldau_hazards{kind=\"controller_superseded\"} > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is a voter of a quorum that a recovery has replaced"
          description: "Unless that recovery is a drill, stop it, move its metadata directory aside, and add it as a new controller. `/ready` has the details."
          runbook_url: "ops/docs/operations.md#moldaucontrollersuperseded"
      - alert: MoldauBrokerSuperseded
        expr: "moldau_hazards{kind=\"broker_superseded\"} > 0"
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is a broker of a quorum that a recovery has replaced"
          description: "It rejects records and commits until it joins the recovered quorum. Unless that is a drill, start the recovered controller, or restart the broker with settings that name it. `/ready` has the details."
          runbook_url: "ops/docs/operations.md#moldaubrokersuperseded"
      - alert: MoldauUnreadableSetting
        expr: "moldau_hazards{kind=\"unreadable_setting\"} > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} ignores a stored setting that it cannot read"
          description: "Set a valid value or delete the setting. `/ready` has the details."
          runbook_url: "ops/docs/operations.md#moldauunreadablesetting"
      - alert: MoldauOverriddenSetting
        expr: "moldau_hazards{kind=\"overridden_setting\"} > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} runs with a weaker durability than was configured"
          description: "A min.insync.replicas or moldau.durability in a node's settings does not take effect. `moldau doctor` has the command that sets it."
          runbook_url: "ops/docs/operations.md#moldauoverriddensetting"
