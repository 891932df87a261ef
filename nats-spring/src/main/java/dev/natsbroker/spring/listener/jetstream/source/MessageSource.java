package dev.natsbroker.spring.listener.jetstream.source;

import io.nats.client.Message;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Supplies the messages of a container between {@link #open} and {@link #close}. Single-use. */
public interface MessageSource {
    /** Starts receiving; messages may reach the sink before this returns. */
    void open();

    /** Stops receiving. When this returns, every message that the server had sent has reached the sink. May be called twice. */
    void close();

    /** Signals capacity for one more message. Called by handler threads after each message. */
    void released();

    /** Called periodically with the current time, to check timeouts. */
    void tick(long nowNanos);

    /** Called after a reconnect to the same or another server. */
    void reconnected();

    /** Why the source receives nothing although its consumer may exist; null if nothing is known to be wrong. Does not block. */
    @Nullable
    String problem();

    /** Receives the messages of a source. */
    interface Sink {
        /** Accepts a message, waiting for capacity if the queue is bounded; returns false if it was not accepted. Called by one thread at a time. */
        boolean accept(Message message);

        /** Accepts the messages of a pack, like {@link #accept}; returns false if one was not accepted. */
        default boolean acceptAll(List<Message> messages) {
            boolean accepted = true;
            for (Message message : messages) {
                accepted &= accept(message);
            }
            return accepted;
        }

        /** Reports the consumer's delivery count from a heartbeat. Called by one thread at a time, like {@link #accept}. */
        default void delivered(long count) {}

        /** Reports that the consumer may be gone, for {@code reason}; does not block. */
        void lost(String reason);
    }
}
