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
      - {series: 'nats_broker_jetstream_cluster_peers_offline{job="nats"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsServerMissing"}', value: 1}]
  - name: NoMetaLeader
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_jetstream_cluster_meta_leaderless{job="nats"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsNoMetaLeader"}', value: 1}]
  - name: StreamsWithoutLeader
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_jetstream_cluster_groups_leaderless{job="nats"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsStreamsWithoutLeader"}', value: 1}]
  - name: ReplicasLagging
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_jetstream_cluster_lag{job="nats"}', values: '5000+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsReplicasLagging"}', value: 1}]
  - name: StoreProblem
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_jetstream_problems{job="nats"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsStoreProblem"}', value: 1}]
  - name: StorageNearLimit
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_jetstream_used_bytes{job="nats"}', values: '90+0x60'}
      - {series: 'nats_broker_jetstream_max_bytes{job="nats"}', values: '100+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsStorageNearLimit"}', value: 1}]
  - name: DiskFilling
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_jetstream_disk_free_bytes{job="nats"}', values: '1000-10x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsDiskFilling"}', value: 1}]
  - name: ConsumerStuck
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_jetstream_consumer_pending{job="nats"}', values: '5+0x60'}
      - {series: 'nats_broker_jetstream_consumer_ack_pending{job="nats"}', values: '0+0x60'}
      - {series: 'nats_broker_jetstream_consumer_ack_floor{job="nats"}', values: '7+0x60'}
      - {series: 'nats_broker_jetstream_consumer_paused{job="nats"}', values: '0+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsConsumerStuck"}', value: 1}]
  - name: ConsumerFallingBehind
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_jetstream_consumer_pending{job="nats"}', values: '2000+100x60'}
      - {series: 'nats_broker_jetstream_consumer_paused{job="nats"}', values: '0+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsConsumerFallingBehind"}', value: 1}]
  - name: SlowConsumers
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_slow_consumers_total{job="nats"}', values: '0+1x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsSlowConsumers"}', value: 1}]
  - name: DeadLetters
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_jetstream_dead_letters_total{job="nats"}', values: '0+1x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsDeadLetters"}', value: 1}]
  - name: DeadLettersNotStored
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_jetstream_consumer_dead_letters_held{job="nats"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsDeadLettersNotStored"}', value: 1}]
  - name: CertificateExpiring
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_certificate_expiry_seconds{job="nats"}', values: '86400+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsCertificateExpiring"}', value: 1}]
  - name: a nearly full disk that does not grow
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_jetstream_disk_free_bytes{job="nats"}', values: '5+0x60'}
      - {series: 'nats_broker_jetstream_used_bytes{job="nats",storage="file"}', values: '95+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsDiskFilling"}', value: 1}]
  - name: a paused consumer
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_jetstream_consumer_pending{job="nats"}', values: '5+0x60'}
      - {series: 'nats_broker_jetstream_consumer_ack_pending{job="nats"}', values: '0+0x60'}
      - {series: 'nats_broker_jetstream_consumer_ack_floor{job="nats"}', values: '7+0x60'}
      - {series: 'nats_broker_jetstream_consumer_paused{job="nats"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []
  - name: a healthy server
    interval: 1m
    input_series:
      - {series: 'up{job="nats"}', values: '1+0x60'}
      - {series: 'nats_broker_jetstream_consumer_pending{job="nats"}', values: '5+0x60'}
      - {series: 'nats_broker_jetstream_consumer_ack_pending{job="nats"}', values: '0+0x60'}
      - {series: 'nats_broker_jetstream_consumer_ack_floor{job="nats"}', values: '0+1x60'}
      - {series: 'nats_broker_jetstream_consumer_paused{job="nats"}', values: '0+0x60'}
      - {series: 'nats_broker_jetstream_used_bytes{job="nats"}', values: '5+0x60'}
      - {series: 'nats_broker_jetstream_max_bytes{job="nats"}', values: '0+0x60'}
      - {series: 'nats_broker_jetstream_dead_letters_total{job="nats"}', values: '3+0x60'}
      - {series: 'nats_broker_jetstream_disk_free_bytes{job="nats"}', values: '1000+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []
