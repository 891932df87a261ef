package dev.natsbroker.spring.listener;

import io.nats.client.Message;
import java.util.List;

/**
 * One call of a listener, as a {@link ListenerInterceptor} sees it. Owned by the interceptor's thread.
 *
 * @since 0.11.0
 */
public interface ListenerCall {
    /** What a listener is called for. */
    enum Kind {
        /** A core NATS message, as for {@code @Subscribe}. */
        SUBSCRIPTION,
        /** A request to an endpoint of a service. */
        SERVICE,
        /** One message of a stream. */
        STREAM,
        /** One or more messages of a stream. */
        BATCH,
        /** A change in a key-value bucket. */
        BUCKET
    }

    /** The listener's id. For a service, it is followed by a dot and the endpoint's name. */
    String getListenerId();

    /** What the listener is called for. */
    Kind getKind();

    /**
     * The messages of the call; exactly one, except in a batch. A change in a bucket is presented as a message on {@code $KV.<bucket>.<key>} with
     * the value as its data. It has no sender, and no headers except {@code KV-Operation} for a removed key.
     */
    List<Message> getMessages();

    /**
     * Binds a scoped value during {@link #proceed()}. Unlike a value that the interceptor binds itself, it is bound again for a reply that is sent
     * later and for an error reply. A reactive method or a suspend function finds it in Reactor's context, with {@code key} as its key.
     *
     * @throws IllegalStateException if the call has already proceeded
     */
    <T> void bind(ScopedValue<T> key, T value);

    /**
     * Runs the remaining interceptors and the listener's method, and sends the result. A subscription or a service does not wait here for an
     * asynchronous result that is still pending; all other listeners do.
     *
     * @throws Exception the failure of the attempt, which the interceptor may replace with another exception. An exception that concerns only some
     *     messages of a batch keeps its effect.
     * @throws IllegalStateException if it is called twice, on another thread, or after the interceptor has returned
     */
    void proceed() throws Exception;
}
