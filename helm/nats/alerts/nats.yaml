# Prometheus rules for servers that are scraped as the job nats. The chart replaces that selector with one for its pods.
# The servers judge their own health: apart from the first two, the rules only say which finding alerts whom, and how soon.
# Only a finding of severity problem is critical.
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
            Check the server's process, log and node. If the server is running, check that Prometheus can reach its monitoring port.
      - alert: NatsNoServers
        expr: absent(up{job="nats"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Prometheus finds no NATS server
          description: >-
            Check that the servers are scheduled, and that Prometheus scrapes them with the labels in this rule.
      - alert: NatsServerMissing
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"server_missing|server_removed"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} cannot reach all servers of its cluster, or a removed server is still running
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsServerTooOld
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="server_too_old"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} shares its JetStream cluster with a release that is too old
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsJetStreamNotClustered
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="jetstream_not_clustered"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} runs JetStream standalone, although it is in a cluster
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsLinkMissing
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"gateway_missing|hub_missing|leaf_node_lost"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} is missing a gateway or leaf node connection
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsServerDegraded
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"disk_slow|clock_wrong|link_flapping"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} reports a slow disk, a wrong clock or a link that keeps breaking
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsNoMetaLeader
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="meta_no_leader",severity="problem"}) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Server {{ $labels.instance }} cannot reach a JetStream meta leader
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsStreamsWithoutLeader
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="stream_no_leader",severity="problem"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Server {{ $labels.instance }} reports streams without a reachable leader
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsReplicasLagging
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"replicas_missing|replica_lagging|replica_offline|meta_not_current|move_stalled"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} reports replicas that are missing or behind
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsPartitionsBroken
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"partition_missing|partition_mismatch|partition_conflict|consumer_partial|stream_retired",severity="problem"}) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Server {{ $labels.instance }} reports a partitioned stream that loses messages or their order
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsPartitionSkewed
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="partition_skewed"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} leads a partition with far more than its share of the messages
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsStoreProblem
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"store_failed|stream_failed|takeover_incomplete|disk_space|disk_failing",severity="problem"}) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: JetStream on {{ $labels.instance }} reports a problem
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsStorageFull
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"server_storage|account_storage",severity="problem"}) > 0
        labels: {severity: critical}
        annotations:
          summary: Server {{ $labels.instance }} refuses messages at a storage limit
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsStorageNearLimit
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"server_storage|account_storage",severity="warning"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A storage limit on {{ $labels.instance }} is nearly reached, or will be within four hours
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsDiskFilling
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="disk_space",severity="warning"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.instance }} is nearly full, or will be within four hours
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsLimitNear
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"stream_limit|account_limit|connection_limit"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A stream or connection limit on {{ $labels.instance }} is reached or nearly reached
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsSourceBehind
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"source_failing|source_lagging"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Mirrors or sources on {{ $labels.instance }} fail or lag
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsMessagesMissed
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"consumer_missed|source_missed",severity="problem"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Streams on {{ $labels.instance }} remove messages that were not processed or copied
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsMessagesMissedLately
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"consumer_missed|source_missed",severity="warning"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Streams on {{ $labels.instance }} recently removed messages that were not read or copied
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsStreamStalled
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="work_stalled",severity="problem"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Streams on {{ $labels.instance }} receive messages but do not store them
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsWorkStalled
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="work_stalled",severity="warning"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Consumers on {{ $labels.instance }} have clients but complete no messages
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsJobsLeft
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"consumer_gave_up|jobs_unclaimed"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Streams on {{ $labels.instance }} have messages that reached max_deliver, or that match no consumer
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsSilenceUnknown
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="silence_unknown"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Metadata on {{ $labels.instance }} silences a kind of finding that does not apply
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsConsumerFailing
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="consumer_failing"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Consumers on {{ $labels.instance }} fail all or most of their messages
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsConsumerStuck
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"consumer_no_client|consumer_stalled|consumer_redelivering"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Consumers on {{ $labels.instance }} make no progress
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsConsumerFallingBehind
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"consumer_behind|mqtt_queue_full"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Consumers on {{ $labels.instance }} are falling behind
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsSlowConsumers
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"client_dropped|client_slow|server_slow"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} has slow consumers, or has disconnected some
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsClientsRejected
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"payload_too_large|logins_failing|handshakes_failing|connections_refused|requests_refused|server_heap"}) > 0
        for: 5m
        labels: {severity: info}
        annotations:
          summary: Server {{ $labels.instance }} rejects logins or messages of clients
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsRefusals
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"messages_refused|permission_denied|auth_callout_failing|account_unavailable|internal_error"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} refuses messages or valid logins
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsDeadLetters
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="dead_letters"}) > 0
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} has dead letters
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsDeadLettersNotStored
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="dead_letters_not_stored"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Consumers on {{ $labels.instance }} cannot store their dead letters
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsCertificateExpiring
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"certificate_expiry|jwt_expiry"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A certificate or JWT of {{ $labels.instance }} expires soon
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsConfigurationDiffers
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"config_not_applied|certificate_not_loaded|config_mismatch"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} runs with a configuration that differs from its files or from its cluster
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsServerUnhealthy
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"server_not_ready|server_out_of_memory|account_not_served"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} is not ready, is out of memory, or does not serve an account
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
      - alert: NatsNotChecked
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="not_checked"}) > 0
        for: 15m
        labels: {severity: info}
        annotations:
          summary: Server {{ $labels.instance }} could not complete all of its checks
          description: For the cause and the remedy, see the finding {{ $labels.kind }} in /findingsz or the console, or run `nats-server doctor`.
