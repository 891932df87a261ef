package dev.natsbroker.spring.listener;

import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Observes message processing, e.g. for metrics and traces. Called by the threads that run the handlers.
 *
 * @since 0.1.0
 */
@FunctionalInterface
public interface ListenerObservation {
    /** A no-op observation. */
    ListenerObservation NONE = (container, source, message) -> Processing.NONE;

    /**
     * Called before a message is processed.
     *
     * @param source the listener's subject pattern or stream; never the message's own subject, to keep cardinality low
     * @param message the received message
     */
    Processing start(NatsListenerContainer container, String source, Message message);

    /**
     * Called before a batch is processed; by default, {@link #start} with its first message.
     *
     * @since 0.11.0
     */
    default Processing startBatch(NatsListenerContainer container, String source, List<Message> messages) {
        return start(container, source, messages.getFirst());
    }

    /**
     * Sends a listener's result to a {@code @SendTo} subject, as part of the processing that is current.
     *
     * @param template the pattern of the subject
     * @param headers those of the result, which {@code send} sends; the trace is added to them
     */
    default void send(String subject, String template, Headers headers, Runnable send) {
        send.run();
    }

    /** The processing of one message. {@link #stop} is called once, perhaps on another thread than {@link #enter}. */
    interface Processing {
        /** A no-op instance. */
        Processing NONE = new Processing() {
            @Override
            public Scope enter() {
                return Scope.NONE;
            }

            @Override
            public void stop(@Nullable Throwable failure) {}
        };

        /** Makes the processing current for the calling thread until the scope is closed. */
        Scope enter();

        /** Called when processing has finished; {@code failure} is null on success. */
        void stop(@Nullable Throwable failure);
    }

    /** As long as it is open, the processing is current for the thread that opened it. */
    @FunctionalInterface
    interface Scope extends AutoCloseable {
        /** A no-op scope. */
        Scope NONE = () -> {};

        @Override
        void close();
    }
}
