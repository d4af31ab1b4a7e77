# The exporter, for one Kafka cluster. Set the image, and put lagtop's configuration and the files that it names into a secret first:
#   kubectl create secret generic lagtop --from-file=config.toml --from-file=client.properties
#
# A StatefulSet starts no new pod before the old one is gone. Two pods behind the Service would answer scrapes in turn, and
# their counters would seem to jump. The pod also keeps its name, its state file and its recording.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: lagtop
spec:
  replicas: 1
  serviceName: lagtop
  # Otherwise a pod that is not ready, because Kafka is down or its configuration is wrong, would block its own update.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app.kubernetes.io/name: lagtop}
  template:
    metadata:
      labels: {app.kubernetes.io/name: lagtop}
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        # Remove this on OpenShift, which sets its own.
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: lagtop
          image: lagtop:0.12.0
          args:
            - exporter
            - --config=/etc/lagtop/config.toml
            - --listen=0.0.0.0:9308
            - --state=/var/lib/lagtop/state.json
            - --record=/var/lib/lagtop/night.lagtop
            - --max-size=500MB
          ports:
            - {name: metrics, containerPort: 9308}
          # This one also passes while Kafka is down, which no restart would cure.
          livenessProbe:
            httpGet: {path: /healthz, port: metrics}
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            timeoutSeconds: 5
          resources:
            # For about 1,000 groups. A dashboard or a replay in this pod counts towards the limit.
            requests: {cpu: 100m, memory: 256Mi}
            limits: {memory: 1Gi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: config, mountPath: /etc/lagtop, readOnly: true}
            - {name: state, mountPath: /var/lib/lagtop}
      volumes:
        - name: config
          secret: {secretName: lagtop, defaultMode: 0440}
  volumeClaimTemplates:
    - metadata:
        name: state
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 1Gi}
---
apiVersion: v1
kind: Service
metadata:
  name: lagtop
  labels: {app.kubernetes.io/name: lagtop}
spec:
  selector: {app.kubernetes.io/name: lagtop}
  # The metrics that say that Kafka cannot be read must still be scraped.
  publishNotReadyAddresses: true
  ports:
    - {name: metrics, port: 9308, targetPort: metrics}
