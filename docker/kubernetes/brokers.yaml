# The brokers. One more is
#   kubectl scale statefulset moldau-broker --replicas=4
# and gets replicas from the balancer. Before one less, run 'moldau brokers remove 203': nothing here checks that. To use its
# volume again later, run 'moldau brokers undrain 203' before you scale up.
apiVersion: v1
kind: Service
metadata:
  name: moldau
  labels: {app.kubernetes.io/name: moldau, app.kubernetes.io/component: broker}
spec:
  # Where clients begin: moldau:9092. They are told the brokers' own names then.
  selector: {app.kubernetes.io/name: moldau, app.kubernetes.io/component: broker}
  ports:
    - {name: clients, port: 9092}
---
apiVersion: v1
kind: Service
metadata:
  name: moldau-broker
  labels: {app.kubernetes.io/name: moldau, app.kubernetes.io/component: broker}
spec:
  clusterIP: None
  # Brokers replicate from each other before they are ready.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: moldau, app.kubernetes.io/component: broker}
  ports:
    - {name: clients, port: 9092}
    - {name: admin, port: 9644}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: moldau-broker
  labels: {app.kubernetes.io/name: moldau, app.kubernetes.io/component: broker}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: moldau, app.kubernetes.io/component: broker}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: moldau-broker
  labels: {app.kubernetes.io/name: moldau, app.kubernetes.io/component: broker}
spec:
  serviceName: moldau-broker
  replicas: 3
  podManagementPolicy: Parallel
  updateStrategy: {type: RollingUpdate}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels: {app.kubernetes.io/name: moldau, app.kubernetes.io/component: broker}
  template:
    metadata:
      labels: {app.kubernetes.io/name: moldau, app.kubernetes.io/component: broker}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "9644", prometheus.io/path: /metrics}
    spec:
      automountServiceAccountToken: false
      # Variables made of the names of services would look like settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 360
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {app.kubernetes.io/name: moldau, app.kubernetes.io/component: broker}
      containers:
        - name: moldau
          image: moldau:dev
          imagePullPolicy: IfNotPresent
          # See backup.yaml.
          envFrom:
            - secretRef: {name: moldau-backup, optional: true}
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: POD_INDEX
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            # When this name is gone, the cluster is being deleted, and the preStop hook stops waiting.
            - name: PEER_SERVICE
              value: moldau-broker.$(POD_NAMESPACE).svc.cluster.local
            - {name: MOLDAU_PROCESS_ROLES, value: broker}
            # 200, 201, 202 ...
            - {name: MOLDAU_NODE_ID, value: 20$(POD_INDEX)}
            - {name: MOLDAU_LISTENERS, value: "PLAINTEXT://:9092"}
            # Every pod that reaches them may use them without a login. Where that is too many, a NetworkPolicy keeps others out, or
            # SASL and TLS ask who comes.
            - {name: MOLDAU_ALLOW_ANONYMOUS_LISTENERS, value: "PLAINTEXT,admin.listener"}
            - name: MOLDAU_ADVERTISED_LISTENERS
              value: PLAINTEXT://$(POD_NAME).moldau-broker.$(POD_NAMESPACE).svc.cluster.local:9092
            # Some controllers are enough: they name the others.
            - name: MOLDAU_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS
              value: >-
                moldau-controller-0.moldau-controller.$(POD_NAMESPACE).svc.cluster.local:9093,moldau-controller-1.moldau-controller.$(POD_NAMESPACE).svc.cluster.local:9093,moldau-controller-2.moldau-controller.$(POD_NAMESPACE).svc.cluster.local:9093
            - {name: MOLDAU_DEFAULT_REPLICATION_FACTOR, value: "3"}
            - {name: MOLDAU_MIN_INSYNC_REPLICAS, value: "2"}
            - {name: MOLDAU_OFFSETS_TOPIC_REPLICATION_FACTOR, value: "3"}
            - {name: MOLDAU_TRANSACTION_STATE_LOG_REPLICATION_FACTOR, value: "3"}
            - {name: MOLDAU_SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR, value: "3"}
            # Metrics and health are for everybody in the cluster. With this secret there are the console and /api as well, by
            # kubectl port-forward for example.
            - {name: MOLDAU_ADMIN_LISTENER, value: "http://:9644"}
            - name: MOLDAU_ADMIN_TOKEN
              valueFrom: {secretKeyRef: {name: moldau-admin, key: token, optional: true}}
          ports:
            - {name: clients, containerPort: 9092}
            - {name: admin, containerPort: 9644}
          startupProbe:
            httpGet: {path: /live, port: admin}
            periodSeconds: 2
            failureThreshold: 60
          livenessProbe:
            httpGet: {path: /live, port: admin}
            periodSeconds: 10
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /ready, port: admin}
            periodSeconds: 5
            timeoutSeconds: 5
          lifecycle:
            preStop:
              # Waits for the controller's permission to stop, and leaves the rest of the grace period for the shutdown.
              exec: {command: [/opt/moldau/bin/probe, --for, "240", /safe-to-stop]}
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/moldau}
            - {name: tmp, mountPath: /tmp}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
  volumeClaimTemplates:
    - metadata:
        name: data
        labels: {app.kubernetes.io/name: moldau, app.kubernetes.io/component: broker, moldau.io/backup: records}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 20Gi}
