spring:
  application.name: order-service
  main:
    banner-mode: off
    log-startup-info: false
    keep-alive: true # until somebody presses Ctrl-C

nats:
  username: webshop
  password: secret
  broker:
    embedded: true # a broker in this JVM; without this line the application connects to nats.servers
    accounts:
      SHOP:
        jetstream: enabled
        users:
          - user: webshop
            password: secret
        verified-sender: orders.* # the broker writes who published these
  jetstream:
    streams: # created at the start if they are missing
      ORDERS:
        subjects: orders.*
        max-messages-per-second: 10
      SHIPPED:
        subjects: shipped.*
      DEAD_LETTERS:
        subjects: dead.>

logging:
  level:
    root: warn
    dev.natsbroker.samples: info
  pattern.console: "%m%n%nopex" # without the stack traces of the failures that this sample is about
