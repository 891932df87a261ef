# For `promtool test rules`: each condition raises its alert and no other.
rule_files: [../../../nats/alerts/applications.yaml]
tests:
  - name: ListenerBacklog
    interval: 1m
    input_series:
      - {series: 'nats_listener_lag_age_seconds{job="shop",listener="billing"}', values: '0+60x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsListenerBacklog"}', value: 1}]
  - name: ListenerFailing
    interval: 1m
    input_series:
      - {series: 'nats_listener_failed_messages_total{job="shop",listener="billing"}', values: '0+1x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsListenerFailing"}', value: 1}]
  - name: ListenerWaiting
    interval: 1m
    input_series:
      - {series: 'nats_listener_waiting_seconds{job="shop",listener="billing",exception="none"}', values: '0+0x60'}
      - {series: 'nats_listener_waiting_seconds{job="shop",listener="billing",exception="java.net.ConnectException"}', values: '0+60x60'}
    promql_expr_test:
      - expr: count by (alertname, exception) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsListenerWaiting",exception="java.net.ConnectException"}', value: 1}]
  - name: ListenerDeadLetters
    interval: 1m
    input_series:
      - {series: 'nats_listener_dead_lettered_messages_total{job="shop",listener="billing"}', values: '0+0x9 1+0x50'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsListenerDeadLetters"}', value: 1}]
  - name: OutboxStalled
    interval: 1m
    input_series:
      - {series: 'nats_outbox_age_seconds{job="shop",state="waiting"}', values: '0+60x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsOutboxStalled"}', value: 1}]
  - name: OutboxParked
    interval: 1m
    input_series:
      - {series: 'nats_outbox_rows{job="shop",state="parked"}', values: '1+0x60'}
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{alertname="NatsOutboxParked"}', value: 1}]
  - name: HealthyWithOneRetry
    interval: 1m
    input_series:
      - {series: 'nats_listener_lag_age_seconds{job="shop",listener="billing"}', values: '2+0x60'}
      - {series: 'nats_listener_failed_messages_total{job="shop",listener="billing"}', values: '0+0x26 1+0x33'}
      - {series: 'nats_outbox_age_seconds{job="shop",state="waiting"}', values: '1+0x60'}
      - {series: 'nats_outbox_rows{job="shop",state="waiting"}', values: '9+0x60'}
    promql_expr_test:
      - expr: count(ALERTS{alertstate="firing"})
        eval_time: 30m
        exp_samples: []
