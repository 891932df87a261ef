spring:
  main:
    banner-mode: off
    log-startup-info: false
  sql.init.schema-locations: classpath:${spring.application.name}.sql

nats:
  outbox:
    enabled: true # each service has an H2 database in memory, in which the tables are created
  jetstream:
    streams: # created at the start if they are missing
      ORDERS:
        subjects: orders.>
      INVOICES:
        subjects: invoices.>

logging:
  level:
    root: error
    dev.natsbroker.samples: info
  pattern.console: "%m%n"
---
spring:
  config.activate.on-profile: shop
  application.name: shop

nats.broker.embedded: true # a broker in this JVM; without this line the application connects to nats.servers
---
spring:
  config.activate.on-profile: billing
  application.name: billing
