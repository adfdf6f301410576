{{/* The variables that name the object stores, for brokers and for the job that prunes backups. */}}
{{- define "moldau.stores" -}}
{{- $s3 := .Values.s3 -}}
{{- if not (or $s3.secret $s3.serviceAccount) -}}
{{- fail "tieredStorage.url and backup.url need s3.secret or s3.serviceAccount." -}}
{{- end -}}
- name: MOLDAU_STORE_REGION
  value: {{ quote $s3.region }}
{{- with $s3.endpoint }}
- name: MOLDAU_STORE_ENDPOINT
  value: {{ quote . }}
{{- end }}
{{- with $s3.secret }}
- name: MOLDAU_STORE_ACCESS_KEY_ID
  valueFrom: {secretKeyRef: {name: {{ quote . }}, key: access-key-id}}
- name: MOLDAU_STORE_SECRET_ACCESS_KEY
  valueFrom: {secretKeyRef: {name: {{ quote . }}, key: secret-access-key}}
{{- else }}
- name: MOLDAU_STORE_CREDENTIALS
  value: default
{{- end }}
{{- with .Values.backup.url }}
- name: MOLDAU_BACKUP_URL
  value: {{ quote . }}
- name: MOLDAU_BACKUP_INTERVAL_MS
  value: {{ int64 $.Values.backup.intervalMs | quote }}
{{- end }}
{{- with .Values.backup.env }}
{{ toYaml . }}
{{- end }}
{{- end -}}
