spring:
  application.name: kotlin
  main:
    banner-mode: off
    log-startup-info: false
    keep-alive: true # until somebody presses Ctrl-C

nats:
  broker:
    embedded: true # a broker in this JVM; without this line the application connects to nats.servers
  jetstream:
    streams:
      SHOP:
        subjects: orders.>, invoices.>
        storage: memory

logging:
  level:
    root: warn
    dev.natsbroker.samples: info
  pattern.console: "%m%n"
