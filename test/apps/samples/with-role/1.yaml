apiVersion: v1
kind: Namespace
metadata: { name: queue }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: { name: leader, namespace: queue }
rules: [{ apiGroups: [coordination.k8s.io], resources: [leases], verbs: [update] }]
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: worker, namespace: queue }
spec:
  selector: { matchLabels: { app: worker } }
  template:
    metadata: { labels: { app: worker } }
    spec:
      containers:
        - { name: worker, image: "registry.test/worker:v1", readinessProbe: { tcpSocket: { port: 8080 } } }
