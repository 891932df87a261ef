databaseChangeLog:
  - include:
      file: dev/natsbroker/spring/outbox/changelog.xml
