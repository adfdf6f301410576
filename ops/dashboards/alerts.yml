# Alert rules for Prometheus. `promtool test rules alerts_test.yml` stages the fault of each.
# The job that scrapes the nodes is called moldau.
groups:
  - name: moldau
    rules:
      - alert: MoldauNodeDown
        expr: "up{job=\"moldau\"} == 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} does not answer"
          description: "Prometheus cannot scrape the node's admin listener: the process is down, hangs, or is cut off. Look at its log; `/live` says whether it answers at all."
      - alert: MoldauNodeNotReady
        expr: "moldau_node_ready == 0"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} does not serve clients"
          description: "The process lives and is fenced or stopping. `/ready` says why."
      - alert: MoldauNoActiveController
        expr: "sum(kafka_controller_kafkacontroller_activecontrollercount) != 1"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "The cluster has no active controller, or more than one"
          description: "Without one nothing can be created, changed or elected; what is led goes on. Look at the quorum: a majority of its voters must run and reach each other."
      - alert: MoldauOfflinePartitions
        expr: "max(kafka_controller_kafkacontroller_offlinepartitionscount) > 0"
        for: 30s
        labels:
          severity: critical
        annotations:
          summary: "Partitions have no leader"
          description: "Nobody can read or write them. Start the brokers that hold their last in-sync replicas; `/api/v1/topics` counts them by topic."
      - alert: MoldauUnderMinIsr
        expr: "sum(kafka_server_replicamanager_underminisrpartitioncount) > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "Partitions have fewer replicas in sync than min.insync.replicas"
          description: "Producers with acks=all are refused. Bring the missing brokers back, or move the replicas."
      - alert: MoldauUnderReplicated
        expr: "kafka_server_replicamanager_underreplicatedpartitions > 0"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} leads partitions that miss replicas"
          description: "Followers are down or cannot keep up. One more failure may take partitions below min.insync.replicas."
      - alert: MoldauBrokerFenced
        expr: "max(kafka_controller_kafkacontroller_fencedbrokercount) > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "A registered broker is fenced"
          description: "It is down, starting, or cannot reach the controller. If it is gone for good, unregister it."
      - alert: MoldauOfflineLogDirectory
        expr: "kafka_log_logmanager_offlinelogdirectorycount > 0"
        labels:
          severity: critical
        annotations:
          summary: "A data directory of {{ $labels.instance }} failed"
          description: "Its disk gave an error. The replicas in it are offline until the disk is mended and the node restarted."
      - alert: MoldauDiskAlmostFull
        expr: "moldau_log_directory_usable_bytes / moldau_log_directory_total_bytes < 0.1"
        for: 5m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.directory }} on {{ $labels.instance }} has less than a tenth of its disk left"
          description: "Below moldau.storage.full.bytes its partitions take no records of clients. Delete, shorten retention, or move replicas away."
      - alert: MoldauDiskRefusesRecords
        expr: "moldau_log_directory_space_level == 2"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.directory }} on {{ $labels.instance }} is full, producers are refused"
          description: "Everything else goes on. Delete records, shorten retention, or make room on the disk; writes return by themselves."
      - alert: MoldauDiskFullWithinADay
        expr: "predict_linear(moldau_log_directory_usable_bytes[6h], 86400) < 0"
        for: 30m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.directory }} on {{ $labels.instance }} will be full within a day"
          description: "At the pace of the last six hours. Shorten retention, or move replicas away."
      - alert: MoldauQuorumVoterSilent
        expr: "moldau_quorum_voter_silence_seconds > 10"
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The quorum's leader does not hear of voter {{ $labels.voter }}"
          description: "That controller is down or cut off. The quorum goes on as long as a majority is there."
      - alert: MoldauQuorumVoterBehind
        expr: "moldau_quorum_voter_lag > 1000"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "Voter {{ $labels.voter }} misses more than a thousand entries of the metadata log"
          description: "It is heard of and does not keep up: a slow disk or network. It cannot be counted on in a failure."
      - alert: MoldauManyElections
        expr: "increase(moldau_quorum_leader_changes_total[15m]) > 5"
        labels:
          severity: warning
        annotations:
          summary: "The metadata quorum keeps electing leaders"
          description: "More than five in a quarter of an hour, as {{ $labels.instance }} saw it: voters that pause (memory, disk) or a network that drops."
      - alert: MoldauMetadataBehind
        expr: "scalar(max(kafka_server_brokermetadatametrics_last_applied_record_offset)) - kafka_server_brokermetadatametrics_last_applied_record_offset > 1000"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} does not follow the metadata"
          description: "It is more than a thousand entries behind the others: cut off from the controllers, or overloaded."
      - alert: MoldauMetadataSilent
        expr: "moldau_metadata_silence_seconds > 60"
        labels:
          severity: warning
        annotations:
          summary: "No controller answers {{ $labels.instance }}"
          description: "It goes on with the metadata it has. Look whether the controllers run and can be reached from there; `moldau quorum status` asks them."
      - alert: MoldauUncleanablePartitions
        expr: "kafka_log_logcleanermanager_uncleanable_partitions_count > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot compact logs in {{ $labels.directory }}"
          description: "They grow, and consumers read what should be gone. It tries again by itself; its log says which and why (`cannot be compacted`)."
      - alert: MoldauDamagedFiles
        expr: "moldau_log_damages > 0"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has damaged files of records"
          description: "Readers do not get what is there. It is mended from another replica in sync, and tried again by itself; where none has the records (`moldau_log_damages_without_copy`) restore the file or let consumers go on behind it. The log of the node names the file (`A file is damaged`). Look at the disk."
      - alert: MoldauUncleanElection
        expr: "increase(kafka_controller_controllerstats_uncleanleaderelections_total[15m]) > 0"
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} leads a partition though it was not in sync"
          description: "Records that were acknowledged may be gone. Either no replica was known to be complete, after a power loss or a replaced or restored disk, and the longest log was elected; or `unclean.leader.election.enable` is on, or somebody asked for it. Delete nothing: a replica that had more keeps it aside, and `moldau doctor` names the folder."
      - alert: MoldauWrongEpochInMetadataLog
        expr: "increase(moldau_quorum_epoch_mismatches_total[10m]) > 0"
        labels:
          severity: critical
        annotations:
          summary: "The metadata log of {{ $labels.instance }} holds an entry of a wrong epoch"
          description: "This must never happen. Keep the logs and the metadata directories, and report it."
      - alert: MoldauGroupBehind
        expr: "moldau_consumergroup_lag_max_seconds > 600"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "Group {{ $labels.consumergroup }} has records unread for more than ten minutes"
          description: "It is too slow, or stopped. `/api/v1/groups` says in which partitions."
      - alert: MoldauGroupStuck
        expr: "sum by (consumergroup, topic) (kafka_consumergroup_lag) > 0 and sum by (consumergroup, topic) (delta(kafka_consumergroup_current_offset[10m])) == 0"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Group {{ $labels.consumergroup }} does not get on in {{ $labels.topic }}"
          description: "There is something to read and nothing was committed for ten minutes: no members, a record its members fail on, or a rebalance that does not end."
      - alert: MoldauServerErrors
        expr: "sum by (instance, request, error) (rate(kafka_network_requestmetrics_errors_total{error=~\"UNKNOWN_SERVER_ERROR|KAFKA_STORAGE_ERROR|CORRUPT_MESSAGE\"}[5m])) > 0"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} answers {{ $labels.request }} with {{ $labels.error }}"
          description: "Errors that a client is not to blame for. The node's log says more."
      - alert: MoldauProduceSlow
        expr: "histogram_quantile(0.99, sum by (instance, le) (rate(moldau_request_duration_seconds_bucket{request=\"Produce\",phase=\"total\"}[5m]))) > 1"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "One produce in a hundred on {{ $labels.instance }} takes more than a second"
          description: "Phase `wait` is replication, `handle` the node itself, `send` the client's side of the connection."
      - alert: MoldauFlushSlow
        expr: "histogram_quantile(0.99, sum by (instance, le) (rate(moldau_log_flush_duration_seconds_bucket[10m]))) > 1"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "The disk of {{ $labels.instance }} takes more than a second to force a log"
          description: "It is overloaded or about to fail."
      - alert: MoldauRetentionHeldByFuture
        expr: "moldau_log_retention_held_by_future > 0"
        for: 10m
        labels:
          severity: warning
        annotations:
          summary: "Records with a time in the future keep old segments on {{ $labels.instance }}"
          description: "Retention by time waits until that time has come. The node's log names partition and file: delete the records, or lower `message.timestamp.after.max.ms`, and such times are not believed any more."
      - alert: MoldauRequestMemoryFull
        expr: "moldau_request_memory_bytes / moldau_request_memory_limit_bytes > 0.9"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has nearly no memory left for requests"
          description: "Clients are not read from any more while it lasts. More arrives than is served: look at phases of requests, and at `queued.max.request.bytes`."
      - alert: MoldauConnectionsRefused
        expr: "sum by (instance, listener) (rate(moldau_connections_dropped_total{cause=~\"too_many_connections.*\"}[5m])) > 0"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} refuses connections on {{ $labels.listener }}"
          description: "`max.connections` or `max.connections.per.ip` is reached. Some client opens connections and does not close them."
      - alert: MoldauLoginsRefused
        expr: "sum by (instance) (rate(kafka_server_socket_server_metrics_failed_authentication_total[5m])) > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} refuses logins"
          description: "Clients try to log in by SASL, and are refused again and again. The log of such a client says which mechanism or password it uses; on a listener without SASL its security.protocol has to be PLAINTEXT."
      - alert: MoldauCertificateExpires
        expr: "moldau_tls_certificate_expiry_time_seconds - time() < 14 * 86400"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "The certificate of {{ $labels.listener }} on {{ $labels.instance }} expires within two weeks"
          description: "Clients and other nodes refuse it from then on. Put a new one into the file that `ssl.keystore.location` names; the node takes it without a restart."
      - alert: MoldauCertificateRefused
        expr: "moldau_tls_certificate_refused > 0"
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot use the new certificate of {{ $labels.listener }}"
          description: "It goes on with the old one, until that expires. The node's log says what is wrong with the new one (`new certificates cannot be used`)."
      - alert: MoldauPasswordGuessing
        expr: "sum by (instance, listener) (rate(moldau_logins_slowed_total[5m])) > 1"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "Somebody guesses passwords on {{ $labels.instance }}, listener {{ $labels.listener }}"
          description: "More than ten wrong passwords a second come for one user or from one address, and wait for their turn. The node's log names user and address (`login refused`): shut that address out, or find the client that has an old password."
      - alert: MoldauFileDescriptorsExhausted
        expr: "increase(moldau_file_descriptors_refused_total[5m]) > 0"
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has no file descriptors left for {{ $labels.use }}"
          description: "It refuses connections, or reads and writes that clients then retry. Raise `ulimit -n` and restart the node, or find the client that leaks connections."
      - alert: MoldauFileDescriptorsLow
        expr: "process_files_open_files / process_files_max_files > 0.8"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has used four fifths of its file descriptors"
          description: "Each segment and each connection takes some. Raise `ulimit -n` and restart the node."
      - alert: MoldauHeapFull
        expr: "sum by (instance) (jvm_memory_used_bytes{area=\"heap\"}) / sum by (instance) (jvm_memory_committed_bytes{area=\"heap\"}) > 0.95"
        for: 15m
        labels:
          severity: warning
        annotations:
          summary: "The heap of {{ $labels.instance }} is full"
          description: "It collects garbage all the time. Give it more with `MOLDAU_HEAP`."
      - alert: MoldauMemoryShareFilling
        expr: "moldau_memory_share_used_bytes{share=~\"producer_states|partitions|segments|groups|offsets|transactions|connections|sessions\"} / moldau_memory_share_limit_bytes > 0.85"
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "The memory for {{ $labels.share }} on {{ $labels.instance }} is nearly used up"
          description: "At the limit the node refuses new ones. Remove what is no longer needed, or restart it with a larger `MOLDAU_HEAP`."
      - alert: MoldauMemoryRefusals
        expr: "increase(moldau_memory_share_refusals_total[5m]) > 0"
        for: 1m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} refuses requests for lack of memory for {{ $labels.share }}"
          description: "The node's log has the sizes. Remove what is no longer needed, or restart it with a larger `MOLDAU_HEAP`."
      - alert: MoldauLeadersUneven
        expr: "max(kafka_controller_kafkacontroller_preferredreplicaimbalancecount) / max(kafka_controller_kafkacontroller_globalpartitioncount) > 0.3"
        for: 30m
        labels:
          severity: info
        annotations:
          summary: "Many partitions are led by another than their preferred replica"
          description: "Usual after a restart of brokers. An election of preferred leaders evens it out."
      - alert: MoldauMetricsLeftOff
        expr: "moldau_metrics_left_off > 0"
        for: 1h
        labels:
          severity: info
        annotations:
          summary: "{{ $labels.instance }} has more {{ $labels.what }} than it tells"
          description: "Raise `moldau.metrics.max.*`, if Prometheus can bear it."
      - alert: MoldauAccessDenied
        expr: "sum by (instance) (rate(moldau_access_denied_total[5m])) > 1"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} refuses requests all the time"
          description: "Somebody keeps asking for what it has no right to: a client whose ACLs are missing, or one that tries doors. The logger `moldau.audit` names it; `moldau acls list` shows who may do what."
      - alert: MoldauForeignMetadata
        expr: "moldau_hazards{kind=\"foreign_metadata\"} > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} refuses metadata of another incarnation of the cluster"
          description: "The controllers lost their data and founded a new cluster. The node keeps its files. Restore the controllers' directories; do not empty the brokers. `/ready` has the details."
      - alert: MoldauStaleMetadata
        expr: "moldau_hazards{kind=\"stale_metadata\"} > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} refuses metadata that is older than what it has seen"
          description: "The controllers were restored from an older copy. The node keeps its files. Start the controllers that have the newer metadata; do not empty the brokers. `/ready` has the details."
      - alert: MoldauStrayLogs
        expr: "moldau_hazards{kind=\"stray_logs\"} > 0"
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has set logs aside that the metadata does not know"
          description: "They are kept in folders that end in -stray until a person removes them. Find out whether their topics should exist before you do. `/ready` has the details."
      - alert: MoldauWaitingForController
        expr: "moldau_hazards{kind=\"waiting_for_controller\"} > 0"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} waits for metadata"
          description: "The broker has reached no active controller since its start. It deletes nothing meanwhile. Start a majority of the controllers. `/ready` has the details."
      - alert: MoldauForeignController
        expr: "moldau_hazards{kind=\"foreign_controller\"} > 0"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} knows a controller that belongs to another cluster"
          description: "That controller lost its disk and founded a cluster of its own, or the address is wrong. The other controllers are used. Stop it, and leave the others running. `/ready` has the details."
      - alert: MoldauVoterRecovering
        expr: "moldau_hazards{kind=\"voter_recovering\"} > 0"
        for: 2m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} is a voter that lost its metadata log"
          description: "It does not vote until a leader has brought it up to date. Start the other controllers, and replace no further disk until it is ready. `/ready` has the details."
      - alert: MoldauQuorumNotFounded
        expr: "moldau_hazards{kind=\"quorum_not_founded\"} > 0"
        for: 2m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has no metadata and does not found a cluster"
          description: "A cluster may exist already. Start all controllers. Found a new one only if no controller or broker holds data. `/ready` has the details."
      - alert: MoldauControllerWithoutQuorum
        expr: "moldau_hazards{kind=\"no_quorum\"} > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} is a controller without a quorum"
          description: "It knows no leader. Start a majority of the voters with their directories, and check that they reach each other. `/ready` has the details."
      - alert: MoldauVotersMismatch
        expr: "moldau_hazards{kind=\"voters_mismatch\"} > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} disagrees with another controller about the voters"
          description: "Give all controllers the controller.quorum.voters that the cluster was founded with. Keep their directories. `/ready` has the details."
      - alert: MoldauMetadataDiskStalled
        expr: "moldau_hazards{kind=\"metadata_disk_stalled\"} > 0"
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} cannot fsync the metadata log"
          description: "It confirms nothing until the disk responds. Check the disk; stop no other controller meanwhile. `/ready` has the details."
      - alert: MoldauNoCompleteReplica
        expr: "moldau_hazards{kind=\"no_complete_replica\"} > 0"
        for: 1m
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} elects no leader for partitions whose replicas may have lost records"
          description: "Start the other replicas: the longest log is elected when all have reported. An unclean election decides without them and may lose records. `/ready` has the details."
      - alert: MoldauCommittedRecordsAtRisk
        expr: "moldau_hazards{kind=\"committed_records_at_risk\"} > 0"
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} holds committed records that their leader lacks"
          description: "The leader has lost data. This broker keeps the records. Do not empty its directories. `/ready` has the details."
      - alert: MoldauLostLogDirectory
        expr: "moldau_hazards{kind=\"lost_log_directory\"} > 0"
        labels:
          severity: critical
        annotations:
          summary: "{{ $labels.instance }} has restarted partitions empty, because their log directory is gone"
          description: "They have no other replica. If the disk is only not mounted, stop the broker now. `/ready` has the details."
      - alert: MoldauDuplicateBroker
        expr: "moldau_hazards{kind=\"duplicate_broker\"} > 0"
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} has seen two processes with one node id"
          description: "One runs on a copy of the other's directory. Stop the copy, and give a new broker an empty directory and a node.id of its own. `/ready` has the details."
      - alert: MoldauBrokerListenerUnreachable
        expr: "moldau_hazards{kind=\"broker_listener_unreachable\"} > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} cannot connect to a living broker"
          description: "A crash of that broker is noticed only after broker.session.timeout.ms. Let the controllers reach its inter-broker listener. `/ready` has the details."
      - alert: MoldauUnreadableSetting
        expr: "moldau_hazards{kind=\"unreadable_setting\"} > 0"
        for: 5m
        labels:
          severity: warning
        annotations:
          summary: "{{ $labels.instance }} ignores a stored setting that it cannot read"
          description: "Set a valid value or delete the setting. `/ready` has the details."
