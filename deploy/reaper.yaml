# The reaper: ends expired grants in this cluster, whether the bot runs or not. One set in each cluster.
# `countersign rbac --reaper IMAGE` prints it with your names, and with only the rights that your roles need.
# Its account may see and remove bindings and, in the one namespace of grants by token (access.namespace of the configuration), service
# accounts; Secrets it may remove there, and never read. It cannot give anything to anybody.
apiVersion: v1
kind: Namespace
metadata:
  name: countersign
---
apiVersion: v1
kind: Namespace
metadata:
  name: countersign-grants
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: countersign-reaper
  namespace: countersign
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: countersign-reaper
rules:
  - apiGroups: [rbac.authorization.k8s.io]
    resources: [rolebindings, clusterrolebindings]
    verbs: [list, delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: countersign-reaper
  namespace: countersign-grants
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
  name: countersign-reaper
  namespace: countersign-grants
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: countersign-reaper
subjects:
  - kind: ServiceAccount
    name: countersign-reaper
    namespace: countersign
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  name: countersign-reaper
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: countersign-reaper
subjects:
  - kind: ServiceAccount
    name: countersign-reaper
    namespace: countersign
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: countersign-reaper
  namespace: countersign
  labels: { app.kubernetes.io/name: countersign-reaper }
spec:
  replicas: 2 # either does all of the work; what one has removed the other finds gone
  selector:
    matchLabels: { app.kubernetes.io/name: countersign-reaper }
  template:
    metadata:
      labels: { app.kubernetes.io/name: countersign-reaper }
    spec:
      serviceAccountName: countersign-reaper
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: { app.kubernetes.io/name: countersign-reaper }
      securityContext:
        runAsNonRoot: true
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: reaper
          image: registry.example/countersign:TAG # the bot's image
          args: [reaper, --namespace, countersign-grants, --every, 10s, --host, "::", --port, "8081"]
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          resources:
            requests: { cpu: 10m, memory: 96Mi }
            limits: { memory: 192Mi }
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
  name: countersign-reaper
  namespace: countersign
spec:
  minAvailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: countersign-reaper }
