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
              summary: "a:9644 is down"
              description: "Prometheus cannot scrape the admin listener: the process has stopped, hangs or is unreachable. Check its log and `/live`."
              runbook_url: "ops/docs/operations.md#moldaunodedown"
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
              summary: "a:9644 is not ready"
              description: "The process runs but is recovering, fenced or shutting down. `/ready` has the reason."
              runbook_url: "ops/docs/operations.md#moldaunodenotready"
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
              description: "Topics cannot be changed and no leaders are elected; existing leaders keep serving. A majority of the voters must run and reach each other."
              runbook_url: "ops/docs/operations.md#moldaunoactivecontroller"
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
              description: "They cannot be read or written. Start the brokers that hold their last in-sync replicas."
              runbook_url: "ops/docs/operations.md#moldauofflinepartitions"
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
              summary: "Partitions have fewer in-sync replicas than min.insync.replicas"
              description: "Produce requests with acks=all are rejected. Start the missing brokers, or reassign the replicas."
              runbook_url: "ops/docs/operations.md#moldauunderminisr"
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
              summary: "a:9644 leads under-replicated partitions"
              description: "Followers are down or cannot keep up. One more failure may take partitions below min.insync.replicas."
              runbook_url: "ops/docs/operations.md#moldauunderreplicated"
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
              description: "It is down, starting, or cannot reach the controller. If it is gone for good, run moldau brokers remove."
              runbook_url: "ops/docs/operations.md#moldaubrokerfenced"
  - interval: 30s
    name: MoldauBrokerHung
    input_series:
      - series: "moldau_controller_silent_brokers_fenced_total{instance=\"a:9644\"}"
        values: "0x4 1x20"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauBrokerHung
        exp_alerts: []
      - eval_time: 5m
        alertname: MoldauBrokerHung
        exp_alerts:
          - exp_labels:
              severity: "warning"
            exp_annotations:
              summary: "A broker stopped responding and was fenced"
              description: "The active controller's log names it. Check that machine for pauses, swapping and network faults."
              runbook_url: "ops/docs/operations.md#moldaubrokerhung"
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
              summary: "A log directory of a:9644 is offline"
              description: "Its disk returned an I/O error. Its replicas are offline until the disk is repaired or replaced and the node restarted."
              runbook_url: "ops/docs/operations.md#moldauofflinelogdirectory"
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
              summary: "/data on a:9644 is full and rejects produce requests"
              description: "Other requests are still served. Delete records, shorten retention or add disk space; writes resume automatically."
              runbook_url: "ops/docs/operations.md#moldaudiskrefusesrecords"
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
              summary: "/data on a:9644 has less than 10 % free disk space"
              description: "Below moldau.storage.full.bytes, produce requests are rejected. Add space, shorten retention, or reassign replicas."
              runbook_url: "ops/docs/operations.md#moldaudiskalmostfull"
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
              description: "Extrapolated from the last six hours. Add space, shorten retention, or reassign replicas."
              runbook_url: "ops/docs/operations.md#moldaudiskfullwithinaday"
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
              summary: "Voter 3 does not respond to the quorum leader"
              description: "That controller is down or unreachable. The quorum works as long as a majority is up."
              runbook_url: "ops/docs/operations.md#moldauquorumvotersilent"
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
              summary: "Voter 3 lags more than 1,000 entries behind the metadata log"
              description: "It responds but does not keep up, so it may not help in a failover. Check its disk and network."
              runbook_url: "ops/docs/operations.md#moldauquorumvoterbehind"
  - interval: 30s
    name: MoldauQuorumEvenVoters
    input_series:
      - series: "moldau_quorum_voters{instance=\"a:9644\"}"
        values: "3x40 2x60"
      - series: "moldau_quorum_voters{instance=\"b:9644\"}"
        values: "3x40 2x60"
      - series: "kafka_server_raftmetrics_current_state{instance=\"a:9644\",current_state=\"leader\"}"
        values: "1x101"
    alert_rule_test:
      - eval_time: 25m
        alertname: MoldauQuorumEvenVoters
        exp_alerts: []
      - eval_time: 40m
        alertname: MoldauQuorumEvenVoters
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
            exp_annotations:
              summary: "The metadata quorum has 2 voters"
              description: "An even number tolerates no more failures than one voter less, and two tolerate none. A controller has not joined, or a replacement is unfinished."
              runbook_url: "ops/docs/operations.md#moldauquorumevenvoters"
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
              description: "a:9644 saw more than five elections in 15 minutes. Look for JVM pauses, slow disks and packet loss on the controllers."
              runbook_url: "ops/docs/operations.md#moldaumanyelections"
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
              summary: "a:9644 lags behind the metadata log"
              description: "It is more than 1,000 entries behind the other nodes: it cannot reach the controllers, or is overloaded."
              runbook_url: "ops/docs/operations.md#moldaumetadatabehind"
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
              summary: "a:9644 gets no response from any controller"
              description: "It keeps serving with the metadata it has. Check that the controllers run and are reachable from it; see `moldau quorum status`."
              runbook_url: "ops/docs/operations.md#moldaumetadatasilent"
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
              summary: "Unclean leader election on a:9644"
              description: "Acknowledged records may be lost. Either no replica was known to be complete and the longest log was elected, or an unclean election was enabled or requested. Delete nothing."
              runbook_url: "ops/docs/operations.md#moldauuncleanelection"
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
              summary: "The metadata log of a:9644 has an entry with the wrong epoch"
              description: "This is a bug. Keep the node logs and the metadata directories, and report it."
              runbook_url: "ops/docs/operations.md#moldauwrongepochinmetadatalog"
  - interval: 30s
    name: MoldauGroupBehind
    input_series:
      - series: "moldau_consumergroup_lag_max_seconds{instance=\"a:9644\",consumergroup=\"g\"}"
        values: "5x4 900x20"
      - series: "moldau_consumergroup_lag_max_seconds{instance=\"a:9644\",consumergroup=\"h\"}"
        values: "5x24"
      - series: "moldau_consumergroup_lag_max_seconds{instance=\"a:9644\",consumergroup=\"moldau-redrive-g\"}"
        values: "5x4 900x20"
      - series: "moldau_consumergroup_lag_max_seconds{instance=\"a:9644\",consumergroup=\"moldau-redrive-h\"}"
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
              summary: "Group g lags more than ten minutes"
              description: "Its consumers are too slow or have stopped. `moldau groups describe` shows the partitions."
              runbook_url: "ops/docs/operations.md#moldaugroupbehind"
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
      - series: "kafka_consumergroup_lag{instance=\"a:9644\",consumergroup=\"moldau-redrive-g\",topic=\"t\",partition=\"0\"}"
        values: "7x60"
      - series: "kafka_consumergroup_current_offset{instance=\"a:9644\",consumergroup=\"moldau-redrive-g\",topic=\"t\",partition=\"0\"}"
        values: "100x60"
      - series: "kafka_consumergroup_lag{instance=\"a:9644\",consumergroup=\"moldau-redrive-h\",topic=\"t\",partition=\"0\"}"
        values: "7x60"
      - series: "kafka_consumergroup_current_offset{instance=\"a:9644\",consumergroup=\"moldau-redrive-h\",topic=\"t\",partition=\"0\"}"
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
              summary: "Group g makes no progress in t"
              description: "It has lag and has committed nothing for ten minutes: it has no members, they fail on a record, or a rebalance does not finish."
              runbook_url: "ops/docs/operations.md#moldaugroupstuck"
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
              summary: "a:9644 responds to Produce with KAFKA_STORAGE_ERROR"
              description: "These errors point to the node or its disks. See the node log."
              runbook_url: "ops/docs/operations.md#moldauservererrors"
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
              summary: "Produce p99 latency on a:9644 is above one second"
              description: "In moldau_request_duration_seconds, phase `wait` is replication, `handle` is this node, and `send` is the client's connection."
              runbook_url: "ops/docs/operations.md#moldauproduceslow"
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
              summary: "fsync p99 latency on a:9644 is above one second"
              description: "The disk is overloaded or about to fail."
              runbook_url: "ops/docs/operations.md#moldauflushslow"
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
              summary: "a:9644 is almost out of request memory"
              description: "It stops reading from producers while this lasts. Check the request phases for the bottleneck, and `queued.max.request.bytes`."
              runbook_url: "ops/docs/operations.md#moldaurequestmemoryfull"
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
              summary: "a:9644 rejects connections on PLAINTEXT"
              description: "`max.connections` or `max.connections.per.ip` is reached. Look for a client that leaks connections."
              runbook_url: "ops/docs/operations.md#moldauconnectionsrefused"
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
              summary: "SASL authentication keeps failing on a:9644"
              description: "A client has a wrong password, mechanism or security.protocol. The node log names its address (`Authentication failed`)."
              runbook_url: "ops/docs/operations.md#moldauloginsrefused"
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
              summary: "Password guessing on a:9644, listener SASL_PLAINTEXT"
              description: "One user or address fails to authenticate more than ten times a second and is throttled. The node log names both (`Authentication failed`). Block the address, or find the client with an outdated password."
              runbook_url: "ops/docs/operations.md#moldaupasswordguessing"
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
              summary: "a:9644 has used 80 % of its file descriptors"
              description: "Segments and connections use them. Raise `ulimit -n` and restart the node."
              runbook_url: "ops/docs/operations.md#moldaufiledescriptorslow"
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
              description: "It rejects connections, or reads and writes that clients then retry. Raise `ulimit -n` and restart the node, or find the client that leaks connections."
              runbook_url: "ops/docs/operations.md#moldaufiledescriptorsexhausted"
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
              description: "Garbage collection runs constantly. Restart the node with a larger `MOLDAU_HEAP`."
              runbook_url: "ops/docs/operations.md#moldauheapfull"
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
              runbook_url: "ops/docs/operations.md#moldaumemorysharefilling"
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
              runbook_url: "ops/docs/operations.md#moldaumemoryrefusals"
  - interval: 30s
    name: MoldauQueueRecordOld
    input_series:
      - series: "moldau_queue_oldest_record_age_seconds{instance=\"a:9644\",group=\"workers\",topic=\"jobs\",partition=\"0\"}"
        values: "0x4 4000x30"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauQueueRecordOld
        exp_alerts: []
      - eval_time: 10m
        alertname: MoldauQueueRecordOld
        exp_alerts:
          - exp_labels:
              severity: "warning"
              group: "workers"
              topic: "jobs"
            exp_annotations:
              summary: "Group workers has a record of jobs that is unfinished after an hour"
              description: "`moldau queue status` shows whether records are ready, retrying or blocked."
              runbook_url: "ops/docs/operations.md#moldauqueuerecordold"
  - interval: 30s
    name: MoldauQueueBlocked
    input_series:
      - series: "moldau_queue_records{instance=\"a:9644\",group=\"workers\",topic=\"jobs\",partition=\"0\",state=\"blocked\"}"
        values: "0x4 8999x30"
      - series: "moldau_queue_records{instance=\"a:9644\",group=\"workers\",topic=\"jobs\",partition=\"0\",state=\"retrying\"}"
        values: "0x4 1x30"
      - series: "moldau_queue_records{instance=\"a:9644\",group=\"workers\",topic=\"jobs\",partition=\"1\",state=\"blocked\"}"
        values: "5000x34"
      - series: "moldau_queue_records{instance=\"a:9644\",group=\"workers\",topic=\"jobs\",partition=\"1\",state=\"ready\"}"
        values: "50000x34"
      - series: "moldau_queue_records{instance=\"a:9644\",group=\"workers\",topic=\"jobs\",partition=\"1\",state=\"delayed\"}"
        values: "50000x34"
      - series: "moldau_queue_records{instance=\"a:9644\",group=\"workers\",topic=\"jobs\",partition=\"2\",state=\"in_flight\"}"
        values: "9000x34"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauQueueBlocked
        exp_alerts: []
      - eval_time: 10m
        alertname: MoldauQueueBlocked
        exp_alerts:
          - exp_labels:
              severity: "warning"
              group: "workers"
              topic: "jobs"
              partition: "0"
            exp_annotations:
              summary: "Blocked and retrying records of group workers fill its limit in jobs-0"
              description: "At 10,000 unfinished records, or 9,000 on a topic with headers, all other keys wait, unless the leader can park the failing keys."
              runbook_url: "ops/docs/operations.md#moldauqueueblocked"
  - interval: 30s
    name: MoldauQueueDeadRecords
    input_series:
      - series: "moldau_queue_dead_records_total{instance=\"a:9644\",group=\"workers\",topic=\"jobs\",partition=\"0\"}"
        values: "0x4 3x20"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauQueueDeadRecords
        exp_alerts: []
      - eval_time: 5m
        alertname: MoldauQueueDeadRecords
        exp_alerts:
          - exp_labels:
              severity: "warning"
              group: "workers"
              topic: "jobs"
            exp_annotations:
              summary: "Group workers gives up records of jobs"
              description: "Consumers reject them, or they reach the delivery limit. Check the logs of the consumers."
              runbook_url: "ops/docs/operations.md#moldauqueuedeadrecords"
  - interval: 30s
    name: MoldauQueueRecordsDeleted
    input_series:
      - series: "moldau_share_records_deleted_total{instance=\"a:9644\"}"
        values: "0x4 3x20"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauQueueRecordsDeleted
        exp_alerts: []
      - eval_time: 5m
        alertname: MoldauQueueRecordsDeleted
        exp_alerts:
          - exp_labels:
              severity: "critical"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 deleted records that a work queue had not finished"
              description: "The cause is DeleteRecords or corruption, or retention or compaction below level 9 of moldau.version."
              runbook_url: "ops/docs/operations.md#moldauqueuerecordsdeleted"
  - interval: 30s
    name: MoldauLogDirectoryStalled
    input_series:
      - series: "moldau_hazards{kind=\"log_directory_stalled\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"log_directory_stalled\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauLogDirectoryStalled
        exp_alerts: []
      - eval_time: 3m
        alertname: MoldauLogDirectoryStalled
        exp_alerts:
          - exp_labels:
              severity: "critical"
              kind: "log_directory_stalled"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 has a log directory whose disk does not respond"
              description: "Its leaders move to other in-sync replicas. Check the disk. `/ready` names the directory."
              runbook_url: "ops/docs/operations.md#moldaulogdirectorystalled"
  - interval: 30s
    name: MoldauCorruptRecords
    input_series:
      - series: "moldau_hazards{kind=\"corrupt_records\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"corrupt_records\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauCorruptRecords
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauCorruptRecords
        exp_alerts:
          - exp_labels:
              severity: "critical"
              kind: "corrupt_records"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 has corrupt records that are not repaired"
              description: "Fetches of these offsets fail. `moldau doctor` names the partition, the offsets and the file."
              runbook_url: "ops/docs/operations.md#moldaucorruptrecords"
  - interval: 30s
    name: MoldauHangingTransaction
    input_series:
      - series: "moldau_hazards{kind=\"hanging_transaction\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"hanging_transaction\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauHangingTransaction
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauHangingTransaction
        exp_alerts:
          - exp_labels:
              severity: "critical"
              kind: "hanging_transaction"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 leads a partition whose transaction does not end"
              description: "Its read_committed consumers wait. `moldau doctor` names the partition and the offset."
              runbook_url: "ops/docs/operations.md#moldauhangingtransaction"
  - interval: 30s
    name: MoldauCoordinatorLoadFailed
    input_series:
      - series: "moldau_hazards{kind=\"coordinator_load_failed\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"coordinator_load_failed\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauCoordinatorLoadFailed
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauCoordinatorLoadFailed
        exp_alerts:
          - exp_labels:
              severity: "critical"
              kind: "coordinator_load_failed"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 cannot load a coordinator"
              description: "Some groups or transactions are not served. `moldau doctor` names the partition, the offset and the cause."
              runbook_url: "ops/docs/operations.md#moldaucoordinatorloadfailed"
  - interval: 30s
    name: MoldauTransactionalIdsRefused
    input_series:
      - series: "moldau_hazards{kind=\"transactional_ids_refused\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"transactional_ids_refused\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauTransactionalIdsRefused
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauTransactionalIdsRefused
        exp_alerts:
          - exp_labels:
              severity: "critical"
              kind: "transactional_ids_refused"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 has no memory for new transactional ids"
              description: "New transactional producers cannot start. `moldau doctor` names the sizes and the remedy."
              runbook_url: "ops/docs/operations.md#moldautransactionalidsrefused"
  - interval: 30s
    name: MoldauGroupStateRefused
    input_series:
      - series: "moldau_hazards{kind=\"group_state_refused\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"group_state_refused\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauGroupStateRefused
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauGroupStateRefused
        exp_alerts:
          - exp_labels:
              severity: "critical"
              kind: "group_state_refused"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 has no memory for new groups or offsets"
              description: "New consumers cannot join or commit. `moldau doctor` names the sizes and the remedy."
              runbook_url: "ops/docs/operations.md#moldaugroupstaterefused"
  - interval: 30s
    name: MoldauQueueStalled
    input_series:
      - series: "moldau_hazards{kind=\"queue_stalled\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"queue_stalled\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauQueueStalled
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauQueueStalled
        exp_alerts:
          - exp_labels:
              severity: "warning"
              kind: "queue_stalled"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 has a stalled work queue"
              description: "`moldau doctor` names the group, the partition and the cause: unreadable records, or too many that fail."
              runbook_url: "ops/docs/operations.md#moldauqueuestalled"
  - interval: 30s
    name: MoldauRetentionHeld
    input_series:
      - series: "moldau_hazards{kind=\"retention_held\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"retention_held\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauRetentionHeld
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauRetentionHeld
        exp_alerts:
          - exp_labels:
              severity: "warning"
              kind: "retention_held"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 keeps records beyond their retention for a work queue"
              description: "Its disk use grows. `moldau doctor` names the group: run its consumers, or delete it."
              runbook_url: "ops/docs/operations.md#moldauretentionheld"
  - interval: 30s
    name: MoldauDeadLettersBlocked
    input_series:
      - series: "moldau_hazards{kind=\"dead_letters_blocked\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"dead_letters_blocked\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauDeadLettersBlocked
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauDeadLettersBlocked
        exp_alerts:
          - exp_labels:
              severity: "warning"
              kind: "dead_letters_blocked"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 cannot write a share group's dead letters"
              description: "Their records stay unfinished, and can stop the group. `moldau doctor` names the group and the cause."
              runbook_url: "ops/docs/operations.md#moldaudeadlettersblocked"
  - interval: 30s
    name: MoldauQueueReadFailures
    input_series:
      - series: "moldau_share_read_failures_total{instance=\"a:9644\"}"
        values: "0x4 3x20"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauQueueReadFailures
        exp_alerts: []
      - eval_time: 6m
        alertname: MoldauQueueReadFailures
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
            exp_annotations:
              summary: "Work queues on a:9644 cannot read their next records"
              description: "The node's log has the partition and the cause. Check the disk and the object store."
              runbook_url: "ops/docs/operations.md#moldauqueuereadfailures"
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
              summary: "Many partitions are not led by their preferred replica"
              description: "This is normal after broker restarts. A preferred leader election corrects it."
              runbook_url: "ops/docs/operations.md#moldauleadersuneven"
  - interval: 30s
    name: MoldauDrainBlocked
    input_series:
      - series: "moldau_balance_blocked_replicas{instance=\"a:9644\"}"
        values: "0x4 1x20"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauDrainBlocked
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauDrainBlocked
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
            exp_annotations:
              summary: "Replicas cannot leave a draining broker"
              description: "`moldau balance status` names the partitions, the reason and the remedy."
              runbook_url: "ops/docs/operations.md#moldaudrainblocked"
  - interval: 30s
    name: MoldauSlowBroker
    input_series:
      - series: "moldau_balance_slow_brokers{instance=\"a:9644\"}"
        values: "0x4 1x20"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauSlowBroker
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauSlowBroker
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
            exp_annotations:
              summary: "A broker has given up its leaders because its disk is slow"
              description: "`moldau balance status` shows which. Check its disks; it gets its leaders back when they are fast again."
              runbook_url: "ops/docs/operations.md#moldauslowbroker"
  - interval: 30s
    name: MoldauBalancerPaused
    input_series:
      - series: "moldau_balance_paused{instance=\"a:9644\"}"
        values: "0x4 1x140"
      - series: "moldau_balance_mode{mode=\"on\",instance=\"a:9644\"}"
        values: "1x144"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauBalancerPaused
        exp_alerts: []
      - eval_time: 65m
        alertname: MoldauBalancerPaused
        exp_alerts:
          - exp_labels:
              severity: "info"
              instance: "a:9644"
            exp_annotations:
              summary: "The balancer has been paused for an hour"
              description: "`moldau balance status` has the reason, such as a broker that is down."
              runbook_url: "ops/docs/operations.md#moldaubalancerpaused"
  - interval: 30s
    name: MoldauMovesCancelled
    input_series:
      - series: "moldau_balance_cancelled_moves_total{instance=\"a:9644\"}"
        values: "0+0x4 1+1x120"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauMovesCancelled
        exp_alerts: []
      - eval_time: 55m
        alertname: MoldauMovesCancelled
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
            exp_annotations:
              summary: "The balancer keeps cancelling moves"
              description: "The active controller's log has the reason of each. Check the brokers that they were going to."
              runbook_url: "ops/docs/operations.md#moldaumovescancelled"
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
              summary: "a:9644 omits the metrics of some groups"
              description: "Raise `moldau.metrics.max.*` if Prometheus can store the additional series."
              runbook_url: "ops/docs/operations.md#moldaumetricsleftoff"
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
              description: "These logs grow and keep superseded records. The cleaner retries; the node log names the partition and the cause."
              runbook_url: "ops/docs/operations.md#moldauuncleanablepartitions"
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
              summary: "Records with future timestamps block retention on a:9644"
              description: "Time-based retention waits for those timestamps. The node log names the partition and segment. Delete the records, or lower `message.timestamp.after.max.ms` so that such timestamps are ignored."
              runbook_url: "ops/docs/operations.md#moldauretentionheldbyfuture"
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
              summary: "a:9644 has corrupt log segments"
              description: "Fetches of these offsets fail until the segment is repaired from an in-sync replica, which is automatic. The node log names the file. Check the disk."
              runbook_url: "ops/docs/operations.md#moldaudamagedfiles"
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
              description: "Clients and other nodes will reject it. Replace the file that `ssl.keystore.location` names; the node reloads it without a restart."
              runbook_url: "ops/docs/operations.md#moldaucertificateexpires"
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
              description: "It keeps the old certificate until that expires. The node log says what is wrong with the new one."
              runbook_url: "ops/docs/operations.md#moldaucertificaterefused"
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
              summary: "Authorization keeps failing on a:9644"
              description: "A client lacks an ACL or is probing. The logger `moldau.audit` names the principal; `moldau acls list` shows the rules."
              runbook_url: "ops/docs/operations.md#moldauaccessdenied"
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
              runbook_url: "ops/docs/operations.md#moldauforeignmetadata"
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
              runbook_url: "ops/docs/operations.md#moldaustalemetadata"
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
              summary: "a:9644 has set aside logs that the metadata does not know, or records from a corrupt log"
              description: "They are kept in directories that end in -stray until you remove them. First check whether their topics or records are missing. `/ready` has the details."
              runbook_url: "ops/docs/operations.md#moldaustraylogs"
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
              runbook_url: "ops/docs/operations.md#moldauwaitingforcontroller"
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
              description: "That controller lost its disk and founded a cluster of its own, or the address is wrong: stop it, and leave the others running. After `moldau quorum recover`, the former quorum is still in use: stop one of the two clusters. `/ready` has the details."
              runbook_url: "ops/docs/operations.md#moldauforeigncontroller"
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
              runbook_url: "ops/docs/operations.md#moldauvoterrecovering"
  - interval: 30s
    name: MoldauVoterNotJoined
    input_series:
      - series: "moldau_hazards{kind=\"voter_not_joined\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"voter_not_joined\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauVoterNotJoined
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauVoterNotJoined
        exp_alerts:
          - exp_labels:
              severity: "warning"
              kind: "voter_not_joined"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 is a controller that does not become a voter or catch up"
              description: "Stop no other controller until it votes. Check that the leader can connect to it. `/ready` has the details."
              runbook_url: "ops/docs/operations.md#moldauvoternotjoined"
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
              runbook_url: "ops/docs/operations.md#moldauquorumnotfounded"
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
              runbook_url: "ops/docs/operations.md#moldaucontrollerwithoutquorum"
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
              description: "Give all controllers the controller.quorum.voters that the cluster was founded with, or remove it if the quorum has become dynamic. Keep their directories. `/ready` has the details."
              runbook_url: "ops/docs/operations.md#moldauvotersmismatch"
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
              description: "It confirms nothing until the disk responds and has free space. Check the disk; stop no other controller meanwhile. `/ready` has the details."
              runbook_url: "ops/docs/operations.md#moldaumetadatadiskstalled"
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
              summary: "a:9644 does not serve partitions whose replicas are corrupt or may have lost records"
              description: "Start the other replicas: the longest log is elected when all have reported. An unclean election decides without them and may lose records. `/ready` has the details, and the remedy for a log that cannot be opened."
              runbook_url: "ops/docs/operations.md#moldaunocompletereplica"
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
              runbook_url: "ops/docs/operations.md#moldaucommittedrecordsatrisk"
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
              runbook_url: "ops/docs/operations.md#moldaulostlogdirectory"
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
              runbook_url: "ops/docs/operations.md#moldauduplicatebroker"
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
              summary: "a:9644 cannot connect to a running broker"
              description: "If a broker reports it, replication, transactions and share groups that need that link wait. If only a controller does, a crash of that broker is noticed only after broker.session.timeout.ms. Let all nodes reach its inter-broker listener. `/ready` has the details."
              runbook_url: "ops/docs/operations.md#moldaubrokerlistenerunreachable"
  - interval: 30s
    name: MoldauBrokerIsolated
    input_series:
      - series: "moldau_hazards{kind=\"broker_isolated\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"broker_isolated\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauBrokerIsolated
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauBrokerIsolated
        exp_alerts:
          - exp_labels:
              severity: "warning"
              kind: "broker_isolated"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 is isolated"
              description: "It has lost the controllers and an in-sync follower, so other brokers may lead its partitions, and records that it accepts with acks=1 are then lost. Restore its network to the controllers, or start a majority of them. `/ready` has the details."
              runbook_url: "ops/docs/operations.md#moldaubrokerisolated"
  - interval: 30s
    name: MoldauTierStoreUnusable
    input_series:
      - series: "moldau_hazards{kind=\"tier_store_unusable\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"tier_store_unusable\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauTierStoreUnusable
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauTierStoreUnusable
        exp_alerts:
          - exp_labels:
              severity: "warning"
              kind: "tier_store_unusable"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 cannot use the store of tiered storage"
              description: "It uploads nothing and keeps its segments, so its disk fills. Check moldau.store.url and the store."
              runbook_url: "ops/docs/operations.md#moldautierstoreunusable"
  - interval: 30s
    name: MoldauTierStoreShared
    input_series:
      - series: "moldau_hazards{kind=\"tier_store_shared\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"tier_store_shared\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauTierStoreShared
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauTierStoreShared
        exp_alerts:
          - exp_labels:
              severity: "warning"
              kind: "tier_store_shared"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 shares its tiered storage with a cluster that has other metadata"
              description: "It deletes no objects, so the store grows. `moldau doctor` has the steps."
              runbook_url: "ops/docs/operations.md#moldautierstoreshared"
  - interval: 30s
    name: MoldauTierStalled
    input_series:
      - series: "moldau_hazards{kind=\"tier_stalled\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"tier_stalled\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauTierStalled
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauTierStalled
        exp_alerts:
          - exp_labels:
              severity: "warning"
              kind: "tier_stalled"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 cannot upload or serve the records of a tiered partition"
              description: "Local segments may accumulate. `moldau doctor` names a partition and the cause."
              runbook_url: "ops/docs/operations.md#moldautierstalled"
  - interval: 30s
    name: MoldauTierFailing
    input_series:
      - series: "moldau_tier_task_errors_total{instance=\"a:9644\"}"
        values: "0+1x24"
      - series: "moldau_tier_task_errors_total{instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauTierFailing
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauTierFailing
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 keeps failing to upload, read or delete tiered records"
              description: "Its log names the partition and the cause. Watch moldau_tier_upload_lag_records and the disks."
              runbook_url: "ops/docs/operations.md#moldautierfailing"
  - interval: 30s
    name: MoldauTierUploadsBehind
    input_series:
      - series: "moldau_tier_upload_lag_records{instance=\"a:9644\"}"
        values: "0+100x90"
      - series: "moldau_tier_upload_lag_records{instance=\"b:9644\"}"
        values: "9500-100x90"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauTierUploadsBehind
        exp_alerts: []
      - eval_time: 40m
        alertname: MoldauTierUploadsBehind
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
            exp_annotations:
              summary: "The uploads of a:9644 to tiered storage do not catch up"
              description: "Segments stay on disk until they are uploaded. Check the store, open transactions and remote.log.manager.copy.max.bytes.per.second."
              runbook_url: "ops/docs/operations.md#moldautieruploadsbehind"
  - interval: 30s
    name: MoldauRecoveryUnfinished
    input_series:
      - series: "moldau_hazards{kind=\"recovery_unfinished\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"recovery_unfinished\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauRecoveryUnfinished
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauRecoveryUnfinished
        exp_alerts:
          - exp_labels:
              severity: "warning"
              kind: "recovery_unfinished"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 belongs to a cluster whose quorum recovery is unfinished"
              description: "Retention, compaction and the balancer are paused. Check the cluster, then run `moldau quorum recover --finish`."
              runbook_url: "ops/docs/operations.md#moldaurecoveryunfinished"
  - interval: 30s
    name: MoldauBackupFailing
    input_series:
      - series: "moldau_backup_failing{instance=\"a:9644\"}"
        values: "0x4 1x20"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauBackupFailing
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauBackupFailing
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 reports that backups fail"
              description: "`moldau backup status` names the cause."
              runbook_url: "ops/docs/operations.md#moldaubackupfailing"
  - interval: 30s
    name: MoldauBackupOld
    input_series:
      - series: "moldau_backup_last_cut_age_seconds{instance=\"a:9644\"}"
        values: "0x4 9000x20"
      - series: "moldau_backup_interval_seconds{instance=\"a:9644\"}"
        values: "300x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauBackupOld
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauBackupOld
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 reports that the newest backup is overdue"
              description: "The newest cut is an hour older than two intervals. See `moldau backup status`."
              runbook_url: "ops/docs/operations.md#moldaubackupold"
  - interval: 30s
    name: MoldauBackupStalled
    input_series:
      - series: "moldau_hazards{kind=\"backup_stalled\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"backup_stalled\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauBackupStalled
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauBackupStalled
        exp_alerts:
          - exp_labels:
              severity: "warning"
              kind: "backup_stalled"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 reports that backups or a restore have stalled"
              description: "Backups fail, are incomplete, do not start, or take too long, or a restore cannot go on. `moldau doctor` says which, and `moldau backup status` has the cause of a failure."
              runbook_url: "ops/docs/operations.md#moldaubackupstalled"
  - interval: 30s
    name: MoldauRestoreUnfinished
    input_series:
      - series: "moldau_backup_restore_unfinished{instance=\"a:9644\"}"
        values: "0x4 1x20"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauRestoreUnfinished
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauRestoreUnfinished
        exp_alerts:
          - exp_labels:
              severity: "warning"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 belongs to a cluster whose restore is unfinished"
              description: "Retention and compaction are paused. Check the cluster, then run `moldau backup restore --finish`."
              runbook_url: "ops/docs/operations.md#moldaurestoreunfinished"
  - interval: 30s
    name: MoldauControllerSuperseded
    input_series:
      - series: "moldau_hazards{kind=\"controller_superseded\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"controller_superseded\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauControllerSuperseded
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauControllerSuperseded
        exp_alerts:
          - exp_labels:
              severity: "warning"
              kind: "controller_superseded"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 is a voter of a quorum that a recovery has replaced"
              description: "Unless that recovery is a drill, stop it, move its metadata directory aside, and add it as a new controller. `/ready` has the details."
              runbook_url: "ops/docs/operations.md#moldaucontrollersuperseded"
  - interval: 30s
    name: MoldauBrokerSuperseded
    input_series:
      - series: "moldau_hazards{kind=\"broker_superseded\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"broker_superseded\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauBrokerSuperseded
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauBrokerSuperseded
        exp_alerts:
          - exp_labels:
              severity: "critical"
              kind: "broker_superseded"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 is a broker of a quorum that a recovery has replaced"
              description: "It rejects records and commits until it joins the recovered quorum. Unless that is a drill, start the recovered controller, or restart the broker with settings that name it. `/ready` has the details."
              runbook_url: "ops/docs/operations.md#moldaubrokersuperseded"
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
              runbook_url: "ops/docs/operations.md#moldauunreadablesetting"
  - interval: 30s
    name: MoldauOverriddenSetting
    input_series:
      - series: "moldau_hazards{kind=\"overridden_setting\",instance=\"a:9644\"}"
        values: "0x4 1x20"
      - series: "moldau_hazards{kind=\"overridden_setting\",instance=\"b:9644\"}"
        values: "0x24"
    alert_rule_test:
      - eval_time: 1m
        alertname: MoldauOverriddenSetting
        exp_alerts: []
      - eval_time: 8m
        alertname: MoldauOverriddenSetting
        exp_alerts:
          - exp_labels:
              severity: "warning"
              kind: "overridden_setting"
              instance: "a:9644"
            exp_annotations:
              summary: "a:9644 runs with a weaker durability than was configured"
              description: "A min.insync.replicas or moldau.durability in a node's settings does not take effect. `moldau doctor` has the command that sets it."
              runbook_url: "ops/docs/operations.md#moldauoverriddensetting"
  - interval: 30s
    name: MoldauStoreErrors
    input_series:
      - series: "moldau_store_errors_total{store=\"tier\",kind=\"denied\",instance=\"a:9644\"}"
        values: "0x4 1+1x40"
      - series: "moldau_store_errors_total{store=\"tier\",kind=\"denied\",instance=\"b:9644\"}"
        values: "0x4 1x40"
    alert_rule_test:
      - eval_time: 4m
        alertname: MoldauStoreErrors
        exp_alerts: []
      - eval_time: 15m
        alertname: MoldauStoreErrors
        exp_alerts:
          - exp_labels:
              severity: "warning"
              store: "tier"
              kind: "denied"
              instance: "a:9644"
            exp_annotations:
              summary: "Requests of a:9644 to its tier store keep failing (denied)"
              description: "Its log has the cause. Run `moldau store check` with its settings."
              runbook_url: "ops/docs/operations.md#moldaustoreerrors"
