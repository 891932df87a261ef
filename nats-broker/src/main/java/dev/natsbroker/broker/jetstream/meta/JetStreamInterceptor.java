package dev.natsbroker.broker.jetstream.meta;

/**
 * Intercepts messages between JetStream and the rest of the broker, under its name in version 0.1.0.
 *
 * @deprecated use {@code NatsFaults} of {@code nats-broker-test}
 */
@Deprecated(since = "0.3.0")
public interface JetStreamInterceptor extends dev.natsbroker.broker.jetstream.engine.JetStreamInterceptor {
    /** Changes nothing. */
    JetStreamInterceptor NONE = new JetStreamInterceptor() {};
}
