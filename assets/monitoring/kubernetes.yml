# The exporter, for one Kafka cluster. Set the image, and put lagtop's configuration into a secret first:
#   kubectl create secret generic lagtop --from-file=config.toml
apiVersion: apps/v1
kind: Deployment
metadata:
  name: lagtop
spec:
  replicas: 1
  selector:
    matchLabels: {app.kubernetes.io/name: lagtop}
  template:
    metadata:
      labels: {app.kubernetes.io/name: lagtop}
    spec:
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        fsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
        - name: lagtop
          image: lagtop:0.4.0
          args: [exporter, --config, /etc/lagtop/config.toml, --listen, "0.0.0.0:9308"]
          ports:
            - {name: metrics, containerPort: 9308}
          # This one also passes while Kafka is down: a restart would forget the open incidents.
          livenessProbe:
            httpGet: {path: /healthz, port: metrics}
            timeoutSeconds: 5
          readinessProbe:
            httpGet: {path: /readyz, port: metrics}
            timeoutSeconds: 5
          resources:
            requests: {cpu: 100m, memory: 128Mi}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: config, mountPath: /etc/lagtop, readOnly: true}
      volumes:
        - name: config
          secret: {secretName: lagtop, defaultMode: 0440}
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
