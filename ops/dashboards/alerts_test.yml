# Stages the fault of each alert: what is well at first stays silent, and the faulty part alone is named.
rule_files:
  - alerts.yml
evaluation_interval: 30s
tests:
  - interval: 30s
    name: MoldauNodeDown
    input_series:
      - series: "up{job=\"moldau\",instance=\"a:9644\"}"
        values: "1x4 0x20"
      - series: "up{job=\"moldau\",instance=\"b:9644\"}"
        values: "1x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauNodeDown
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauNodeDown
        exp_alerts:
          - exp_labels:
              severity: "critical"
              job: "moldau"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 does not answer"
              description: "Prometheus cannot scrape the node's admin listener: the process is down, hangs, or is cut off. Look at its log; `/live` says whether it answers at all."
  - interval: 30s
    name: MoldauNodeNotReady
    input_series:
      - series: "moldau_node_ready{instance=\"a:9644\"}"
        values: "1x4 0x20"
      - series: "moldau_node_ready{instance=\"b:9644\"}"
        values: "1x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauNodeNotReady
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauNodeNotReady
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 does not serve clients"
              description: "The process lives and is fenced or stopping. `/ready` says why."
  - interval: 30s
    name: MoldauNoActiveController
    input_series:
      - series: "kafka_controller_kafkacontroller_activecontrollercount{instance=\"a:9644\"}"
        values: "1x4 0x20"
      - series: "kafka_controller_kafkacontroller_activecontrollercount{instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauNoActiveController
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauNoActiveController
        exp_alerts:
          - exp_labels:
              severity: "critical"
            exp_annotations:
              summary: "The cluster has no active controller, or more than one"
              description: "Without one nothing can be created, changed or elected; what is led goes on. Look at the quorum: a majority of its voters must run and reach each other."
  - interval: 30s
    name: MoldauOfflinePartitions
    input_series:
      - series: "kafka_controller_kafkacontroller_offlinepartitionscount{instance=\"a:9644\"}"
        values: "0x4 3x20"
      - series: "kafka_controller_kafkacontroller_offlinepartitionscount{instance=\"b:9644\"}"
        values: "0x4 3x20"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauOfflinePartitions
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauOfflinePartitions
        exp_alerts:
          - exp_labels:
              severity: "critical"
            exp_annotations:
              summary: "Partitions have no leader"
              description: "Nobody can read or write them. Start the brokers that hold their last in-sync replicas; `/api/v1/topics` counts them by topic."
  - interval: 30s
    name: MoldauUnderMinIsr
    input_series:
      - series: "kafka_server_replicamanager_underminisrpartitioncount{instance=\"a:9644\"}"
        values: "0x4 2x20"
      - series: "kafka_server_replicamanager_underminisrpartitioncount{instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauUnderMinIsr
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauUnderMinIsr
        exp_alerts:
          - exp_labels:
              severity: "critical"
            exp_annotations:
              summary: "Partitions have fewer replicas in sync than min.insync.replicas"
              description: "Producers with acks=all are refused. Bring the missing brokers back, or move the replicas."
  - interval: 30s
    name: MoldauUnderReplicated
    input_series:
      - series: "kafka_server_replicamanager_underreplicatedpartitions{instance=\"a:9644\"}"
        values: "0x4 5x40"
      - series: "kafka_server_replicamanager_underreplicatedpartitions{instance=\"b:9644\"}"
        values: "0x44"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauUnderReplicated
        exp_alerts: []
      - eval_time: 16m
        alertname: MoldauUnderReplicated
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 leads partitions that miss replicas"
              description: "Followers are down or cannot keep up. One more failure may take partitions below min.insync.replicas."
  - interval: 30s
    name: MoldauBrokerFenced
    input_series:
      - series: "kafka_controller_kafkacontroller_fencedbrokercount{instance=\"a:9644\"}"
        values: "0x4 1x20"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauBrokerFenced
        exp_alerts: []
      - eval_time: 10m
        alertname: MoldauBrokerFenced
        exp_alerts:
          - exp_labels:
              severity: "warning"
            exp_annotations:
              summary: "A registered broker is fenced"
              description: "It is down, starting, or cannot reach the controller. If it is gone for good, unregister it."
  - interval: 30s
    name: MoldauOfflineLogDirectory
    input_series:
      - series: "kafka_log_logmanager_offlinelogdirectorycount{instance=\"a:9644\"}"
        values: "0x4 1x20"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauOfflineLogDirectory
        exp_alerts: []
      - eval_time: 5m
        alertname: MoldauOfflineLogDirectory
        exp_alerts:
          - exp_labels:
              severity: "critical"
              instance: "a:9644"
            exp_annotations:
              summary: "A data directory of a:9644 failed"
              description: "Its disk gave an error. The replicas in it are offline until the disk is mended and the node restarted."
  - interval: 30s
    name: MoldauDiskRefusesRecords
    input_series:
      - series: "moldau_log_directory_space_level{instance=\"a:9644\",directory=\"/data\"}"
        values: "1x4 2x20"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauDiskRefusesRecords
        exp_alerts: []
      - eval_time: 5m
        alertname: MoldauDiskRefusesRecords
        exp_alerts:
          - exp_labels:
              severity: "critical"
              instance: "a:9644"
              directory: "/data"
            exp_annotations:
              summary: "/data on a:9644 is full, producers are refused"
              description: "Everything else goes on. Delete records, shorten retention, or make room on the disk; writes return by themselves."
  - interval: 30s
    name: MoldauDiskAlmostFull
    input_series:
      - series: "moldau_log_directory_usable_bytes{instance=\"a:9644\",directory=\"/data\"}"
        values: "500x4 50x20"
      - series: "moldau_log_directory_total_bytes{instance=\"a:9644\",directory=\"/data\"}"
        values: "1000x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauDiskAlmostFull
        exp_alerts: []
      - eval_time: 10m
        alertname: MoldauDiskAlmostFull
        exp_alerts:
          - exp_labels:
              severity: "critical"
              instance: "a:9644"
              directory: "/data"
            exp_annotations:
              summary: "/data on a:9644 has less than a tenth of its disk left"
              description: "Below moldau.storage.full.bytes its partitions take no records of clients. Delete, shorten retention, or move replicas away."
  - interval: 30s
    name: MoldauDiskFullWithinADay
    input_series:
      - series: "moldau_log_directory_usable_bytes{instance=\"a:9644\",directory=\"/data\"}"
        values: "1000-0.5x900"
      - series: "moldau_log_directory_usable_bytes{instance=\"b:9644\",directory=\"/data\"}"
        values: "100000-0.5x900"
    alert_rule_test:
      - eval_time: 2m
        alertname: MoldauDiskFullWithinADay
        exp_alerts: []
      - eval_time: 4h
        alertname: MoldauDiskFullWithinADay
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
              directory: "/data"
            exp_annotations:
              summary: "/data on a:9644 will be full within a day"
              description: "At the pace of the last six hours. Shorten retention, or move replicas away."
  - interval: 30s
    name: MoldauQuorumVoterSilent
    input_series:
      - series: "moldau_quorum_voter_silence_seconds{instance=\"a:9644\",voter=\"3\"}"
        values: "0x4 60x20"
      - series: "moldau_quorum_voter_silence_seconds{instance=\"a:9644\",voter=\"2\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauQuorumVoterSilent
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauQuorumVoterSilent
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
              voter: "3"
            exp_annotations:
              summary: "The quorum's leader does not hear of voter 3"
              description: "That controller is down or cut off. The quorum goes on as long as a majority is there."
  - interval: 30s
    name: MoldauQuorumVoterBehind
    input_series:
      - series: "moldau_quorum_voter_lag{instance=\"a:9644\",voter=\"3\"}"
        values: "0x4 5000x20"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauQuorumVoterBehind
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauQuorumVoterBehind
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
              voter: "3"
            exp_annotations:
              summary: "Voter 3 misses more than a thousand entries of the metadata log"
              description: "It is heard of and does not keep up: a slow disk or network. It cannot be counted on in a failure."
  - interval: 30s
    name: MoldauManyElections
    input_series:
      - series: "moldau_quorum_leader_changes_total{instance=\"a:9644\"}"
        values: "1x4 1+1x30"
      - series: "moldau_quorum_leader_changes_total{instance=\"b:9644\"}"
        values: "1x34"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauManyElections
        exp_alerts: []
      - eval_time: 15m
        alertname: MoldauManyElections
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
            exp_annotations:
              summary: "The metadata quorum keeps electing leaders"
              description: "More than five in a quarter of an hour, as a:9644 saw it: voters that pause (memory, disk) or a network that drops."
  - interval: 30s
    name: MoldauMetadataBehind
    input_series:
      - series: "kafka_server_brokermetadatametrics_last_applied_record_offset{instance=\"a:9644\"}"
        values: "100x40"
      - series: "kafka_server_brokermetadatametrics_last_applied_record_offset{instance=\"b:9644\"}"
        values: "100x4 5000x36"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauMetadataBehind
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauMetadataBehind
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 does not follow the metadata"
              description: "It is more than a thousand entries behind the others: cut off from the controllers, or overloaded."
  - interval: 30s
    name: MoldauMetadataSilent
    input_series:
      - series: "moldau_metadata_silence_seconds{instance=\"a:9644\"}"
        values: "2 8 3 9 1 31 61 91 121"
      - series: "moldau_metadata_silence_seconds{instance=\"b:9644\"}"
        values: "5x10"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauMetadataSilent
        exp_alerts: []
      - eval_time: 4m
        alertname: MoldauMetadataSilent
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
            exp_annotations:
              summary: "No controller answers a:9644"
              description: "It goes on with the metadata it has. Look whether the controllers run and can be reached from there; `moldau quorum status` asks them."
  - interval: 30s
    name: MoldauUncleanElection
    input_series:
      - series: "kafka_controller_controllerstats_uncleanleaderelections_total{instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "kafka_controller_controllerstats_uncleanleaderelections_total{instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauUncleanElection
        exp_alerts: []
      - eval_time: 5m
        alertname: MoldauUncleanElection
        exp_alerts:
          - exp_labels:
              severity: "critical"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 leads a partition though it was not in sync"
              description: "Records that were acknowledged may be gone. Either no replica was known to be complete, after a power loss or a replaced or restored disk, and the longest log was elected; or `unclean.leader.election.enable` is on, or somebody asked for it. Delete nothing: a replica that had more keeps it aside, and `moldau doctor` names the folder."
  - interval: 30s
    name: MoldauWrongEpochInMetadataLog
    input_series:
      - series: "moldau_quorum_epoch_mismatches_total{instance=\"a:9644\"}"
        values: "0x4 1x20"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauWrongEpochInMetadataLog
        exp_alerts: []
      - eval_time: 5m
        alertname: MoldauWrongEpochInMetadataLog
        exp_alerts:
          - exp_labels:
              severity: "critical"
              instance: "a:9644"
            exp_annotations:
              summary: "The metadata log of a:9644 holds an entry of a wrong epoch"
              description: "This must never happen. Keep the logs and the metadata directories, and report it."
  - interval: 30s
    name: MoldauGroupBehind
    input_series:
      - series: "moldau_consumergroup_lag_max_seconds{instance=\"a:9644\",consumergroup=\"g\"}"
        values: "5x4 900x20"
      - series: "moldau_consumergroup_lag_max_seconds{instance=\"a:9644\",consumergroup=\"h\"}"
        values: "5x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauGroupBehind
        exp_alerts: []
      - eval_time: 10m
        alertname: MoldauGroupBehind
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
              consumergroup: "g"
            exp_annotations:
              summary: "Group g has records unread for more than ten minutes"
              description: "It is too slow, or stopped. `/api/v1/groups` says in which partitions."
  - interval: 30s
    name: MoldauGroupStuck
    input_series:
      - series: "kafka_consumergroup_lag{instance=\"a:9644\",consumergroup=\"g\",topic=\"t\",partition=\"0\"}"
        values: "7x60"
      - series: "kafka_consumergroup_current_offset{instance=\"a:9644\",consumergroup=\"g\",topic=\"t\",partition=\"0\"}"
        values: "100x60"
      - series: "kafka_consumergroup_lag{instance=\"a:9644\",consumergroup=\"h\",topic=\"t\",partition=\"0\"}"
        values: "7x60"
      - series: "kafka_consumergroup_current_offset{instance=\"a:9644\",consumergroup=\"h\",topic=\"t\",partition=\"0\"}"
        values: "100+5x60"
    alert_rule_test:
      - eval_time: 2m
        alertname: MoldauGroupStuck
        exp_alerts: []
      - eval_time: 25m
        alertname: MoldauGroupStuck
        exp_alerts:
          - exp_labels:
              severity: "warning"
              consumergroup: "g"
              topic: "t"
            exp_annotations:
              summary: "Group g does not get on in t"
              description: "There is something to read and nothing was committed for ten minutes: no members, a record its members fail on, or a rebalance that does not end."
  - interval: 30s
    name: MoldauServerErrors
    input_series:
      - series: "kafka_network_requestmetrics_errors_total{instance=\"a:9644\",request=\"Produce\",error=\"KAFKA_STORAGE_ERROR\"}"
        values: "0x4 0+3x20"
      - series: "kafka_network_requestmetrics_errors_total{instance=\"a:9644\",request=\"Produce\",error=\"NOT_LEADER_OR_FOLLOWER\"}"
        values: "0x4 0+3x20"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauServerErrors
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauServerErrors
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
              request: "Produce"
              error: "KAFKA_STORAGE_ERROR"
            exp_annotations:
              summary: "a:9644 answers Produce with KAFKA_STORAGE_ERROR"
              description: "Errors that a client is not to blame for. The node's log says more."
  - interval: 30s
    name: MoldauProduceSlow
    input_series:
      - series: "moldau_request_duration_seconds_bucket{instance=\"a:9644\",request=\"Produce\",phase=\"total\",le=\"1.0\"}"
        values: "0+1x40"
      - series: "moldau_request_duration_seconds_bucket{instance=\"a:9644\",request=\"Produce\",phase=\"total\",le=\"5.0\"}"
        values: "0+50x40"
      - series: "moldau_request_duration_seconds_bucket{instance=\"a:9644\",request=\"Produce\",phase=\"total\",le=\"+Inf\"}"
        values: "0+50x40"
    alert_rule_test:
      - eval_time: 2m
        alertname: MoldauProduceSlow
        exp_alerts: []
      - eval_time: 12m
        alertname: MoldauProduceSlow
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
            exp_annotations:
              summary: "One produce in a hundred on a:9644 takes more than a second"
              description: "Phase `wait` is replication, `handle` the node itself, `send` the client's side of the connection."
  - interval: 30s
    name: MoldauFlushSlow
    input_series:
      - series: "moldau_log_flush_duration_seconds_bucket{instance=\"a:9644\",le=\"1.0\"}"
        values: "0+1x60"
      - series: "moldau_log_flush_duration_seconds_bucket{instance=\"a:9644\",le=\"5.0\"}"
        values: "0+50x60"
      - series: "moldau_log_flush_duration_seconds_bucket{instance=\"a:9644\",le=\"+Inf\"}"
        values: "0+50x60"
    alert_rule_test:
      - eval_time: 2m
        alertname: MoldauFlushSlow
        exp_alerts: []
      - eval_time: 20m
        alertname: MoldauFlushSlow
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
            exp_annotations:
              summary: "The disk of a:9644 takes more than a second to force a log"
              description: "It is overloaded or about to fail."
  - interval: 30s
    name: MoldauRequestMemoryFull
    input_series:
      - series: "moldau_request_memory_bytes{instance=\"a:9644\"}"
        values: "5x4 95x20"
      - series: "moldau_request_memory_limit_bytes{instance=\"a:9644\"}"
        values: "100x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauRequestMemoryFull
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauRequestMemoryFull
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 has nearly no memory left for requests"
              description: "Clients are not read from any more while it lasts. More arrives than is served: look at phases of requests, and at `queued.max.request.bytes`."
  - interval: 30s
    name: MoldauConnectionsRefused
    input_series:
      - series: "moldau_connections_dropped_total{instance=\"a:9644\",listener=\"PLAINTEXT\",cause=\"too_many_connections\"}"
        values: "0x4 0+3x20"
      - series: "moldau_connections_dropped_total{instance=\"a:9644\",listener=\"PLAINTEXT\",cause=\"idle\"}"
        values: "0x4 0+3x20"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauConnectionsRefused
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauConnectionsRefused
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
              listener: "PLAINTEXT"
            exp_annotations:
              summary: "a:9644 refuses connections on PLAINTEXT"
              description: "`max.connections` or `max.connections.per.ip` is reached. Some client opens connections and does not close them."
  - interval: 30s
    name: MoldauLoginsRefused
    input_series:
      - series: "kafka_server_socket_server_metrics_failed_authentication_total{instance=\"a:9644\",listener=\"SASL_PLAINTEXT\",mechanism=\"PLAIN\"}"
        values: "2x4 2+3x30"
      - series: "kafka_server_socket_server_metrics_failed_authentication_total{instance=\"b:9644\",listener=\"PLAINTEXT\",mechanism=\"none\"}"
        values: "7x34"
    alert_rule_test:
      - eval_time: 2m
        alertname: MoldauLoginsRefused
        exp_alerts: []
      - eval_time: 12m
        alertname: MoldauLoginsRefused
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 refuses logins"
              description: "Clients try to log in by SASL, and are refused again and again. The log of such a client says which mechanism or password it uses; on a listener without SASL its security.protocol has to be PLAINTEXT."
  - interval: 30s
    name: MoldauPasswordGuessing
    input_series:
      - series: "moldau_logins_slowed_total{instance=\"a:9644\",listener=\"SASL_PLAINTEXT\",mechanism=\"PLAIN\"}"
        values: "0x4 0+300x20"
      - series: "moldau_logins_slowed_total{instance=\"b:9644\",listener=\"SASL_PLAINTEXT\",mechanism=\"PLAIN\"}"
        values: "7x24"
    alert_rule_test:
      - eval_time: 2m
        alertname: MoldauPasswordGuessing
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauPasswordGuessing
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
              listener: "SASL_PLAINTEXT"
            exp_annotations:
              summary: "Somebody guesses passwords on a:9644, listener SASL_PLAINTEXT"
              description: "More than ten wrong passwords a second come for one user or from one address, and wait for their turn. The node's log names user and address (`login refused`): shut that address out, or find the client that has an old password."
  - interval: 30s
    name: MoldauFileDescriptorsLow
    input_series:
      - series: "process_files_open_files{instance=\"a:9644\"}"
        values: "100x4 900x20"
      - series: "process_files_max_files{instance=\"a:9644\"}"
        values: "1000x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauFileDescriptorsLow
        exp_alerts: []
      - eval_time: 10m
        alertname: MoldauFileDescriptorsLow
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 has used four fifths of its file descriptors"
              description: "Each segment and each connection takes some. Raise `ulimit -n` and restart the node."
  - interval: 30s
    name: MoldauFileDescriptorsExhausted
    input_series:
      - series: "moldau_file_descriptors_refused_total{instance=\"a:9644\",use=\"clients\"}"
        values: "0x4 0+10x20"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauFileDescriptorsExhausted
        exp_alerts: []
      - eval_time: 10m
        alertname: MoldauFileDescriptorsExhausted
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
              use: "clients"
            exp_annotations:
              summary: "a:9644 has no file descriptors left for clients"
              description: "It refuses connections, or reads and writes that clients then retry. Raise `ulimit -n` and restart the node, or find the client that leaks connections."
  - interval: 30s
    name: MoldauHeapFull
    input_series:
      - series: "jvm_memory_used_bytes{instance=\"a:9644\",area=\"heap\",id=\"x\"}"
        values: "5x4 98x60"
      - series: "jvm_memory_committed_bytes{instance=\"a:9644\",area=\"heap\",id=\"x\"}"
        values: "100x64"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauHeapFull
        exp_alerts: []
      - eval_time: 20m
        alertname: MoldauHeapFull
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
            exp_annotations:
              summary: "The heap of a:9644 is full"
              description: "It collects garbage all the time. Give it more with `MOLDAU_HEAP`."
  - interval: 30s
    name: MoldauMemoryShareFilling
    input_series:
      - series: "moldau_memory_share_used_bytes{instance=\"a:9644\",share=\"groups\"}"
        values: "50x4 90x20"
      - series: "moldau_memory_share_limit_bytes{instance=\"a:9644\",share=\"groups\"}"
        values: "100x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauMemoryShareFilling
        exp_alerts: []
      - eval_time: 5m
        alertname: MoldauMemoryShareFilling
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
              share: "groups"
            exp_annotations:
              summary: "The memory for groups on a:9644 is nearly used up"
              description: "At the limit the node refuses new ones. Remove what is no longer needed, or restart it with a larger `MOLDAU_HEAP`."
  - interval: 30s
    name: MoldauMemoryRefusals
    input_series:
      - series: "moldau_memory_share_refusals_total{instance=\"a:9644\",share=\"offsets\"}"
        values: "0x4 3x20"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauMemoryRefusals
        exp_alerts: []
      - eval_time: 5m
        alertname: MoldauMemoryRefusals
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
              share: "offsets"
            exp_annotations:
              summary: "a:9644 refuses requests for lack of memory for offsets"
              description: "The node's log has the sizes. Remove what is no longer needed, or restart it with a larger `MOLDAU_HEAP`."
  - interval: 30s
    name: MoldauLeadersUneven
    input_series:
      - series: "kafka_controller_kafkacontroller_preferredreplicaimbalancecount{instance=\"a:9644\"}"
        values: "0x4 50x90"
      - series: "kafka_controller_kafkacontroller_globalpartitioncount{instance=\"a:9644\"}"
        values: "100x94"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauLeadersUneven
        exp_alerts: []
      - eval_time: 40m
        alertname: MoldauLeadersUneven
        exp_alerts:
          - exp_labels:
              severity: "info"
            exp_annotations:
              summary: "Many partitions are led by another than their preferred replica"
              description: "Usual after a restart of brokers. An election of preferred leaders evens it out."
  - interval: 30s
    name: MoldauMetricsLeftOff
    input_series:
      - series: "moldau_metrics_left_off{instance=\"a:9644\",what=\"groups\"}"
        values: "0x4 5x140"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauMetricsLeftOff
        exp_alerts: []
      - eval_time: 70m
        alertname: MoldauMetricsLeftOff
        exp_alerts:
          - exp_labels:
              severity: "info"
              instance: "a:9644"
              what: "groups"
            exp_annotations:
              summary: "a:9644 has more groups than it tells"
              description: "Raise `moldau.metrics.max.*`, if Prometheus can bear it."
  - interval: 30s
    name: MoldauUncleanablePartitions
    input_series:
      - series: "kafka_log_logcleanermanager_uncleanable_partitions_count{instance=\"a:9644\",directory=\"/d\"}"
        values: "0x4 2x30"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauUncleanablePartitions
        exp_alerts: []
      - eval_time: 10m
        alertname: MoldauUncleanablePartitions
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
              directory: "/d"
            exp_annotations:
              summary: "a:9644 cannot compact logs in /d"
              description: "They grow, and consumers read what should be gone. It tries again by itself; its log says which and why (`cannot be compacted`)."
  - interval: 30s
    name: MoldauRetentionHeldByFuture
    input_series:
      - series: "moldau_log_retention_held_by_future{instance=\"a:9644\"}"
        values: "0x4 1x60"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauRetentionHeldByFuture
        exp_alerts: []
      - eval_time: 20m
        alertname: MoldauRetentionHeldByFuture
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
            exp_annotations:
              summary: "Records with a time in the future keep old segments on a:9644"
              description: "Retention by time waits until that time has come. The node's log names partition and file: delete the records, or lower `message.timestamp.after.max.ms`, and such times are not believed any more."
  - interval: 30s
    name: MoldauDamagedFiles
    input_series:
      - series: "moldau_log_damages{instance=\"a:9644\"}"
        values: "0x4 2x40"
    alert_rule_test:
      - eval_time: 5m
        alertname: MoldauDamagedFiles
        exp_alerts: []
      - eval_time: 15m
        alertname: MoldauDamagedFiles
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 has damaged files of records"
              description: "Readers do not get what is there. It is mended from another replica in sync, and tried again by itself; where none has the records (`moldau_log_damages_without_copy`) restore the file or let consumers go on behind it. The log of the node names the file (`A file is damaged`). Look at the disk."
  - interval: 30s
    name: MoldauCertificateExpires
    input_series:
      - series: "moldau_tls_certificate_expiry_time_seconds{instance=\"a:9644\",listener=\"SSL\"}"
        values: "1210000x60"
      - series: "moldau_tls_certificate_expiry_time_seconds{instance=\"b:9644\",listener=\"SSL\"}"
        values: "9000000x60"
    alert_rule_test:
      - eval_time: 5m
        alertname: MoldauCertificateExpires
        exp_alerts: []
      - eval_time: 15m
        alertname: MoldauCertificateExpires
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
              listener: "SSL"
            exp_annotations:
              summary: "The certificate of SSL on a:9644 expires within two weeks"
              description: "Clients and other nodes refuse it from then on. Put a new one into the file that `ssl.keystore.location` names; the node takes it without a restart."
  - interval: 30s
    name: MoldauCertificateRefused
    input_series:
      - series: "moldau_tls_certificate_refused{instance=\"a:9644\",listener=\"SSL\"}"
        values: "0x4 1x20"
      - series: "moldau_tls_certificate_refused{instance=\"b:9644\",listener=\"SSL\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauCertificateRefused
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauCertificateRefused
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
              listener: "SSL"
            exp_annotations:
              summary: "a:9644 cannot use the new certificate of SSL"
              description: "It goes on with the old one, until that expires. The node's log says what is wrong with the new one (`new certificates cannot be used`)."
  - interval: 30s
    name: MoldauAccessDenied
    input_series:
      - series: "moldau_access_denied_total{resource=\"topic\",operation=\"read\",instance=\"a:9644\"}"
        values: "0+100x40"
      - series: "moldau_access_denied_total{resource=\"topic\",operation=\"read\",instance=\"b:9644\"}"
        values: "0+1x40"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauAccessDenied
        exp_alerts: []
      - eval_time: 15m
        alertname: MoldauAccessDenied
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 refuses requests all the time"
              description: "Somebody keeps asking for what it has no right to: a client whose ACLs are missing, or one that tries doors. The logger `moldau.audit` names it; `moldau acls list` shows who may do what."
  - interval: 30s
    name: MoldauForeignMetadata
    input_series:
      - series: "moldau_hazards{kind=\"foreign_metadata\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"foreign_metadata\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauForeignMetadata
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauForeignMetadata
        exp_alerts:
          - exp_labels:
              severity: "critical"
              kind: "foreign_metadata"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 refuses metadata of another incarnation of the cluster"
              description: "The controllers lost their data and founded a new cluster. The node keeps its files. Restore the controllers' directories; do not empty the brokers. `/ready` has the details."
  - interval: 30s
    name: MoldauStaleMetadata
    input_series:
      - series: "moldau_hazards{kind=\"stale_metadata\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"stale_metadata\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauStaleMetadata
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauStaleMetadata
        exp_alerts:
          - exp_labels:
              severity: "critical"
              kind: "stale_metadata"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 refuses metadata that is older than what it has seen"
              description: "The controllers were restored from an older copy. The node keeps its files. Start the controllers that have the newer metadata; do not empty the brokers. `/ready` has the details."
  - interval: 30s
    name: MoldauStrayLogs
    input_series:
      - series: "moldau_hazards{kind=\"stray_logs\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"stray_logs\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauStrayLogs
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauStrayLogs
        exp_alerts:
          - exp_labels:
              severity: "warning"
              kind: "stray_logs"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 has set logs aside that the metadata does not know"
              description: "They are kept in folders that end in -stray until a person removes them. Find out whether their topics should exist before you do. `/ready` has the details."
  - interval: 30s
    name: MoldauWaitingForController
    input_series:
      - series: "moldau_hazards{kind=\"waiting_for_controller\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"waiting_for_controller\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauWaitingForController
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauWaitingForController
        exp_alerts:
          - exp_labels:
              severity: "warning"
              kind: "waiting_for_controller"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 waits for metadata"
              description: "The broker has reached no active controller since its start. It deletes nothing meanwhile. Start a majority of the controllers. `/ready` has the details."
  - interval: 30s
    name: MoldauForeignController
    input_series:
      - series: "moldau_hazards{kind=\"foreign_controller\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"foreign_controller\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauForeignController
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauForeignController
        exp_alerts:
          - exp_labels:
              severity: "warning"
              kind: "foreign_controller"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 knows a controller that belongs to another cluster"
              description: "That controller lost its disk and founded a cluster of its own, or the address is wrong. The other controllers are used. Stop it, and leave the others running. `/ready` has the details."
  - interval: 30s
    name: MoldauVoterRecovering
    input_series:
      - series: "moldau_hazards{kind=\"voter_recovering\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"voter_recovering\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauVoterRecovering
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauVoterRecovering
        exp_alerts:
          - exp_labels:
              severity: "warning"
              kind: "voter_recovering"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 is a voter that lost its metadata log"
              description: "It does not vote until a leader has brought it up to date. Start the other controllers, and replace no further disk until it is ready. `/ready` has the details."
  - interval: 30s
    name: MoldauQuorumNotFounded
    input_series:
      - series: "moldau_hazards{kind=\"quorum_not_founded\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"quorum_not_founded\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauQuorumNotFounded
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauQuorumNotFounded
        exp_alerts:
          - exp_labels:
              severity: "critical"
              kind: "quorum_not_founded"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 has no metadata and does not found a cluster"
              description: "A cluster may exist already. Start all controllers. Found a new one only if no controller or broker holds data. `/ready` has the details."
  - interval: 30s
    name: MoldauControllerWithoutQuorum
    input_series:
      - series: "moldau_hazards{kind=\"no_quorum\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"no_quorum\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauControllerWithoutQuorum
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauControllerWithoutQuorum
        exp_alerts:
          - exp_labels:
              severity: "critical"
              kind: "no_quorum"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 is a controller without a quorum"
              description: "It knows no leader. Start a majority of the voters with their directories, and check that they reach each other. `/ready` has the details."
  - interval: 30s
    name: MoldauVotersMismatch
    input_series:
      - series: "moldau_hazards{kind=\"voters_mismatch\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"voters_mismatch\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauVotersMismatch
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauVotersMismatch
        exp_alerts:
          - exp_labels:
              severity: "critical"
              kind: "voters_mismatch"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 disagrees with another controller about the voters"
              description: "Give all controllers the controller.quorum.voters that the cluster was founded with. Keep their directories. `/ready` has the details."
  - interval: 30s
    name: MoldauMetadataDiskStalled
    input_series:
      - series: "moldau_hazards{kind=\"metadata_disk_stalled\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"metadata_disk_stalled\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauMetadataDiskStalled
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauMetadataDiskStalled
        exp_alerts:
          - exp_labels:
              severity: "critical"
              kind: "metadata_disk_stalled"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 cannot fsync the metadata log"
              description: "It confirms nothing until the disk responds. Check the disk; stop no other controller meanwhile. `/ready` has the details."
  - interval: 30s
    name: MoldauNoCompleteReplica
    input_series:
      - series: "moldau_hazards{kind=\"no_complete_replica\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"no_complete_replica\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauNoCompleteReplica
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauNoCompleteReplica
        exp_alerts:
          - exp_labels:
              severity: "critical"
              kind: "no_complete_replica"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 elects no leader for partitions whose replicas may have lost records"
              description: "Start the other replicas: the longest log is elected when all have reported. An unclean election decides without them and may lose records. `/ready` has the details."
  - interval: 30s
    name: MoldauCommittedRecordsAtRisk
    input_series:
      - series: "moldau_hazards{kind=\"committed_records_at_risk\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"committed_records_at_risk\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauCommittedRecordsAtRisk
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauCommittedRecordsAtRisk
        exp_alerts:
          - exp_labels:
              severity: "critical"
              kind: "committed_records_at_risk"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 holds committed records that their leader lacks"
              description: "The leader has lost data. This broker keeps the records. Do not empty its directories. `/ready` has the details."
  - interval: 30s
    name: MoldauLostLogDirectory
    input_series:
      - series: "moldau_hazards{kind=\"lost_log_directory\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"lost_log_directory\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauLostLogDirectory
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauLostLogDirectory
        exp_alerts:
          - exp_labels:
              severity: "critical"
              kind: "lost_log_directory"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 has restarted partitions empty, because their log directory is gone"
              description: "They have no other replica. If the disk is only not mounted, stop the broker now. `/ready` has the details."
  - interval: 30s
    name: MoldauDuplicateBroker
    input_series:
      - series: "moldau_hazards{kind=\"duplicate_broker\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"duplicate_broker\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauDuplicateBroker
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauDuplicateBroker
        exp_alerts:
          - exp_labels:
              severity: "warning"
              kind: "duplicate_broker"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 has seen two processes with one node id"
              description: "One runs on a copy of the other's directory. Stop the copy, and give a new broker an empty directory and a node.id of its own. `/ready` has the details."
  - interval: 30s
    name: MoldauBrokerListenerUnreachable
    input_series:
      - series: "moldau_hazards{kind=\"broker_listener_unreachable\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"broker_listener_unreachable\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauBrokerListenerUnreachable
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauBrokerListenerUnreachable
        exp_alerts:
          - exp_labels:
              severity: "warning"
              kind: "broker_listener_unreachable"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 cannot connect to a living broker"
              description: "A crash of that broker is noticed only after broker.session.timeout.ms. Let the controllers reach its inter-broker listener. `/ready` has the details."
  - interval: 30s
    name: MoldauUnreadableSetting
    input_series:
      - series: "moldau_hazards{kind=\"unreadable_setting\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"unreadable_setting\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauUnreadableSetting
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauUnreadableSetting
        exp_alerts:
          - exp_labels:
              severity: "warning"
              kind: "unreadable_setting"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 ignores a stored setting that it cannot read"
              description: "Set a valid value or delete the setting. `/ready` has the details."
