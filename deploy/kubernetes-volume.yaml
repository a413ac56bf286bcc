# An application's unchanged image on a volume, and its standby, for the cluster of kubernetes.yaml.
# docs/operating/volume-containers.md shows how to make the image `quorate-archive`, the Secret and the ConfigMap.
apiVersion: v1
kind: Service
metadata:
  name: uploads
spec:
  selector: {app: uploads}
  ports:
    - {name: http, port: 80, targetPort: http}
---
apiVersion: apps/v1
# A StatefulSet would never replace the pod of a machine that has died.
kind: Deployment
metadata:
  name: uploads
spec:
  replicas: 2
  # A standby is never ready, so an update replaces only that, and waits until you delete the owner's pod.
  strategy:
    type: RollingUpdate
    rollingUpdate: {maxSurge: 0, maxUnavailable: 1}
  selector:
    matchLabels: {app: uploads}
  template:
    metadata:
      labels: {app: uploads}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      terminationGracePeriodSeconds: 60
      tolerations:
        - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10}
        - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoExecute, tolerationSeconds: 10}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: uploads}
      initContainers:
        - name: archive
          image: quorate-archive
          command: [cp, -R, /archive/bin, /archive/lib, /quorate]
          volumeMounts:
            - {name: quorate, mountPath: /quorate}
          securityContext: {runAsUser: 0, allowPrivilegeEscalation: false}
      containers:
        - name: app
          image: python:3.13-slim
          command: [/quorate/bin/quorate, run, uploads, /srv/uploads, --cache, /cache/uploads, --]
          # The image's own entrypoint, if it has one, and its command.
          args: [python3, /app/uploads.py, /srv/uploads, "0.0.0.0:8080"]
          env:
            - name: QUORATE_URL
              value: https://quorate-0.quorate-nodes:8080,https://quorate-1.quorate-nodes:8080,https://quorate-2.quorate-nodes:8080
            - {name: QUORATE_CA, value: /secret/ca.crt}
            - name: QUORATE_TOKEN
              valueFrom: {secretKeyRef: {name: uploads-login, key: token}}
          ports:
            - {name: http, containerPort: 8080}
          # Only the owner responds. A liveness or startup probe would kill the standby.
          readinessProbe:
            httpGet: {path: /, port: http}
            periodSeconds: 1
            timeoutSeconds: 3
            failureThreshold: 2
          volumeMounts:
            - {name: quorate, mountPath: /quorate, readOnly: true}
            - {name: cache, mountPath: /cache}
            - {name: secret, mountPath: /secret, readOnly: true}
            - {name: app, mountPath: /app, readOnly: true}
          resources:
            requests: {cpu: 100m, memory: 384Mi}
          # Without a device plugin, only a privileged container can open /dev/fuse.
          securityContext: {privileged: true, runAsUser: 0}
      volumes:
        - {name: quorate, emptyDir: {}}
        - {name: cache, emptyDir: {}}
        - {name: secret, secret: {secretName: uploads-login, items: [{key: ca.crt, path: ca.crt}]}}
        - {name: app, configMap: {name: uploads}}
