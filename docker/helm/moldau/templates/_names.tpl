{{/* Short enough for NAME-controller to be the name of a StatefulSet. */}}
{{- define "moldau.name" -}}
{{- ternary .Release.Name (printf "%s-moldau" .Release.Name) (contains "moldau" .Release.Name) | trunc 41 | trimSuffix "-" -}}
{{- end -}}

{{- define "moldau.domain" -}}
{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end -}}

{{- define "moldau.selector" -}}
app.kubernetes.io/name: moldau
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{- define "moldau.labels" -}}
{{ include "moldau.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end -}}

{{- define "moldau.protocol" -}}
{{ if .Values.sasl.secret }}SASL_{{ end }}{{ if .Values.tls.secret }}SSL{{ else }}PLAINTEXT{{ end }}
{{- end -}}

{{/* With a default of its own: --reuse-values does not add the defaults of a newer chart. */}}
{{- define "moldau.nodeUsers" -}}
{{ .Values.sasl.nodeUsers | default (list "node") | join " " }}
{{- end -}}
