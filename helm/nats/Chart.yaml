apiVersion: v2
name: nats
description: A NATS server for the JVM, with JetStream, wire-compatible with nats-server.
type: application
version: 0.5.0
appVersion: 0.5.0-SNAPSHOT
keywords:
  - nats
  - jetstream
  - messaging
