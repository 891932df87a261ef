# Values of the chart. A file written for the official NATS chart (1.x or later) works here too.
#
# Wherever `merge` and `patch` stand, the rendered object can be changed further: `merge` joins maps, replaces everything else and removes
# what it sets to null; `patch` is a JSON Patch. Both work on what `helm template` prints.
#
# Any value can be a template: {$tplYaml: "{{ include \"nats.fullname\" . }}-x"} becomes what it renders to, and the entries of a
# $tplYamlSpread join the list or map around it.

global:
  image:
    # For all images of the chart, unless an image has its own.
    registry:
    pullPolicy:
    # Names of existing secrets to pull images with.
    pullSecretNames: []
  # Labels for every object.
  labels: {}

# Instead of the chart's name, of the name of all objects, and of the release's namespace.
nameOverride:
fullnameOverride:
namespaceOverride:

# One CA certificate (or bundle) for the `tls` blocks of all listeners, and for nats-box. Clients only need a certificate of their own where a
# listener's `tls.merge.verify` is true.
tlsCA:
  enabled: false
  # One of the two, an existing object.
  configMapName:
  secretName:
  dir: /etc/nats-ca-cert
  key: ca.crt

################################################################################
# nats.conf
################################################################################
config:
  # Merged into the whole file. Text between << and >> comes without quotes: variables, and numbers with units. A key that ends in $include is an
  # include, relative to /etc/nats-config; what stands before the $ decides where it comes, as keys are sorted.
  #
  #   merge:
  #     $include: users.conf
  #     max_payload: << 2MB >>
  #     authorization:
  #       token: << $TOKEN >>
  merge: {}
  patch: []

  # Comes before the name of the pod in the name of the server.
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
      # What all streams may take; nine tenths of the volume if it is empty.
      maxSize:
      # Without a volume claim, streams are gone with the pod.
      pvc:
        enabled: true
        size: 10Gi
        storageClassName:
        merge: {}
        patch: []
        name:
    memoryStore:
      enabled: false
      # What all streams in memory may take; as much as the container's memory allows if it is empty: a quarter of it, less 16 MiB.
      maxSize:
    merge: {}
    patch: []

  cluster:
    enabled: false
    port: 6222
    # 3 or 5. With JetStream, streams go on while a majority of their replicas runs.
    replicas: 3
    # Clients only learn the name that they came by, not the addresses of the pods.
    noAdvertise: true
    routeURLs:
      # Both or neither.
      user:
      password:
      # Names with the namespace and the cluster's domain, for certificates that want them.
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
    # The other clusters belong here: {gateways: [{name: east, url: nats://east.example.com:7222}]}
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
    # Needs a host, and the port `websocket` in `service`.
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

  # Probes, metrics and the monitoring pages. There is no login: see networkPolicy.
  monitor:
    enabled: true
    port: 8222
    # HTTPS with the certificate of config.nats.tls, which must be on.
    tls:
      enabled: false

  profiling:
    enabled: false
    port: 65432

  # Accounts of the operator mode: {type: full, interval: 2m} and the like belong into `merge`.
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
# The pods of the server
################################################################################
container:
  image:
    repository: nats-broker
    # The version of the server that belongs to this chart if it is empty.
    tag:
    # Instead of the tag: sha256:…
    digest:
    registry:
    pullPolicy:
    # Instead of all of the above.
    fullImageName:

  # Set at least limits.memory: the server divides what it may have, and without a limit that is the memory of the node. 256Mi is the least.
  resources: {}

  # Further fields of the container's ports: {nats: {hostPort: 4222}}
  ports:
    nats: {}
    leafnodes: {}
    websocket: {}
    mqtt: {}
    cluster: {}
    gateway: {}
    monitor: {}
    profiling: {}

  # Variables: a text, or a map such as {valueFrom: {secretKeyRef: {name: nats-auth, key: token}}}
  env: {}

  merge: {}
  patch: []

podTemplate:
  # By topology key; the pods of the server are selected. Remove one by setting it to null.
  topologySpreadConstraints:
    topology.kubernetes.io/zone:
      maxSkew: 1
      whenUnsatisfiable: ScheduleAnyway
    kubernetes.io/hostname:
      maxSkew: 1
      whenUnsatisfiable: ScheduleAnyway

  # Restarts the pods when the configuration changes. The reloader does without a restart, but not every option can be reloaded.
  configChecksumAnnotation: false

  merge: {}
  patch: []

# Watches nats.conf, its includes and the certificates, and has the server read them again.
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
  # Mounts of the server's container that the reloader gets, too.
  natsVolumeMountPrefixes:
    - /etc/
  merge: {}
  patch: []

statefulSet:
  merge: {}
  patch: []
  name:

# One pod at a time may be away, so that a cluster keeps its majority.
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

################################################################################
# Network
################################################################################

# For clients. A port is there if it is on here and in `config`; further fields are those of a service's port.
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

# For the servers among themselves.
headlessService:
  merge: {}
  patch: []
  name:

networkPolicy:
  enabled: false
  # Who may reach the ports for clients, leaf nodes and gateways, as a list of Kubernetes' peers; everybody if it is empty.
  clients: []
  # Who may read the monitoring pages and metrics; only this node's probes if it is empty.
  #   - namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}
  monitoring: []
  merge: {}
  patch: []
  name:

################################################################################
# Metrics
################################################################################

# The server's own metrics, at /actuator/prometheus of the monitoring port.
metrics:
  # prometheus.io/… at the pods, for a Prometheus that goes by them. Left out when a PodMonitor or the exporter is on.
  annotations: true
  # For the Prometheus operator.
  podMonitor:
    enabled: false
    merge: {}
    patch: []
    name:
  # A config map that Grafana's sidecar picks up by its label.
  dashboard:
    enabled: false
    labels:
      grafana_dashboard: "1"
    merge: {}
    patch: []
    name:

# The metrics of prometheus-nats-exporter, for dashboards that were made for them.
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

  # Contexts of the `nats` command, by name. Credentials come from an existing secret (secretName) or are put into one (contents).
  contexts:
    default:
      creds:
        contents:
        secretName:
        # /etc/nats-creds/<name of the context> if it is empty
        dir:
        key: nats.creds
      nkey:
        contents:
        secretName:
        # /etc/nats-nkeys/<name of the context> if it is empty
        dir:
        key: nats.nk
      tls:
        secretName:
        # /etc/nats-certs/<name of the context> if it is empty
        dir:
        cert: tls.crt
        key: tls.key
      # {user: app, password: secret} and what else a context holds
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

# Further objects, as they are.
extraResources: []
