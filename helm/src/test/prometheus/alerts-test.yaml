# For `promtool test rules`: each finding raises its alert and no other.
rule_files: [../../../nats/alerts/nats.yaml]
tests:
  - name: ServerDown
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '0+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsServerDown"}', value: 1}]
  - name: NoServers
    interval: 1m
    input_series: []
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsNoServers"}', value: 1}]
  - name: ServerMissing
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="server_missing",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="server_missing",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsServerMissing"}', value: 1}]
  - name: ConfigurationDiffers
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="config_not_applied",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="certificate_not_loaded",severity="warning"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="config_mismatch",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsConfigurationDiffers"}', value: 3}]
  - name: ServerTooOld
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="server_too_old",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="server_too_old",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsServerTooOld"}', value: 1}]
  - name: JetStreamNotClustered
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="jetstream_not_clustered",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="jetstream_not_clustered",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsJetStreamNotClustered"}', value: 1}]
  - name: LinkMissing
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="gateway_missing",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="gateway_missing",severity="warning"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="hub_missing",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="hub_missing",severity="warning"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="leaf_node_lost",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="leaf_node_lost",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsLinkMissing"}', value: 3}]
  - name: ServerDegraded
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="disk_slow",severity="warning"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="clock_wrong",severity="warning"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="link_flapping",severity="problem"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsServerDegraded"}', value: 3}]
  - name: NoMetaLeader
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="meta_no_leader",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="meta_no_leader",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsNoMetaLeader"}', value: 1}]
  - name: StreamsWithoutLeader
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="stream_no_leader",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="stream_no_leader",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsStreamsWithoutLeader"}', value: 1}]
  - name: ReplicasLagging
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="replica_lagging",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="replica_lagging",severity="warning"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="replica_offline",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="replica_offline",severity="warning"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="meta_not_current",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="meta_not_current",severity="warning"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="move_stalled",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="move_stalled",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsReplicasLagging"}', value: 4}]
  - name: StoreProblem
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="store_failed",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="stream_failed",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="takeover_incomplete",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="disk_space",severity="problem"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsStoreProblem"}', value: 4}]
  - name: StorageFull
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="server_storage",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="account_storage",severity="problem"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsStorageFull"}', value: 2}]
  - name: StorageNearLimit
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="server_storage",severity="warning"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="account_storage",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsStorageNearLimit"}', value: 2}]
  - name: DiskFilling
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="disk_space",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsDiskFilling"}', value: 1}]
  - name: LimitNear
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="stream_limit",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="stream_limit",severity="warning"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="account_limit",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="account_limit",severity="warning"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="connection_limit",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="connection_limit",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsLimitNear"}', value: 3}]
  - name: SourceBehind
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="source_failing",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="source_failing",severity="warning"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="source_lagging",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="source_lagging",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsSourceBehind"}', value: 2}]
  - name: MessagesMissedLately
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="consumer_missed",severity="warning"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="source_missed",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsMessagesMissedLately"}', value: 2}]
  - name: MessagesMissed
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="consumer_missed",severity="problem"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsMessagesMissed"}', value: 1}]
  - name: StreamStalled
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="work_stalled",severity="problem"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsStreamStalled"}', value: 1}]
  - name: WorkStalled
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="work_stalled",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsWorkStalled"}', value: 1}]
  - name: JobsLeft
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="consumer_gave_up",severity="warning"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="jobs_unclaimed",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsJobsLeft"}', value: 2}]
  - name: PartitionsBroken
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="partition_missing",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="partition_mismatch",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="partition_conflict",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="consumer_partial",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="stream_retired",severity="problem"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsPartitionsBroken"}', value: 5}]
  - name: PartitionSkewed
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="partition_skewed",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsPartitionSkewed"}', value: 1}]
  - name: SilenceUnknown
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="silence_unknown",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsSilenceUnknown"}', value: 1}]
  - name: ConsumerFailing
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="consumer_failing",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="consumer_failing",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsConsumerFailing"}', value: 1}]
  - name: ConsumerStuck
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="consumer_no_client",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="consumer_no_client",severity="warning"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="consumer_stalled",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="consumer_stalled",severity="warning"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="consumer_redelivering",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="consumer_redelivering",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsConsumerStuck"}', value: 3}]
  - name: ConsumerFallingBehind
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="consumer_behind",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="consumer_behind",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsConsumerFallingBehind"}', value: 1}]
  - name: SlowConsumers
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="client_dropped",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="client_dropped",severity="warning"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="client_slow",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="client_slow",severity="warning"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="server_slow",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="server_slow",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsSlowConsumers"}', value: 3}]
  - name: ClientsRejected
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="payload_too_large",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="payload_too_large",severity="warning"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="logins_failing",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="logins_failing",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsClientsRejected"}', value: 2}]
  - name: Refusals
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="messages_refused",severity="warning"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="auth_callout_failing",severity="problem"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsRefusals"}', value: 2}]
  - name: DeadLetters
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="dead_letters",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="dead_letters",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsDeadLetters"}', value: 1}]
  - name: DeadLettersNotStored
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="dead_letters_not_stored",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="dead_letters_not_stored",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsDeadLettersNotStored"}', value: 1}]
  - name: CertificateExpiring
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="certificate_expiry",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="certificate_expiry",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsCertificateExpiring"}', value: 1}]
  - name: ServerUnhealthy
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="server_not_ready",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="server_not_ready",severity="warning"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="server_out_of_memory",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="server_out_of_memory",severity="warning"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="account_not_served",severity="problem"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="account_not_served",severity="warning"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsServerUnhealthy"}', value: 3}]
  - name: NotChecked
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="not_checked",severity="unchecked"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsNotChecked"}', value: 1}]
  - name: Healthy after an election
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_findings{job="nats",kind="stream_no_leader",severity="problem"}', values: '0+0x28 1 0+0x30'}
      - {series: 'nats_broker_findings{job="nats",kind="consumer_failing",severity="problem"}', values: '0+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []
