image:
  # docker/build --tag makes it; push it to a registry of yours.
  repository: moldau
  tag: dev
  pullPolicy: IfNotPresent
  pullSecrets: []

clusterDomain: cluster.local

# Settings of all nodes, by Kafka's names. The chart sets node ids, roles, listeners, log.dirs and what tls and sasl need.
config: {}

controller:
  # The quorum follows this number in both directions. Before you go below 3, run `moldau quorum remove` for the last pods.
  replicas: 3
  config: {}
  env: []
  resources:
    requests: {cpu: 100m, memory: 512Mi}
    limits: {memory: 512Mi}
  storage: {size: 4Gi, className: ""}
  # How long a pod that is deleted waits for the controller's permission to stop.
  safeToStopSeconds: 120
  podDisruptionBudget: true
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}

broker:
  # Before you lower this, run `moldau brokers drain` for the last pods. From three on, new topics get three replicas and min.insync.replicas=2.
  replicas: 3
  config: {}
  env: []
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 1Gi}
  storage: {size: 20Gi, className: ""}
  safeToStopSeconds: 240
  podDisruptionBudget: true
  podAnnotations: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}

# Jobs that run before an upgrade or rollback. They refuse invalid settings, and fewer pods than the replicas and voters need.
upgradeCheck:
  enabled: true
  # For example to keep out a sidecar that would never let the jobs end.
  podAnnotations: {}

tls:
  # A secret with tls.crt, tls.key (PKCS#8) and ca.crt turns on TLS for clients and between nodes. The certificate needs the names
  # NAME.NAMESPACE.svc.DOMAIN, *.NAME-broker.NAMESPACE.svc.DOMAIN and *.NAME-controller.NAMESPACE.svc.DOMAIN, and the usages
  # server auth and client auth. Pods read it when they start.
  secret: ""
  # A key of that secret with both key and certificates, such as cert-manager's tls-combined.pem. A renewal then needs no restart.
  combinedKey: ""
  # Whether clients need a certificate: none, requested or required. Nodes always do.
  clientAuth: none

sasl:
  # A secret with node-password and admin-password turns on authentication: SCRAM-SHA-512 for clients, whose first user is admin,
  # and PLAIN between nodes. Use only letters, digits, '-', '_' and '.' in both.
  secret: ""
  # The nodes authenticate as the first of these users, and accept all. The secret has USER-password for each. Never change a password
  # in place; rotate it with three upgrades: [node, node2], [node2, node], [node2]. Names start with "node".
  nodeUsers: [node]
  # Whether users other than admin need ACLs. super.users in config replaces admin; the nodes' own users are always added.
  authorizer: true

admin:
  # A secret with the key "token" opens the console and /api on port 9644 to its holders.
  tokenSecret: ""

# The S3 server of tiered storage and backups.
s3:
  # Empty is Amazon S3.
  endpoint: ""
  region: us-east-1
  # A secret with access-key-id and secret-access-key.
  secret: ""
  # Instead of the secret: an existing service account that has a role for the buckets.
  serviceAccount: ""

tieredStorage:
  # s3://BUCKET/PREFIX lets topics set remote.storage.enable=true.
  url: ""

backup:
  # s3://BUCKET/PREFIX turns on backups.
  url: ""
  # The pause between two backups; 0 leaves them to `moldau backup create`.
  intervalMs: 300000
  # A job deletes what no restore to the last so many days needs; 0 keeps everything.
  keepDays: 0
  pruneSchedule: "17 3 * * *"
  # Further variables of the brokers and that job, such as MOLDAU_BACKUP_ENDPOINT and its own credentials.
  env: []

# Both need the Prometheus Operator.
serviceMonitor:
  enabled: false
  interval: 30s
  labels: {}
prometheusRule:
  enabled: false
  labels: {}
