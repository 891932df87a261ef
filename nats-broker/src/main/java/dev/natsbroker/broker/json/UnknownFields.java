package dev.natsbroker.broker.json;

/** What a reader does with a member that its record lacks. */
public enum UnknownFields {
    /** Fail, as nats-server does by default. */
    REJECT,
    /** Skip it, as nats-server does with {@code strict: false}. */
    IGNORE
}
