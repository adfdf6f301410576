{{/* The variables of a role's container: what differs between pods, and secrets. Takes root and role. */}}
{{- define "moldau.environment" -}}
{{- $values := .root.Values -}}
{{- $broker := eq .role "broker" -}}
{{- $host := printf "$(POD_NAME).%s-%s.%s" (include "moldau.name" .root) .role (include "moldau.domain" .root) -}}
- name: POD_NAME
  valueFrom: {fieldRef: {fieldPath: metadata.name}}
- name: POD_INDEX
  valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}
{{- /* When this name is gone, the release is being deleted, and the preStop hook stops waiting. */}}
- name: PEER_SERVICE
  value: {{ include "moldau.name" .root }}-{{ .role }}.{{ include "moldau.domain" .root }}
- name: MOLDAU_NODE_ID
  value: {{ ternary "20" "10" $broker }}$(POD_INDEX)
- name: MOLDAU_ADVERTISED_LISTENERS
  value: {{ ternary (printf "CLIENTS://%s:9092,INTERNAL://%s:9094" $host $host) (printf "CONTROLLER://%s:9093" $host) $broker | quote }}
{{- /* A variable, because the probe reads it too. */}}
- name: MOLDAU_ADMIN_LISTENER
  value: "http://:9644"
{{- with $values.admin.tokenSecret }}
- name: MOLDAU_ADMIN_TOKEN
  valueFrom: {secretKeyRef: {name: {{ quote . }}, key: token}}
{{- end }}
{{- if and $values.tls.secret (not $values.tls.combinedKey) }}
- name: MOLDAU_SSL_KEYSTORE_KEY
  valueFrom: {secretKeyRef: {name: {{ quote $values.tls.secret }}, key: tls.key}}
- name: MOLDAU_SSL_KEYSTORE_CERTIFICATE_CHAIN
  valueFrom: {secretKeyRef: {name: {{ quote $values.tls.secret }}, key: tls.crt}}
{{- end }}
{{- with $values.sasl.secret }}
{{- $users := include "moldau.nodeUsers" $.root | splitList " " }}
{{- $accepted := "" }}
{{- range $index, $user := $users }}
{{- $variable := ternary "NODE_PASSWORD" (printf "NODE_PASSWORD_%d" $index) (eq $index 0) }}
{{- $accepted = printf "%s user_%s=\"$(%s)\"" $accepted $user $variable }}
- name: {{ $variable }}
  valueFrom: {secretKeyRef: {name: {{ quote $values.sasl.secret }}, key: {{ $user }}-password}}
{{- end }}
{{- range ternary (list "CONTROLLER" "INTERNAL") (list "CONTROLLER") $broker }}
- name: MOLDAU_LISTENER_NAME_{{ . }}_PLAIN_SASL_JAAS_CONFIG
  value: org.apache.kafka.common.security.plain.PlainLoginModule required username="{{ first $users }}" password="$(NODE_PASSWORD)"{{ $accepted }};
{{- end }}
{{- if not $broker }}
- name: ADMIN_PASSWORD
  valueFrom: {secretKeyRef: {name: {{ quote . }}, key: admin-password}}
- name: MOLDAU_INITIAL_SCRAM_USERS
  value: SCRAM-SHA-512=[name=admin,password=$(ADMIN_PASSWORD)]
{{- end }}
{{- end }}
{{- if and $broker (or $values.tieredStorage.url $values.backup.url) }}
{{ include "moldau.stores" .root }}
{{- end }}
{{- with (get $values .role).env }}
{{ toYaml . }}
{{- end }}
{{- end -}}
