package dev.natsbroker.broker.mqtt.session;

import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A stored message from its arrival at the session until the client has acknowledged it. */
final class OutboxEntry {

    /** Where it comes from. */
    interface EntrySource {

        /** It was sent for the first time on this connection. */
        default void sent(OutboxEntry entry) {}

        /** The client has it with QoS 2: the record that is stored next must say so. */
        default void received(OutboxEntry entry) {}

        /** Whether version 3.1.1 gets it again on the same connection after {@code ack_wait}. */
        default boolean allowsResend() {
            return true;
        }

        /** It need never be sent again. */
        void settled(OutboxEntry entry);
    }

    final EntrySource source;
    final long sequence;
    final String ackSubject;

    /** Null once it is settled, or if the client does not get it. */
    @Nullable
    OutboundPublish publish;

    long sentNanos;

    OutboxEntry(EntrySource source, long sequence, String ackSubject, @Nullable OutboundPublish publish) {
        this.source = source;
        this.sequence = sequence;
        this.ackSubject = ackSubject;
        this.publish = publish;
    }

    OutboundPublish packet() {
        return Objects.requireNonNull(publish);
    }
}
