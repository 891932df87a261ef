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
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"server_missing|server_removed"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} cannot reach all servers of its cluster, or one was removed and still runs
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsServerTooOld
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="server_too_old"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} shares its JetStream cluster with a release that is too old
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsJetStreamNotClustered
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="jetstream_not_clustered"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} runs JetStream apart from the other servers of its cluster
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsLinkMissing
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"gateway_missing|hub_missing|leaf_node_lost"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} lacks a gateway or leaf node connection
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsServerDegraded
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"disk_slow|clock_wrong|link_flapping"}) > 0
        for: 2m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} reports a slow disk, a wrong clock or a link that keeps breaking
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsNoMetaLeader
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="meta_no_leader",severity="problem"}) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Server {{ $labels.instance }} knows no meta leader
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsStreamsWithoutLeader
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="stream_no_leader",severity="problem"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Server {{ $labels.instance }} knows streams without a leader
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsReplicasLagging
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"replicas_missing|replica_lagging|replica_offline|meta_not_current|move_stalled"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} knows replicas that are missing or behind
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsPartitionsBroken
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"partition_missing|partition_mismatch|partition_conflict|consumer_partial|stream_retired",severity="problem"}) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Server {{ $labels.instance }} knows a partitioned stream that loses messages or their order
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsPartitionSkewed
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="partition_skewed"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} leads a partition with far more than its share of the messages
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsStoreProblem
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"store_failed|stream_failed|takeover_incomplete|disk_space|disk_failing",severity="problem"}) > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: JetStream on {{ $labels.instance }} reports a problem
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsStorageFull
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"server_storage|account_storage",severity="problem"}) > 0
        labels: {severity: critical}
        annotations:
          summary: Server {{ $labels.instance }} refuses messages at a storage limit
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsStorageNearLimit
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"server_storage|account_storage",severity="warning"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A storage limit on {{ $labels.instance }} is nearly reached, or will be within four hours
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsDiskFilling
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="disk_space",severity="warning"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The disk of {{ $labels.instance }} is nearly full, or will be within four hours
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsLimitNear
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"stream_limit|account_limit|connection_limit"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A limit of streams or connections on {{ $labels.instance }} is reached, or nearly
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsSourceBehind
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"source_failing|source_lagging"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Mirrors or sources on {{ $labels.instance }} fail or lag
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsMessagesMissed
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"consumer_missed|source_missed",severity="problem"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Streams on {{ $labels.instance }} remove messages that were not processed or copied
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsMessagesMissedLately
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"consumer_missed|source_missed",severity="warning"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Streams on {{ $labels.instance }} have lately removed messages that were not read or copied
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsStreamStalled
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="work_stalled",severity="problem"}) > 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Streams on {{ $labels.instance }} get messages and store none
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsWorkStalled
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="work_stalled",severity="warning"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Consumers on {{ $labels.instance }} get messages and finish none
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsJobsLeft
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"consumer_gave_up|jobs_unclaimed"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Streams on {{ $labels.instance }} have messages that were given up, or that no consumer takes
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsSilenceUnknown
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="silence_unknown"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Metadata on {{ $labels.instance }} silences a kind of finding that does not apply
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsConsumerFailing
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="consumer_failing"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Consumers on {{ $labels.instance }} fail all or most of their messages
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsConsumerStuck
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"consumer_no_client|consumer_stalled|consumer_redelivering"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Consumers on {{ $labels.instance }} make no progress
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsConsumerFallingBehind
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"consumer_behind|mqtt_queue_full"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Consumers on {{ $labels.instance }} are falling behind
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsSlowConsumers
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"client_dropped|client_slow|server_slow"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} has slow consumers, or has disconnected some
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsClientsRejected
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"payload_too_large|logins_failing|handshakes_failing|connections_refused|requests_refused|server_heap"}) > 0
        for: 5m
        labels: {severity: info}
        annotations:
          summary: Server {{ $labels.instance }} rejects logins or messages of clients
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsRefusals
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"messages_refused|permission_denied|auth_callout_failing|account_unavailable|internal_error"}) > 0
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} refuses messages or valid logins
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsDeadLetters
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="dead_letters"}) > 0
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} has dead letters
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsDeadLettersNotStored
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="dead_letters_not_stored"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Consumers on {{ $labels.instance }} cannot store their dead letters
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsCertificateExpiring
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"certificate_expiry|jwt_expiry"}) > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: A certificate or JWT of {{ $labels.instance }} expires soon
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsConfigurationDiffers
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"config_not_applied|certificate_not_loaded|config_mismatch"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} runs with another configuration than its files or its cluster
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsServerUnhealthy
        expr: sum without (severity) (nats_broker_findings{job="nats",kind=~"server_not_ready|server_out_of_memory|account_not_served"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: Server {{ $labels.instance }} is not ready, is out of memory, or does not serve an account
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
      - alert: NatsNotChecked
        expr: sum without (severity) (nats_broker_findings{job="nats",kind="not_checked"}) > 0
        for: 15m
        labels: {severity: info}
        annotations:
          summary: Server {{ $labels.instance }} cannot check everything
          description: Look for {{ $labels.kind }} in /findingsz, or use the console or `nats-server doctor`. They name causes and remedies.
