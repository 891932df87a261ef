# Prometheus rules for servers that are scraped as the job nats. The chart replaces that selector with one for its pods.
groups:
  - name: nats
    rules:
      - alert: NatsServerDown
        expr: up{job="nats"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Server {{ $labels.instance }} does not respond
          description: >-
            Check its process, its log and its node. If it runs, check that Prometheus may reach the monitoring port.
      - alert: NatsNoServers
        expr: absent(up{job="nats"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Prometheus finds no NATS server
          description: >-
            Check that the servers are scheduled, and that Prometheus scrapes them with the labels in this rule.
      - alert: NatsServerMissing
        expr: nats_broker_servers_missing{job="nats"} > 0 or nats_broker_jetstream_cluster_peers_offline{job="nats"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} cannot reach all servers of its cluster
          description: >-
            Its status page names them. Start them, or repair the network. Remove a server that is gone for good from the routes, and
            with `nats server cluster peer-remove`.
      - alert: NatsNoMetaLeader
        expr: nats_broker_jetstream_cluster_meta_leaderless{job="nats"} > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Server {{ $labels.instance }} knows no meta leader
          description: >-
            Streams cannot be created or changed. Bring back a majority of the servers, and check their routes.
      - alert: NatsStreamsWithoutLeader
        expr: nats_broker_jetstream_cluster_groups_leaderless{job="nats"} > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Streams on {{ $labels.instance }} have no leader
          description: >-
            They accept no messages. Bring back a majority of their replicas; /raftz names the servers.
      - alert: NatsReplicasLagging
        expr: nats_broker_jetstream_cluster_lag{job="nats"} > 1000 or nats_broker_jetstream_cluster_catching_up{job="nats"} > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Replicas on {{ $labels.instance }}, or their followers, are behind
          description: >-
            Find the slow server in /raftz, and check its disk and network. Do not restart another server until it is current.
      - alert: NatsStoreProblem
        expr: nats_broker_jetstream_problems{job="nats"} > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: JetStream on {{ $labels.instance }} reports a problem
          description: >-
            Read /healthz?details=1. Free space on a full disk; after a failed write, check the disk and restart the server.
      - alert: NatsStorageNearLimit
        expr: >-
          nats_broker_jetstream_used_bytes{job="nats"}
          / (nats_broker_jetstream_max_bytes{job="nats"} > 0) > 0.85
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Streams on {{ $labels.instance }} use over 85% of their {{ $labels.storage }} storage
          description: >-
            At the limit, messages are rejected. Raise max_file_store or max_memory_store, or limit the largest streams by max_age or
            max_bytes.
      - alert: NatsDiskFilling
        expr: >-
          predict_linear(nats_broker_jetstream_disk_free_bytes{job="nats"}[1h], 4 * 3600) < 0
          or nats_broker_jetstream_disk_free_bytes{job="nats"}
          < ignoring (storage) 0.1 * nats_broker_jetstream_used_bytes{job="nats",storage="file"}
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.instance }} is nearly full, or will be within four hours
          description: >-
            Enlarge the volume, remove other files from it, or purge or limit the largest streams.
      - alert: NatsConsumerStuck
        expr: >-
          nats_broker_jetstream_consumer_pending{job="nats"} + nats_broker_jetstream_consumer_ack_pending{job="nats"} > 0
          and changes(nats_broker_jetstream_consumer_ack_floor{job="nats"}[5m]) == 0
          and nats_broker_jetstream_consumer_paused{job="nats", stream!="$MQTT_msgs"} == 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Consumer {{ $labels.consumer }} of {{ $labels.account }}/{{ $labels.stream }} makes no progress
          description: >-
            Its oldest message stays unacknowledged. Check that its application runs and acknowledges; set max_deliver for messages that
            always fail.
      - alert: NatsConsumerFallingBehind
        expr: >-
          nats_broker_jetstream_consumer_pending{job="nats"} > 1000
          and deriv(nats_broker_jetstream_consumer_pending{job="nats"}[10m]) > 0
          and nats_broker_jetstream_consumer_paused{job="nats", stream!="$MQTT_msgs"} == 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Consumer {{ $labels.consumer }} of {{ $labels.account }}/{{ $labels.stream }} is falling behind
          description: >-
            Messages arrive faster than it handles them. Add workers, or raise max_ack_pending or the batch size.
      - alert: NatsSlowConsumers
        expr: >-
          increase(nats_broker_slow_consumers_total{job="nats"}[10m]) > 0
          or increase(nats_broker_servers_slow_total{job="nats"}[10m]) > 0
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} has disconnected slow consumers
          description: >-
            They have missed messages; the log names them. Spread their load over a queue group, or read from a stream. For another
            server, check the network.
      - alert: NatsDeadLetters
        expr: increase(nats_broker_jetstream_dead_letters_total{job="nats"}[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: Consumers on {{ $labels.instance }} have written dead letters
          description: >-
            Look up their cause under Dead letters in the console, fix it, and redrive them.
      - alert: NatsDeadLettersNotStored
        expr: nats_broker_jetstream_consumer_dead_letters_held{job="nats"} > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Consumer {{ $labels.consumer }} of {{ $labels.account }}/{{ $labels.stream }} cannot store its dead letters
          description: >-
            The consumer's info has the reason. Create a stream for its dead letter subject, or make room in that stream.
      - alert: NatsCertificateExpiring
        expr: nats_broker_certificate_expiry_seconds{job="nats"} < 14 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The {{ $labels.port }} certificate of {{ $labels.instance }} has less than 14 days left
          description: >-
            Renew the certificate, and reload the server.
