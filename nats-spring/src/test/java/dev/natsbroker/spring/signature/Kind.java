package dev.natsbroker.spring.signature;

/** How a listener gets its message. */
public enum Kind {
    /** A core listener with {@code @SendTo}. */
    CORE,
    /** A core listener that is asked for a reply. */
    REQUEST,
    /** A JetStream listener with {@code @SendTo}. */
    JETSTREAM,
    BATCH,
    BUCKET
}
