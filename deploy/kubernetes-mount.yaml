# An unchanged application in two pods, each with a mount as its sidecar, for the cluster of kubernetes.yaml. It requires
# Kubernetes 1.29. docs/operating/mount-deploy.md shows how to make the Secret `app-mount` and the ConfigMap `app`.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: app
  labels: {app: app}
spec:
  replicas: 2
  selector:
    matchLabels: {app: app}
  template:
    metadata:
      labels: {app: app}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      initContainers:
        - name: mount
          image: quorate
          # This makes it a sidecar, which starts before the application and stops after it.
          restartPolicy: Always
          args: [mount, /mnt/quorate, --database, app.db, --cache, /data/cache, --allow-user, "1000"]
          env:
            - name: QUORATE_URL
              value: https://quorate-0.quorate-nodes:8080,https://quorate-1.quorate-nodes:8080,https://quorate-2.quorate-nodes:8080
            - {name: QUORATE_CA, value: /secret/ca.crt}
            - name: QUORATE_TOKEN
              valueFrom: {secretKeyRef: {name: app-mount, key: token}}
          volumeMounts:
            # The mount is below the volume, so that it reaches the application again after a restart.
            - {name: mounts, mountPath: /mnt, mountPropagation: Bidirectional}
            - {name: cache, mountPath: /data}
            - {name: secret, mountPath: /secret, readOnly: true}
          # The application waits for this. `stat -f` fails on what a killed mount has left behind.
          startupProbe:
            exec:
              command: [sh, -c, "stat -f /mnt/quorate && mountpoint /mnt/quorate"]
            periodSeconds: 1
            failureThreshold: 300
          resources:
            requests: {cpu: 100m, memory: 256Mi}
          # Kubernetes allows Bidirectional only in a privileged container.
          securityContext: {privileged: true, runAsUser: 0}
      containers:
        - name: app
          image: python:3.13-slim
          command: [python3, /app/counter.py, /mnt/quorate/app.db]
          volumeMounts:
            - {name: mounts, mountPath: /mnt, mountPropagation: HostToContainer}
            - {name: app, mountPath: /app, readOnly: true}
          securityContext:
            # The mount's --allow-user names this user.
            runAsUser: 1000
            runAsGroup: 1000
            runAsNonRoot: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
            seccompProfile: {type: RuntimeDefault}
      volumes:
        - {name: mounts, emptyDir: {}}
        - {name: cache, emptyDir: {}}
        - {name: secret, secret: {secretName: app-mount}}
        - {name: app, configMap: {name: app}}
