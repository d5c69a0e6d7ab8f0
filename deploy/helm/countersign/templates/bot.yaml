apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "countersign.labels" . | nindent 4 }}
spec:
  replicas: {{ if (.Values.maintenance).enabled }}0{{ else }}{{ .Values.replicas }}{{ end }}
  {{- $variables := include "countersign.variables" . | fromJson }}
  {{- $mayUseSockets := or (hasKey $variables "SLACK_APP_TOKEN") .Values.envFrom }}
  {{- if and .Values.database.secret $mayUseSockets (ge (int .Values.replicas) 5) }}
  # All five seats in Socket Mode are taken: one is left before another can have it.
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxSurge: 0, maxUnavailable: 1 }
  {{- else if .Values.database.secret }}
  strategy:
    type: RollingUpdate
    rollingUpdate: { maxSurge: 1, maxUnavailable: 0 }
  {{- else }}
  # The store's lock belongs to one process: the old one ends before the new one begins.
  strategy: { type: Recreate }
  {{- end }}
  selector:
    matchLabels: {{- include "countersign.selector" . | nindent 6 }}
  template: {{- include "countersign.pod" . | nindent 4 }}
