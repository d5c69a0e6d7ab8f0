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
          image: registry.test/notes:v2
          envFrom: [{ configMapRef: { name: notes } }]
          readinessProbe: { tcpSocket: { port: 8080 } }
---
apiVersion: v1
kind: ConfigMap
metadata: { name: notes }
data: { NEW: "1" }
---
apiVersion: v1
kind: Secret
metadata: { name: notes }
stringData: { key: example }
