spring:
  application.name: console
  main:
    banner-mode: off
    log-startup-info: false
    keep-alive: true # until somebody presses Ctrl-C

console.port: 8280 # 0 selects a random port

logging:
  level:
    root: error
    dev.natsbroker: "off" # the servers start one by one, and would report their routes as failed
    dev.natsbroker.samples: info
  pattern.console: "%m%n"
