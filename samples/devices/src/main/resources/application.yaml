spring:
  application.name: devices
  main:
    banner-mode: off
    log-startup-info: false
    keep-alive: true # until somebody presses Ctrl-C

nats:
  broker:
    embedded: true # a broker in this JVM; without this line the application connects to nats.servers
    mqtt:
      host: 127.0.0.1
      port: -1 # a random port, available as local.mqtt.port
  jetstream:
    streams: # created at the start if they are missing
      READINGS:
        subjects: rooms.*.temperature # the topics rooms/+/temperature
        max-age: 7d

sensor.url: tcp://127.0.0.1:${local.mqtt.port}

logging:
  level:
    root: warn
    dev.natsbroker.samples: info
  pattern.console: "%m%n"
