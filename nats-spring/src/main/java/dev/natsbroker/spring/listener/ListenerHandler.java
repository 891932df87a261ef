package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.listener.method.ListenerMessage;
import dev.natsbroker.spring.listener.method.ListenerMethod;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Callback that a container invokes for each message. Must be thread-safe if the listener's concurrency is above 1.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
@FunctionalInterface
public interface ListenerHandler {
    /**
     * Handles a message.
     *
     * @return the reply, or a {@code CompletionStage} or {@code Mono} of it; null for none
     */
    @Nullable
    Object handle(ListenerMessage message) throws Exception;

    /** Whether requesters can expect a reply; if not, no error replies are sent either. */
    default boolean repliesToCallers() {
        return true;
    }

    /** Whether a requester gets an empty reply for null, instead of none. */
    default boolean repliesToNull() {
        return false;
    }

    /**
     * Returns a handler that invokes the given method.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    static ListenerHandler of(ListenerMethod method) {
        return MethodHandler.of(method);
    }
}
