apiVersion: v1
kind: Service
metadata:
  name: {{ include "moldau.name" . }}
  labels: {{- include "moldau.labels" . | nindent 4 }}
spec:
  selector: {{- include "moldau.selector" . | nindent 4 }}
    app.kubernetes.io/component: broker
  ports:
    - {name: clients, port: 9092}
