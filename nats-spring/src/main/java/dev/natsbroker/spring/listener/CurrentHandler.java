package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.NatsClock;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Tracks which container's handler or error handler the current thread is running, so that a container that is stopped by its own handler does
 * not wait for that handler.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class CurrentHandler {
    private static final ThreadLocal<@Nullable NatsListenerContainer> OWNER = new ThreadLocal<>();

    private CurrentHandler() {}

    /** Marks the current thread as running a handler of {@code container}; returns the value to pass to {@link #leave}. */
    public static @Nullable NatsListenerContainer enter(NatsListenerContainer container) {
        NatsListenerContainer before = OWNER.get();
        OWNER.set(container);
        return before;
    }

    /** The handler has returned. */
    public static void leave(@Nullable NatsListenerContainer before) {
        OWNER.set(before); // a removal would make the next message create the thread's entry again
    }

    /** The clock of the container whose handler the current thread runs; the system's outside of a container. */
    public static NatsClock clock() {
        NatsListenerContainer container = OWNER.get();
        return container == null
                ? NatsClock.system()
                : container.getConnectionFactory().getClock();
    }

    /** Whether the current thread runs a handler of {@code container}. */
    public static boolean isOf(NatsListenerContainer container) {
        return OWNER.get() == container;
    }
}
