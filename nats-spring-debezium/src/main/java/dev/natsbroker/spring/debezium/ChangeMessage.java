package dev.natsbroker.spring.debezium;

import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * A record as a message. No two are equal, since each has its own array.
 *
 * @param table the subject without its last token
 * @param key that token
 * @param operation Debezium's letter; null if the record is no envelope
 * @param place null if the message gets no id
 */
record ChangeMessage(
        String table,
        String key,
        @Nullable String operation,
        byte[] payload,
        @Nullable LogPlace place,
        Instant time) {
    /** One that only stands for a subject, to look that up. */
    static ChangeMessage on(String subject) {
        int dot = subject.lastIndexOf('.');
        String key = subject.substring(dot + 1);
        return new ChangeMessage(
                subject.substring(0, dot),
                key,
                key.equals(Tokens.ALL_ROWS) ? Envelopes.TRUNCATE : null,
                new byte[0],
                null,
                Instant.EPOCH);
    }

    String subject() {
        return table + "." + key;
    }

    boolean isTruncation() {
        return Envelopes.TRUNCATE.equals(operation);
    }

    boolean lacksKey() {
        return key.equals(Tokens.NO_KEY);
    }

    /** The message key, which orders and partitions; null for none. */
    @Nullable
    String messageKey() {
        return lacksKey() || isTruncation() ? null : key;
    }

    /** The rows of a table without a key share a subject, but in a snapshot they have no order. */
    boolean isOrdered() {
        return !(lacksKey() && Envelopes.READ.equals(operation));
    }

    /** Whether it says that a row is gone: a delete event or a tombstone. */
    boolean isDelete() {
        return Envelopes.DELETE.equals(operation) || payload.length == 0;
    }
}
