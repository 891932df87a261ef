nats:
  broker:
    embedded: true
  jetstream:
    streams:
      GREETINGS:
        subjects: greetings
