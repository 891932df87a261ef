package dev.natsbroker.broker.jetstream.model;

import java.util.List;
import java.util.Locale;

/** Why a consumer has missed a message that it was due. Stores hold the ordinals, so a new cause goes to the end. */
public enum MissCause {
    MAX_MSGS,
    MAX_BYTES,
    MAX_AGE,
    MAX_MSGS_PER_SUBJECT,
    /** The message's own {@code Nats-TTL}. */
    MSG_TTL,
    /** A later message has replaced it: by a roll-up, or by ending its schedule. */
    ROLLUP,
    PURGE,
    DELETE,
    /** The consumer has given up on it, without a dead letter. */
    MAX_DELIVER;

    /** The causes by their ordinals. */
    public static final List<MissCause> ALL = List.of(values());

    /** The inverse of {@link #label}. */
    public static MissCause ofLabel(String label) {
        return valueOf(label.toUpperCase(Locale.ROOT));
    }

    /** Its name in a consumer's info; for a limit, that of the setting. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
