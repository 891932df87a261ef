# Values of the chart. A file written for the official NATS chart (1.x or later) works here too.
#
# `merge` and `patch` modify a rendered object, as `helm template` prints it. `merge` merges maps, replaces other values and removes keys
# that it sets to null. `patch` is a JSON Patch.
#
# Any value can be a template: {$tplYaml: "{{ include \"nats.fullname\" . }}-x"} is replaced by its rendered result, and the entries of a
# $tplYamlSpread are added to the enclosing list or map.

global:
  image:
    # Defaults for all images of the chart.
    registry:
    pullPolicy:
    # Names of existing image pull secrets.
    pullSecretNames: []
  # Labels for every object.
  labels: {}

# Overrides for the chart name, the name of all objects, and the release namespace.
nameOverride:
fullnameOverride:
namespaceOverride:

# CA certificate or bundle for the `tls` blocks of all listeners, and for nats-box. Clients need their own certificate only if a
# listener's `tls.merge.verify` is true.
tlsCA:
  enabled: false
  # Set one of these to an existing object.
  configMapName:
  secretName:
  dir: /etc/nats-ca-cert
  key: ca.crt

################################################################################
# nats.conf
################################################################################
config:
  # Merged into the whole file. Text between << and >> is written unquoted, for variables and numbers with units. A key that ends in $include is an
  # include, relative to /etc/nats-config. Keys are sorted, so a prefix before the $ sets its position.
  #
  #   merge:
  #     $include: users.conf
  #     max_payload: << 2MB >>
  #     authorization:
  #       token: << $TOKEN >>
  merge: {}
  patch: []

  # Prefix of the server name, which is followed by the pod name.
  serverNamePrefix: ""

  nats:
    port: 4222
    # Each `tls` block takes a secret of the type kubernetes.io/tls.
    tls:
      enabled: false
      secretName:
      dir: /etc/nats-certs/nats
      cert: tls.crt
      key: tls.key
      merge: {}
      patch: []

  jetstream:
    enabled: false
    fileStore:
      enabled: true
      dir: /data
      # Maximum total size of file streams. Defaults to 90% of the volume.
      maxSize:
      # Without a volume claim, streams are lost with the pod.
      pvc:
        enabled: true
        size: 10Gi
        storageClassName:
        merge: {}
        patch: []
        name:
    memoryStore:
      enabled: false
      # Maximum total size of memory streams. Defaults to a quarter of the container's memory minus 16 MiB.
      maxSize:
    merge: {}
    patch: []

  cluster:
    enabled: false
    port: 6222
    # 3 or 5. With JetStream, a stream is available while a quorum of its replicas runs.
    replicas: 3
    # Do not advertise the pod addresses to clients.
    noAdvertise: true
    routeURLs:
      # Set both or neither.
      user:
      password:
      # Use fully qualified names in route URLs, for certificates that require them.
      useFQDN: false
      k8sClusterDomain: cluster.local
    tls:
      enabled: false
      secretName:
      dir: /etc/nats-certs/cluster
      cert: tls.crt
      key: tls.key
      merge: {}
      patch: []
    merge: {}
    patch: []

  gateway:
    enabled: false
    port: 7222
    tls:
      enabled: false
      secretName:
      dir: /etc/nats-certs/gateway
      cert: tls.crt
      key: tls.key
      merge: {}
      patch: []
    # List the remote clusters here: {gateways: [{name: east, url: nats://east.example.com:7222}]}
    merge: {}
    patch: []

  leafnodes:
    enabled: false
    port: 7422
    tls:
      enabled: false
      secretName:
      dir: /etc/nats-certs/leafnodes
      cert: tls.crt
      key: tls.key
      merge: {}
      patch: []
    merge: {}
    patch: []

  websocket:
    enabled: false
    port: 8080
    tls:
      enabled: false
      secretName:
      dir: /etc/nats-certs/websocket
      cert: tls.crt
      key: tls.key
      merge: {}
      patch: []
    # Requires a host, and the port `websocket` in `service`.
    ingress:
      enabled: false
      hosts: []
      path: /
      pathType: Exact
      className:
      # An existing secret with a certificate for all hosts.
      tlsSecretName:
      merge: {}
      patch: []
      name:
    merge: {}
    patch: []

  # MQTT 3.1.1 and 5. Needs JetStream, on these servers or on those that they connect to.
  mqtt:
    enabled: false
    port: 1883
    tls:
      enabled: false
      secretName:
      dir: /etc/nats-certs/mqtt
      cert: tls.crt
      key: tls.key
      merge: {}
      patch: []
    merge: {}
    patch: []

  # The web console. People sign in as NATS users. merge takes allowed_origins, oidc and no_tls.
  console:
    enabled: false
    port: 8280
    # Without its own TLS, the console has that of config.nats or config.websocket.
    tls:
      enabled: false
      secretName:
      dir: /etc/nats-certs/console
      cert: tls.crt
      key: tls.key
      merge: {}
      patch: []
    merge: {}
    patch: []

  # Probes, metrics and monitoring endpoints. The port has no authentication: see networkPolicy.
  monitor:
    enabled: true
    port: 8222
    # HTTPS with the certificate of config.nats.tls, which must be enabled.
    tls:
      enabled: false

  profiling:
    enabled: false
    port: 65432

  # Account resolver for operator mode. Put options such as {type: full, interval: 2m} into `merge`.
  resolver:
    enabled: false
    dir: /data/resolver
    pvc:
      enabled: true
      size: 1Gi
      storageClassName:
      merge: {}
      patch: []
      name:
    merge: {}
    patch: []

################################################################################
# Server pods
################################################################################
container:
  image:
    repository: nats-broker
    # Defaults to the server version of this chart.
    tag:
    # Overrides the tag: sha256:…
    digest:
    registry:
    pullPolicy:
    # Overrides all of the above.
    fullImageName:

  # Set limits.memory, to at least 256Mi. Without a limit, the server sizes its heap and buffers by the node's memory.
  resources: {}

  # Additional fields of the container ports: {nats: {hostPort: 4222}}
  ports:
    nats: {}
    leafnodes: {}
    websocket: {}
    mqtt: {}
    console: {}
    cluster: {}
    gateway: {}
    monitor: {}
    profiling: {}

  # Environment variables. A value is a string, or a map such as {valueFrom: {secretKeyRef: {name: nats-auth, key: token}}}
  env: {}

  merge: {}
  patch: []

podTemplate:
  # Constraints by topology key; the chart adds the pod selector. Set one to null to remove it.
  topologySpreadConstraints:
    topology.kubernetes.io/zone:
      maxSkew: 1
      whenUnsatisfiable: ScheduleAnyway
    kubernetes.io/hostname:
      maxSkew: 1
      whenUnsatisfiable: ScheduleAnyway

  # Restart the pods when the configuration changes. Needed for options that the reloader cannot apply.
  configChecksumAnnotation: false

  merge: {}
  patch: []

# Watches nats.conf, its includes and the certificates, and reloads the server when they change.
reloader:
  enabled: true
  image:
    repository: natsio/nats-server-config-reloader
    tag: 0.23.0
    digest:
    registry:
    pullPolicy:
    fullImageName:
  env: {}
  # Volume mounts of the server container that the reloader also gets.
  natsVolumeMountPrefixes:
    - /etc/
  merge: {}
  patch: []

statefulSet:
  merge: {}
  patch: []
  name:

# Allows one unavailable pod at a time, so that a cluster keeps its quorum.
podDisruptionBudget:
  enabled: true
  merge: {}
  patch: []
  name:

serviceAccount:
  enabled: false
  merge: {}
  patch: []
  name:

configMap:
  merge: {}
  patch: []
  name:

# A pod that tests the new configuration before an upgrade changes anything. If the test fails, so does the upgrade.
configCheck:
  enabled: true
  merge: {}
  patch: []

# The name of a backup. Each claim is then created from the VolumeSnapshot <restoreFrom>-<claim>, such as backup-0412-nats-js-nats-0.
# That happens once, so the value can stay.
restoreFrom:

################################################################################
# Network
################################################################################

# Service for clients. A port is exposed if it is enabled here and in `config`. Additional fields go to the service port.
service:
  enabled: true
  ports:
    nats:
      enabled: true
    leafnodes:
      enabled: true
    websocket:
      enabled: true
    mqtt:
      enabled: true
    console:
      enabled: true
    cluster:
      enabled: false
    gateway:
      enabled: false
    monitor:
      enabled: false
    profiling:
      enabled: false
  merge: {}
  patch: []
  name:

# Service through which the servers discover each other.
headlessService:
  merge: {}
  patch: []
  name:

networkPolicy:
  enabled: false
  # NetworkPolicy peers that may reach the client, leaf node and gateway ports. Empty allows everyone.
  clients: []
  # Peers that may reach the console. Empty allows only `kubectl port-forward`.
  console: []
  # Peers that may read the monitoring endpoints and metrics. Empty allows only the node's probes.
  #   - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
  monitoring: []
  merge: {}
  patch: []
  name:

################################################################################
# Metrics
################################################################################

# Built-in metrics, at /actuator/prometheus on the monitoring port.
metrics:
  # Add prometheus.io/… annotations to the pods. Omitted if a PodMonitor or the exporter is enabled.
  annotations: true
  # For the Prometheus operator.
  podMonitor:
    enabled: false
    merge: {}
    patch: []
    name:
  # The alerts of alerts/nats.yaml, for the Prometheus operator. They select the servers by the labels namespace and pod.
  prometheusRule:
    enabled: false
    merge: {}
    patch: []
    name:
  # A ConfigMap that the Grafana sidecar discovers by its label.
  dashboard:
    enabled: false
    labels:
      grafana_dashboard: "1"
    merge: {}
    patch: []
    name:

# The prometheus-nats-exporter sidecar, for existing dashboards.
promExporter:
  enabled: false
  image:
    repository: natsio/prometheus-nats-exporter
    tag: 0.20.1
    digest:
    registry:
    pullPolicy:
    fullImageName:
  port: 7777
  # With config.monitor.tls this must be a name in the certificate.
  monitorDomain: localhost
  env: {}
  merge: {}
  patch: []
  podMonitor:
    enabled: false
    merge: {}
    patch: []
    name:

################################################################################
# nats-box: a pod with the command line tools
################################################################################
natsBox:
  enabled: true

  # Contexts of the `nats` CLI, by name. Credentials come from an existing secret (secretName) or are stored in a new one (contents).
  contexts:
    default:
      creds:
        contents:
        secretName:
        # Defaults to /etc/nats-creds/<context name>.
        dir:
        key: nats.creds
      nkey:
        contents:
        secretName:
        # Defaults to /etc/nats-nkeys/<context name>.
        dir:
        key: nats.nk
      tls:
        secretName:
        # Defaults to /etc/nats-certs/<context name>.
        dir:
        cert: tls.crt
        key: tls.key
      # Other context fields, such as {user: app, password: secret}
      merge: {}
      patch: []
  defaultContextName: default

  container:
    image:
      repository: natsio/nats-box
      tag: 0.19.7
      digest:
      registry:
      pullPolicy:
      fullImageName:
    resources: {}
    env: {}
    merge: {}
    patch: []

  podTemplate:
    merge: {}
    patch: []
  deployment:
    merge: {}
    patch: []
    name:
  contextsSecret:
    merge: {}
    patch: []
    name:
  contentsSecret:
    merge: {}
    patch: []
    name:
  serviceAccount:
    enabled: false
    merge: {}
    patch: []
    name:

# Additional objects to deploy.
extraResources: []
