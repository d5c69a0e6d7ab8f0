apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: notes }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
---
apiVersion: apps/v1
kind: Deployment
metadata: { name: notes }
spec:
  selector: { matchLabels: { app: notes } }
  template:
    metadata: { labels: { app: notes } }
    spec:
      volumes: [{ name: data, persistentVolumeClaim: { claimName: notes } }]
      containers:
        - name: web
          image: registry.test/notes:v1
          env: [{ name: OLD, value: "1" }]
          readinessProbe: { tcpSocket: { port: 8080 } }
