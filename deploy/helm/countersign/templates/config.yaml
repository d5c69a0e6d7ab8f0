apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}-config
  namespace: {{ .Release.Namespace }}
  labels: {{- include "countersign.labels" . | nindent 4 }}
  {{- if include "countersign.rbacObjects" . | fromJsonArray }}
  annotations:
    countersign.dev/has-rbac: "true"
  {{- end }}
data:
  countersign.yaml: |
    {{- include "countersign.config" . | nindent 4 }}
