{{- $reaper := include "countersign.reaper" . | fromJson }}
{{- if $reaper.resources }}
{{- $config := fromYaml .Values.config }}
{{- $suffix := include "countersign.suffix" (list $config "-") }}
{{- $name := print .Release.Name "-reaper" $suffix }}
{{- $hasTokens := has "serviceaccounts" $reaper.resources }}
{{- $createsNamespace := and $hasTokens .Values.reaper.createNamespace }}
{{- range include "countersign.rbacObjects" . | fromJsonArray }}
{{- if and (eq (toString .kind) "Namespace") (eq (toString (.metadata).name) $reaper.namespace) }}{{ $createsNamespace = false }}{{ end }}
{{- end }}
# As deploy/reaper.yaml, which a test holds this to.
{{- if $createsNamespace }}
apiVersion: v1
kind: Namespace
metadata:
  name: {{ quote $reaper.namespace }}
  annotations:
    helm.sh/resource-policy: keep # grants that are active outlive the release
---
{{- end }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: { app.kubernetes.io/name: countersign-reaper{{ $suffix }} }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: {{ $name }}
rules:
  - apiGroups: [rbac.authorization.k8s.io]
    resources: {{ without $reaper.resources "serviceaccounts" | toJson }}
    verbs: [list, delete]
---
{{- if $hasTokens }}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  namespace: {{ quote $reaper.namespace }}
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
  name: {{ $name }}
  namespace: {{ quote $reaper.namespace }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace }}
---
{{- end }}
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: {{ $name }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ $name }}
subjects:
  - kind: ServiceAccount
    name: {{ $name }}
    namespace: {{ .Release.Namespace }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
  labels: { app.kubernetes.io/name: countersign-reaper{{ $suffix }} }
spec:
  replicas: 2 # either does all of the work; what one has removed the other finds gone
  selector:
    matchLabels: { app.kubernetes.io/name: countersign-reaper{{ $suffix }} }
  template:
    metadata:
      labels:
        app.kubernetes.io/name: countersign-reaper{{ $suffix }}
        {{- with .Values.reaper.podLabels }}{{- toYaml . | nindent 8 }}{{- end }}
      {{- with .Values.reaper.podAnnotations }}
      annotations: {{- toYaml . | nindent 8 }}
      {{- end }}
    spec:
      serviceAccountName: {{ $name }}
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
      {{- $labels := dict "app.kubernetes.io/name" (print "countersign-reaper" $suffix) }}
      topologySpreadConstraints: {{- include "countersign.spread" (dict "constraints" .Values.reaper.topologySpreadConstraints "labels" $labels) | nindent 8 }}
      securityContext:
        runAsNonRoot: true
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: reaper
          image: {{ include "countersign.image" . }}
          args:
            - reaper
            - --namespace
            - {{ quote $reaper.namespace }}
            {{- with $config.installation }}
            - --installation
            - {{ quote . }}
            {{- end }}
            {{- if lt (len $reaper.resources) 3 }}
            - --resources
            - {{ join "," $reaper.resources }}
            {{- end }}
            {{- list "--every" .Values.reaper.every "--host" "::" "--port" "8081" | toYaml | nindent 12 }}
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
  name: {{ $name }}
  namespace: {{ .Release.Namespace }}
spec:
  minAvailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: countersign-reaper{{ $suffix }} }
{{- end }}
