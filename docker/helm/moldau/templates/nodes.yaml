{{- range $role := list "controller" "broker" }}
{{- $nodes := get $.Values $role }}
{{- $name := printf "%s-%s" (include "moldau.name" $) $role }}
{{- $labels := printf "%s\napp.kubernetes.io/component: %s" (include "moldau.labels" $) $role }}
{{- $selector := printf "%s\napp.kubernetes.io/component: %s" (include "moldau.selector" $) $role }}
{{- $ports := ternary (dict "clients" 9092 "internal" 9094 "admin" 9644) (dict "controller" 9093 "admin" 9644) (eq $role "broker") }}
{{- $settings := include "moldau.settings" (dict "root" $ "role" $role) | trim }}
---
# Only pods of an earlier chart mount this. They must be able to restart until the upgrade has replaced them.
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
data:
  server.properties: | {{- $settings | nindent 4 }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  clusterIP: None
  # Nodes need each other's names to become ready.
  publishNotReadyAddresses: true
  selector: {{- $selector | nindent 4 }}
  ports:
    {{- range $port, $number := $ports }}
    - {name: {{ $port }}, port: {{ $number }}}
    {{- end }}
{{- if $nodes.podDisruptionBudget }}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- $selector | nindent 6 }}
{{- end }}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- $labels | nindent 4 }}
spec:
  serviceName: {{ $name }}
  replicas: {{ $nodes.replicas }}
  # No controller is ready before a majority runs, so one must not wait for another.
  podManagementPolicy: Parallel
  updateStrategy: {type: RollingUpdate}
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Retain, whenScaled: Retain}
  selector:
    matchLabels: {{- $selector | nindent 6 }}
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
      annotations:
        # Here and not in a ConfigMap, so that a pod keeps its settings until the rollout replaces it.
        moldau.io/settings: | {{- $settings | nindent 10 }}
        {{- with $nodes.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      automountServiceAccountToken: false
      {{- if and (eq $role "broker") $.Values.s3.serviceAccount }}
      serviceAccountName: {{ quote $.Values.s3.serviceAccount }}
      {{- end }}
      # Variables made of the names of services would look like settings.
      enableServiceLinks: false
      terminationGracePeriodSeconds: {{ add $nodes.safeToStopSeconds 120 }}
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
            matchLabels: {{- $selector | nindent 14 }}
      {{- with $.Values.image.pullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- range $field := list "nodeSelector" "tolerations" "affinity" }}
      {{- with get $nodes $field }}
      {{ $field }}: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
      containers:
        - name: moldau
          image: {{ printf "%s:%s" $.Values.image.repository $.Values.image.tag | quote }}
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          args: [start, --config, /etc/moldau/server.properties]
          env: {{- include "moldau.environment" (dict "root" $ "role" $role) | nindent 12 }}
          ports:
            {{- range $port, $number := $ports }}
            - {name: {{ $port }}, containerPort: {{ $number }}}
            {{- end }}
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
          {{- /* A single node is never safe to stop, so waiting would only delay it. */}}
          {{- if gt (int $nodes.replicas) 1 }}
          lifecycle:
            preStop:
              exec: {command: [/opt/moldau/bin/probe, --for, {{ int $nodes.safeToStopSeconds | quote }}, /safe-to-stop]}
          {{- end }}
          resources: {{- toYaml $nodes.resources | nindent 12 }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/moldau}
            - {name: tmp, mountPath: /tmp}
            - {name: settings, mountPath: /etc/moldau, readOnly: true}
            {{- if $.Values.tls.secret }}
            - {name: tls, mountPath: /etc/moldau-tls, readOnly: true}
            {{- end }}
      volumes:
        - name: tmp
          emptyDir: {sizeLimit: 64Mi}
        - name: settings
          downwardAPI:
            items:
              - {path: server.properties, fieldRef: {fieldPath: "metadata.annotations['moldau.io/settings']"}}
        {{- with $.Values.tls.secret }}
        - name: tls
          # 0440: a node refuses a private key that all users can read.
          secret: {secretName: {{ quote . }}, defaultMode: 288}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
        # Without the version, because claim templates cannot be changed.
        labels: {{- $selector | nindent 10 }}
          moldau.io/backup: {{ ternary "records" "metadata" (eq $role "broker") }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $nodes.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ quote $nodes.storage.size }}}
{{- end }}
