package dev.natsbroker.spring.event;

import org.jspecify.annotations.Nullable;
import org.springframework.context.ApplicationEvent;

/**
 * Event published when a listener is started, paused, resumed or stopped, or cannot receive messages. Published after the change, on the
 * thread that made it. The source is the listener's container.
 *
 * @since 0.1.0
 */
public final class NatsListenerEvent extends ApplicationEvent {
    private static final long serialVersionUID = 1L;

    private final String listenerId;
    private final String kind;
    private final String connectionName;
    private final Type type;
    private final @Nullable Throwable failure;

    /** The event type. */
    public enum Type {
        /** The listener is receiving messages, unless paused; a JetStream listener may still be waiting for its stream. */
        STARTED,
        /** The listener accepts no more messages. */
        PAUSED,
        /** The listener accepts messages again. */
        RESUMED,
        /** The listener accepts no more messages, and its handlers have finished. */
        STOPPED,
        /** The listener failed to start, or is running but cannot receive and keeps retrying. */
        FAILED
    }

    /** Creates an event for the listener {@code listenerId}; {@code failure} is only for {@link Type#FAILED}. */
    public NatsListenerEvent(
            Object source,
            String listenerId,
            String kind,
            String connectionName,
            Type type,
            @Nullable Throwable failure) {
        super(source);
        this.listenerId = listenerId;
        this.kind = kind;
        this.connectionName = connectionName;
        this.type = type;
        this.failure = failure;
    }

    /** Id of the listener. */
    public String getListenerId() {
        return listenerId;
    }

    /** The kind of listener: {@code core}, {@code jetstream}, {@code kv} or {@code service}. */
    public String getKind() {
        return kind;
    }

    /** Name of its connection. */
    public String getConnectionName() {
        return connectionName;
    }

    /** The event type. */
    public Type getType() {
        return type;
    }

    /** The cause of the failure; null unless the type is {@link Type#FAILED}. */
    public @Nullable Throwable getFailure() {
        return failure;
    }

    @Override
    public String toString() {
        return "NatsListenerEvent[listenerId=" + listenerId + ", kind=" + kind + ", connectionName=" + connectionName
                + ", type=" + type + (failure == null ? "" : ", failure=" + failure) + "]";
    }
}
