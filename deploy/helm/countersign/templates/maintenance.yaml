{{- /* The bot's pod without the bot, for kubectl exec: docs/operate/operations.md#the-maintenance-pod. bot.yaml has no replica meanwhile. */}}
{{- if (.Values.maintenance).enabled }}
{{- $side := dict "root" $ "role" "maintenance" }}
{{- $pod := include "countersign.pod" . | fromYaml }}
{{- $_ := set $pod.metadata "labels" (merge (include "countersign.sideLabels" $side | fromYaml) $pod.metadata.labels) }}
{{- $_ := unset $pod.spec "topologySpreadConstraints" }}
{{- $container := first $pod.spec.containers }}
{{- $_ := set $container "args" (list "wait") }}
{{- range list "ports" "startupProbe" "livenessProbe" "readinessProbe" }}{{ $_ := unset $container . }}{{ end }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-maintenance
  namespace: {{ .Release.Namespace }}
  labels: {{- include "countersign.sideLabels" $side | nindent 4 }}
spec:
  replicas: 1
  strategy: { type: Recreate }
  selector:
    matchLabels: {{- include "countersign.sideSelector" $side | nindent 6 }}
  template: {{- toYaml $pod | nindent 4 }}
{{- if .Values.networkPolicy.enabled }}
---
{{ include "countersign.sidePolicy" (set $side "egress" (include "countersign.botEgress" . | fromJsonArray)) }}
{{- end }}
{{- end }}
