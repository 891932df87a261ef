package dev.natsbroker.broker.jetstream.rules;

/**
 * The metadata keys that configure what nats-server does not have. It accepts such keys and does nothing, so responses show each one that has an
 * effect a second time, below {@value #IN_FORCE}.
 */
public final class Extensions {
    public static final String DEAD_LETTER = "broker.dead_letter";
    public static final String MAX_ACK_PENDING_PER_SUBJECT = "broker.max_ack_pending_per_subject";
    public static final String MAX_MSGS_PER_SECOND = "broker.max_msgs_per_second";
    public static final String MAX_BYTES_PER_SECOND = "broker.max_bytes_per_second";

    static final String IN_FORCE = "broker.in_force.";

    private Extensions() {}
}
