{{- /* What the pods of the audit export and of maintenance share. Both are made from the bot's pod, so they follow its values. */}}

{{- /* Takes `root` and `role`. Another name than the bot's, so that its Services and its budget select neither. */}}
{{- define "countersign.sideSelector" -}}
app.kubernetes.io/name: countersign-{{ .role }}
app.kubernetes.io/instance: {{ .root.Release.Name }}
{{- end }}

{{- define "countersign.sideLabels" -}}
{{- toYaml (merge (include "countersign.sideSelector" . | fromYaml) (include "countersign.labels" .root | fromYaml)) }}
{{- end }}

{{- /* Takes `root`, `role` and the rules of `egress`. Nobody connects to these pods: kubectl exec goes through the kubelet. */}}
{{- define "countersign.sidePolicy" -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .root.Release.Name }}-{{ .role }}
  namespace: {{ .root.Release.Namespace }}
  labels: {{- include "countersign.sideLabels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "countersign.sideSelector" . | nindent 6 }}
  policyTypes: [Ingress, Egress]
  {{- with .egress }}
  egress: {{- toYaml . | nindent 4 }}
  {{- end }}
{{- end }}

{{- /* JSON: the egress rules of the bot's NetworkPolicy. */}}
{{- define "countersign.botEgress" -}}
{{- toJson (include (print .Template.BasePath "/network-policy.yaml") . | fromYaml).spec.egress }}
{{- end }}
