package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.core.NatsConnectionFactory;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.context.SmartLifecycle;

/**
 * Receives messages for one listener. It starts after the connections and stops before them; it also starts while the server is unavailable,
 * and begins receiving once connected.
 *
 * <p>Thread-safe.
 *
 * @since 0.1.0
 */
public interface NatsListenerContainer extends SmartLifecycle {
    /** The lifecycle phase of all listeners, which start late and stop early. The phase of connections is {@code Integer.MIN_VALUE / 2 + 1000}. */
    int PHASE = Integer.MAX_VALUE - 100;

    /** How long a call of a handler may run before the listener reports it as hung, unless that is configured. */
    Duration DEFAULT_HANG_THRESHOLD = Duration.ofMinutes(5);

    /** Id of the listener, unique in its registry. */
    String getId();

    /** The kind of listener: {@code core}, {@code jetstream}, {@code kv} or {@code service}. */
    String getKind();

    /** The factory of the connection that this container uses. */
    NatsConnectionFactory getConnectionFactory();

    /** Name of the connection. */
    default String getConnectionName() {
        return getConnectionFactory().getName();
    }

    /** The message sources: subjects as declared, a stream and a consumer, or a bucket. */
    List<String> getSources();

    /** The lifecycle state. */
    ListenerState getState();

    /** Stops accepting messages until {@link #resume()}. What happens to messages published meanwhile depends on the kind of listener. */
    void pause();

    /** Resumes accepting messages. */
    void resume();

    /**
     * Makes a running JetStream listener handle the messages again that were stored at {@code time} or later. No message is skipped, whatever
     * the time. Blocks for the server.
     *
     * @throws UnsupportedOperationException if it is another kind of listener
     * @throws IllegalStateException if it is not running
     * @throws dev.natsbroker.spring.NatsException if the server does not move its consumer
     * @since 0.5.0
     */
    default void replayFrom(Instant time) {
        throw new UnsupportedOperationException("Listener '" + getId() + "' is of the kind " + getKind()
                + ", and only a JetStream listener can replay");
    }

    /** Whether it was paused and not resumed since. */
    boolean isPaused();

    /**
     * Why the listener cannot consume although it should: it failed to start, its stream, consumer or bucket is missing, it lacks a permission,
     * or its handler hangs. Null if it can, or is paused or stopped. Does not block.
     */
    default @Nullable String getProblem() {
        return null;
    }

    /** Returns a snapshot of the listener's state and statistics. A JetStream listener waits up to a second for the server to report its lag. */
    ListenerSnapshot getSnapshot();

    @Override
    default int getPhase() {
        return PHASE;
    }
}
