# The metadata quorum. The first pod begins it; each further one follows it and becomes a voter by itself, so a larger quorum is
#   kubectl scale statefulset moldau-controller --replicas=5
# Pods beyond the first three leave the quorum when they stop, so the same command makes it smaller. For fewer than three,
# run 'moldau quorum remove 102', then 101, first.
apiVersion: v1
kind: Service
metadata:
  name: moldau-controller
  labels: {app.kubernetes.io/name: moldau, app.kubernetes.io/component: controller}
spec:
  clusterIP: None
  # Controllers need each other's names to become ready.
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: moldau, app.kubernetes.io/component: controller}
  ports:
    - {name: controller, port: 9093}
    - {name: admin, port: 9644}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: moldau-controller
  labels: {app.kubernetes.io/name: moldau, app.kubernetes.io/component: controller}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: moldau, app.kubernetes.io/component: controller}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: moldau-controller
  labels: {app.kubernetes.io/name: moldau, app.kubernetes.io/component: controller}
spec:
  serviceName: moldau-controller
  replicas: 3
  # After all of them were stopped none is ready before a majority runs: one must not wait for another.
  podManagementPolicy: Parallel
  updateStrategy: {type: RollingUpdate}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels: {app.kubernetes.io/name: moldau, app.kubernetes.io/component: controller}
  template:
    metadata:
      labels: {app.kubernetes.io/name: moldau, app.kubernetes.io/component: controller}
      annotations: {prometheus.io/scrape: "true", prometheus.io/port: "9644", prometheus.io/path: /metrics}
    spec:
      automountServiceAccountToken: false
      # Variables made of the names of services would look like settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: 180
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
            matchLabels: {app.kubernetes.io/name: moldau, app.kubernetes.io/component: controller}
      containers:
        - name: moldau
          image: moldau:dev
          imagePullPolicy: IfNotPresent
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: POD_NAMESPACE
              valueFrom: {fieldRef: {fieldPath: metadata.namespace}}
            - name: POD_INDEX
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
            # When this name is gone, the cluster is being deleted, and the preStop hook stops waiting.
            - name: PEER_SERVICE
              value: moldau-controller.$(POD_NAMESPACE).svc.cluster.local
            - {name: MOLDAU_PROCESS_ROLES, value: controller}
            # 100, 101, 102 ...
            - {name: MOLDAU_NODE_ID, value: 10$(POD_INDEX)}
            - {name: MOLDAU_LISTENERS, value: "CONTROLLER://:9093"}
            # Every pod that reaches them may use them without a login. Where that is too many, a NetworkPolicy keeps others out, or
            # SASL and TLS ask who comes.
            - {name: MOLDAU_ALLOW_ANONYMOUS_LISTENERS, value: "CONTROLLER,admin.listener"}
            # A pod knows its own full name before the cluster's DNS does.
            - name: MOLDAU_ADVERTISED_LISTENERS
              value: CONTROLLER://$(POD_NAME).moldau-controller.$(POD_NAMESPACE).svc.cluster.local:9093
            # The first one here founds the quorum once the others are known to be empty, so it names pods and never the service.
            - name: MOLDAU_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS
              value: >-
                moldau-controller-0.moldau-controller.$(POD_NAMESPACE).svc.cluster.local:9093,moldau-controller-1.moldau-controller.$(POD_NAMESPACE).svc.cluster.local:9093,moldau-controller-2.moldau-controller.$(POD_NAMESPACE).svc.cluster.local:9093
            - {name: MOLDAU_CONTROLLER_QUORUM_AUTO_JOIN_ENABLE, value: "true"}
            - {name: MOLDAU_QUORUM_MIN_VOTERS, value: "3"}
            # As on the brokers: the founding controller stores its minimum for the cluster.
            - {name: MOLDAU_DEFAULT_REPLICATION_FACTOR, value: "3"}
            - {name: MOLDAU_MIN_INSYNC_REPLICAS, value: "2"}
            # Metrics and health are for everybody in the cluster. With this secret there are the console and /api as well, by
            # kubectl port-forward for example.
            - {name: MOLDAU_ADMIN_LISTENER, value: "http://:9644"}
            - name: MOLDAU_ADMIN_TOKEN
              valueFrom: {secretKeyRef: {name: moldau-admin, key: token, optional: true}}
          ports:
            - {name: controller, containerPort: 9093}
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
              exec: {command: [/opt/moldau/bin/probe, --for, "120", /safe-to-stop]}
          resources:
            requests: {cpu: 100m, memory: 512Mi}
            limits: {memory: 512Mi}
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
        labels: {app.kubernetes.io/name: moldau, app.kubernetes.io/component: controller, moldau.io/backup: metadata}
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 4Gi}
