{{- /* With defaults of its own: --reuse-values does not add those of a newer chart. */}}
{{- $check := .Values.upgradeCheck | default dict }}
{{- if dig "enabled" true $check }}
{{- /* In this order, so that the brokers' job changes nothing before all else has passed. */}}
{{- range $weight, $role := list "controller" "broker" }}
{{- $nodes := get $.Values $role }}
{{- $labels := printf "%s\napp.kubernetes.io/component: upgrade-check" (include "moldau.labels" $) }}
{{- $script := $.Files.Get "upgrade-check" }}
{{- /* The first pod's variables. The job must start without secrets, which may be created after it in the same sync. */}}
{{- $environment := include "moldau.environment" (dict "root" $ "role" $role) | fromYamlArray }}
{{- range $variable := $environment }}
{{- if eq $variable.name "POD_INDEX" }}{{ $_ := set (unset $variable "valueFrom") "value" "0" }}{{ end }}
{{- range pick ($variable.valueFrom | default dict) "secretKeyRef" "configMapKeyRef" }}{{ $_ := set . "optional" true }}{{ end }}
{{- end }}
---
apiVersion: batch/v1
kind: Job
metadata:
  # A job cannot be changed, and `kubectl apply` would try that if the name stayed.
  name: {{ include "moldau.name" $ | trunc 37 | trimSuffix "-" }}-check-{{ $role }}-{{ list $.Release.Name $.Chart.AppVersion $.Values $script | toJson | sha256sum | trunc 8 }}
  labels: {{- $labels | nindent 4 }}
  annotations:
    helm.sh/hook: pre-upgrade,pre-rollback
    helm.sh/hook-weight: {{ quote $weight }}
    helm.sh/hook-delete-policy: before-hook-creation,hook-succeeded
    helm.sh/hook-output-log-policy: hook-failed
spec:
  backoffLimit: 0
  activeDeadlineSeconds: 600
  ttlSecondsAfterFinished: 86400
  template:
    metadata:
      labels: {{- $labels | nindent 8 }}
      annotations:
        moldau.io/settings: | {{- include "moldau.settings" (dict "root" $ "role" $role) | trim | nindent 10 }}
        moldau.io/script: | {{- $script | trim | nindent 10 }}
        {{- with $check.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        seccompProfile: {type: RuntimeDefault}
      {{- with $.Values.image.pullSecrets }}
      imagePullSecrets: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- range $field := list "nodeSelector" "tolerations" }}
      {{- with get $nodes $field }}
      {{ $field }}: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
      containers:
        # As in the nodes' pods, whose variables may refer to it.
        - name: moldau
          image: {{ printf "%s:%s" $.Values.image.repository $.Values.image.tag | quote }}
          imagePullPolicy: {{ $.Values.image.pullPolicy }}
          command: [bash, /etc/moldau/upgrade-check]
          args:
            - {{ $role }}
            - {{ int $nodes.replicas | quote }}
            - {{ include "moldau.name" $ | quote }}
            - {{ include "moldau.domain" $ | quote }}
            - {{ include "moldau.protocol" $ }}
            - {{ include "moldau.nodeUsers" $ | splitList " " | first }}
          env: {{- toYaml $environment | nindent 12 }}
          terminationMessagePolicy: FallbackToLogsOnError
          resources:
            requests: {cpu: 100m, memory: 384Mi}
            limits:
              memory: 384Mi
              {{- /* A namespace's quota may require one. */}}
              {{- if dig "limits" "cpu" "" ($nodes.resources | default dict) }}
              cpu: "1"
              {{- end }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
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
              - {path: upgrade-check, fieldRef: {fieldPath: "metadata.annotations['moldau.io/script']"}}
        {{- with $.Values.tls.secret }}
        - name: tls
          secret: {secretName: {{ quote . }}, defaultMode: 288, optional: true}
        {{- end }}
{{- end }}
{{- end }}
