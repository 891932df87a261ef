# Prometheus rules for applications that use the starter, and whose /actuator/prometheus is scraped. The chart does not install them.
# The instances of an application share their consumers and their outbox, so each alert is for a whole job.
groups:
  - name: nats-applications
    rules:
      - alert: NatsListenerBacklog
        expr: max by (job, listener) (nats_listener_lag_age_seconds) > 300
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: Listener {{ $labels.listener }} of {{ $labels.job }} has messages that have waited for over five minutes
          description: See its state in /actuator/nats. If it is only slow, raise its concurrency or add instances.
      - alert: NatsListenerFailing
        expr: sum by (job, listener) (increase(nats_listener_failed_messages_total[5m])) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Listener {{ $labels.listener }} of {{ $labels.job }} keeps failing
          description: The application's log has the exceptions.
      - alert: NatsListenerWaiting
        expr: max by (job, listener, exception) (nats_listener_waiting_seconds) > 300
        labels: {severity: warning}
        annotations:
          summary: Listener {{ $labels.listener }} of {{ $labels.job }} has waited for over five minutes because of {{ $labels.exception }}
          description: Something that it needs is down. It goes on by itself when that is back, and a restart does not help.
      - alert: NatsListenerDeadLetters
        expr: sum by (job, listener) (increase(nats_listener_dead_lettered_messages_total[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: Listener {{ $labels.listener }} of {{ $labels.job }} has given up on messages in the last hour
          description: Read their cause in the dead letter stream, fix it, and redrive them.
      - alert: NatsOutboxStalled
        expr: max by (job) (nats_outbox_age_seconds{state="waiting"}) > 300
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The outbox of {{ $labels.job }} has messages that have waited for over five minutes
          description: Check the application's health, and that its relay reaches the database and NATS.
      - alert: NatsOutboxParked
        expr: max by (job) (nats_outbox_rows{state="parked"}) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The outbox of {{ $labels.job }} has messages that the server has refused
          description: The parked rows name the error. Fix it, and release them.
