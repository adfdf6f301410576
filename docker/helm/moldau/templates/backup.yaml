{{- if and .Values.backup.url .Values.backup.keepDays }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "moldau.name" . }}-prune
  labels: {{- include "moldau.labels" . | nindent 4 }}
spec:
  schedule: {{ quote .Values.backup.pruneSchedule }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          enableServiceLinks: false
          {{- with .Values.s3.serviceAccount }}
          serviceAccountName: {{ quote . }}
          {{- end }}
          {{- with .Values.image.pullSecrets }}
          imagePullSecrets: {{- toYaml . | nindent 12 }}
          {{- end }}
          securityContext:
            runAsNonRoot: true
            runAsUser: 1000
            runAsGroup: 1000
            seccompProfile: {type: RuntimeDefault}
          containers:
            - name: prune
              image: {{ printf "%s:%s" .Values.image.repository .Values.image.tag | quote }}
              imagePullPolicy: {{ .Values.image.pullPolicy }}
              # --node limits the job to this release's own backups, also in a store that it shares with a drill.
              args:
                - backup
                - prune
                - --keep-days
                - {{ int .Values.backup.keepDays | quote }}
                - --node
                - {{ printf "http://%s-broker.%s:9644" (include "moldau.name" .) (include "moldau.domain" .) | quote }}
              env: {{- include "moldau.stores" . | nindent 16 }}
              resources:
                requests: {cpu: 100m, memory: 384Mi}
                limits: {memory: 384Mi}
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities: {drop: [ALL]}
{{- end }}
