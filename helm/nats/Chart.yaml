apiVersion: v2
name: nats
description: NATS Broker, a NATS server for the JVM, with JetStream, wire-compatible with nats-server.
type: application
version: 0.11.0
appVersion: 0.11.0-SNAPSHOT
keywords:
  - nats
  - jetstream
  - messaging
