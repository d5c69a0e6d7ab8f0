{{- if .Values.reaper.enabled }}
# As deploy/reaper.yaml, which a test holds this to.
{{- if and .Values.reaper.createNamespace (not (contains "kind: Namespace" .Values.rbac.objects)) }}
apiVersion: v1
kind: Namespace
metadata:
  name: {{ .Values.reaper.grantsNamespace }}
  annotations:
    helm.sh/resource-policy: keep # grants that are active outlive the release
---
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name }}-reaper
  namespace: {{ .Release.Namespace }}
  labels: { app.kubernetes.io/name: countersign-reaper }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ .Release.Name }}-reaper
rules:
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings, clusterrolebindings]
    verbs: [list, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ .Release.Name }}-reaper
  namespace: {{ .Values.reaper.grantsNamespace }}
rules:
  - apiGroups: [""]
    resources: [serviceaccounts]
    verbs: [list, delete]
  - apiGroups: [""]
    resources: [secrets] # the one that a grant's token is bound to, by its name
    verbs: [delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ .Release.Name }}-reaper
  namespace: {{ .Values.reaper.grantsNamespace }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ .Release.Name }}-reaper
subjects:
  - kind: ServiceAccount
    name: {{ .Release.Name }}-reaper
    namespace: {{ .Release.Namespace }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ .Release.Name }}-reaper
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ .Release.Name }}-reaper
subjects:
  - kind: ServiceAccount
    name: {{ .Release.Name }}-reaper
    namespace: {{ .Release.Namespace }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-reaper
  namespace: {{ .Release.Namespace }}
  labels: { app.kubernetes.io/name: countersign-reaper }
spec:
  replicas: 2 # either does all of the work; what one has removed the other finds gone
  selector:
    matchLabels: { app.kubernetes.io/name: countersign-reaper }
  template:
    metadata:
      labels:
        app.kubernetes.io/name: countersign-reaper
        {{- with .Values.reaper.podLabels }}{{- toYaml . | nindent 8 }}{{- end }}
      {{- with .Values.reaper.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ .Release.Name }}-reaper
      {{- with .Values.reaper.priorityClassName }}
      priorityClassName: {{ . }}
      {{- end }}
      {{- with .Values.image.pullSecrets }}
      imagePullSecrets: {{- range . }}
        - name: {{ . }}
        {{- end }}
      {{- end }}
      {{- /* It runs on the nodes that the bot may run on, unless it has keys of its own. The bot's pod affinity is about the bot's pods. */}}
      {{- $ofBot := dict "nodeSelector" .Values.nodeSelector "tolerations" .Values.tolerations "affinity" (pick (.Values.affinity | default dict) "nodeAffinity") }}
      {{- range $key, $value := $ofBot }}
      {{- with ternary (get $.Values.reaper $key) $value (hasKey $.Values.reaper $key) }}
      {{ $key }}: {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- end }}
      {{- $labels := dict "app.kubernetes.io/name" "countersign-reaper" }}
      topologySpreadConstraints: {{- include "countersign.spread" (dict "constraints" .Values.reaper.topologySpreadConstraints "labels" $labels) | nindent 8 }}
      securityContext:
        runAsNonRoot: true
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: reaper
          image: {{ include "countersign.image" . }}
          args: [reaper, --namespace, {{ .Values.reaper.grantsNamespace }}, --every, {{ .Values.reaper.every }}, --host, 0.0.0.0, --port, "8081"]
          securityContext: {{- include "countersign.containerSecurity" . | nindent 12 }}
          resources: {{- toYaml .Values.reaper.resources | nindent 12 }}
          livenessProbe:
            httpGet: { path: /healthz, port: 8081 }
            periodSeconds: 10
            failureThreshold: 3
          readinessProbe:
            httpGet: { path: /healthz, port: 8081 }
            periodSeconds: 10
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}-reaper
  namespace: {{ .Release.Namespace }}
spec:
  minAvailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: countersign-reaper }
{{- end }}
