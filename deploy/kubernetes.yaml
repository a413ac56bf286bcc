# Three nodes, each on a machine of its own. docs/operating/kubernetes.md shows how to make the Secret `quorate`,
# with the certificates and the admin's token, and the Secret `quorate-backup`, with the bucket and its credentials.
apiVersion: v1
kind: Service
metadata:
  name: quorate
  labels: {app: quorate}
spec:
  selector: {app: quorate}
  ports:
    - {name: https, port: 8080}
---
# Gives each node a name that it keeps, also before it is ready.
apiVersion: v1
kind: Service
metadata:
  name: quorate-nodes
  labels: {app: quorate}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: quorate}
  ports:
    - {name: peers, port: 7100}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: quorate
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app: quorate}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: quorate
  labels: {app: quorate}
spec:
  serviceName: quorate-nodes
  replicas: 3
  # No node is ready without the others.
  podManagementPolicy: Parallel
  # In a rolling update, leadership settles before the next pod stops.
  minReadySeconds: 10
  selector:
    matchLabels: {app: quorate}
  template:
    metadata:
      labels: {app: quorate}
    spec:
      # The shutdown delay, twice shutdown-timeout-ms, and some seconds.
      terminationGracePeriodSeconds: 45
      automountServiceAccountToken: false
      enableServiceLinks: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: {app: quorate}
      containers:
        - name: quorate
          image: quorate
          ports:
            - {name: https, containerPort: 8080}
            - {name: peers, containerPort: 7100}
          # QUORATE_BACKUP_TO and AWS_*. All pods need them, because the leader writes the backup.
          # Without this Secret, the cluster has no backup.
          envFrom:
            - secretRef: {name: quorate-backup, optional: true}
          env:
            - name: QUORATE_NODE_ID
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: QUORATE_CLUSTER
              value: quorate-0=quorate-0.quorate-nodes:7100,quorate-1=quorate-1.quorate-nodes:7100,quorate-2=quorate-2.quorate-nodes:7100
            - {name: QUORATE_PEER_LISTEN, value: "0.0.0.0:7100"}
            - {name: QUORATE_PEER_ADVERTISE, value: "$(QUORATE_NODE_ID).quorate-nodes:7100"}
            - {name: QUORATE_PEER_CERT, value: /secret/node.crt}
            - {name: QUORATE_PEER_KEY, value: /secret/node.key}
            - {name: QUORATE_PEER_CA, value: /secret/ca.crt}
            - {name: QUORATE_TLS_CERT, value: /secret/node.crt}
            - {name: QUORATE_TLS_KEY, value: /secret/node.key}
            - {name: QUORATE_ADMIN_TOKEN_FILE, value: /secret/admin-token}
            # In place of a preStop hook: after SIGTERM, the node keeps serving while the Service drops it, and
            # meanwhile tells its clients to close their connections.
            - {name: QUORATE_SHUTDOWN_DELAY_MS, value: "5000"}
          volumeMounts:
            - {name: data, mountPath: /data}
            # Single files of the Secret, so that the pod sees no other node's key.
            - {name: secret, subPathExpr: $(QUORATE_NODE_ID).crt, mountPath: /secret/node.crt, readOnly: true}
            - {name: secret, subPathExpr: $(QUORATE_NODE_ID).key, mountPath: /secret/node.key, readOnly: true}
            - {name: secret, subPath: ca.crt, mountPath: /secret/ca.crt, readOnly: true}
            - {name: secret, subPath: admin-token, mountPath: /secret/admin-token, readOnly: true}
          # A node that has much to recover responds only afterwards.
          startupProbe:
            httpGet: {path: /healthz, port: https, scheme: HTTPS}
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: {path: /healthz, port: https, scheme: HTTPS}
            timeoutSeconds: 5
            failureThreshold: 6
          readinessProbe:
            httpGet: {path: /readyz, port: https, scheme: HTTPS}
            periodSeconds: 2
            timeoutSeconds: 2
          resources:
            requests: {cpu: 500m, memory: 1Gi}
            limits: {memory: 4Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
      volumes:
        - name: secret
          secret: {secretName: quorate, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 10Gi}
