{{- if (.Values.ingress).enabled }}
{{- $needed := include "countersign.publicPaths" . | fromJsonArray }}
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: {{ .Release.Name }}
  namespace: {{ .Release.Namespace }}
  labels: {{- include "countersign.labels" . | nindent 4 }}
  {{- with .Values.ingress.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  {{- with .Values.ingress.className }}
  ingressClassName: {{ quote . }}
  {{- end }}
  {{- with .Values.ingress.tls }}
  tls: {{- toYaml . | nindent 4 }}
  {{- end }}
  rules:
    {{- range .Values.ingress.hosts | default nil | required "ingress.hosts: add the bot's host name, such as [{ host: countersign.example.com }]." }}
    {{- $rule := ternary (dict "host" .) . (kindIs "string" .) }}
    - host: {{ quote $rule.host }}
      http:
        paths:
          {{- range $rule.paths | default $needed | default nil | required "ingress: nothing in this configuration is reached from outside the cluster. Set ingress.enabled to false, or list paths under the host." }}
          - path: {{ quote .path }}
            pathType: {{ .pathType | default "Prefix" }}
            backend:
              service: { name: {{ $.Release.Name }}, port: { name: http } }
          {{- end }}
    {{- end }}
{{- end }}
