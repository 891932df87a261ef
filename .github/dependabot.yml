# Each update outdates the checks of a release, so updates come in few pull requests.
version: 2
updates:
  - package-ecosystem: maven
    directories:
      - /
      - /samples/flink
    schedule:
      interval: weekly
    groups:
      # Spring Boot and Reactor Netty each ask for one version of Netty, and Netty for one of tcnative.
      runtime:
        patterns:
          - io.netty:*
          - io.projectreactor*
          - org.springframework*
          - io.nats:*
        update-types: [patch]
      debezium:
        patterns:
          - io.debezium:*
      other-libraries-and-plugins:
        patterns:
          - "*"
        exclude-patterns:
          - io.netty:*
          - io.projectreactor*
          - org.springframework*
          - io.nats:*
          - io.debezium:*
          - org.apache.ratis:* # see "Upgrading Ratis" in docs/internals/consensus.md
        update-types: [minor, patch]
    ignore:
      - dependency-name: dev.natsbroker:*
      - dependency-name: org.liquibase:* # later versions are not under the Apache License
        versions: [">=5"]

  - package-ecosystem: npm
    directories:
      - /nats-console
      - /site
    schedule:
      interval: monthly
    groups:
      npm:
        patterns:
          - "*"
        update-types: [minor, patch]

  - package-ecosystem: github-actions
    directory: /
    schedule:
      interval: monthly
    groups:
      actions:
        patterns:
          - "*"
