package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.NatsClock;
import org.apiguardian.api.API;

/**
 * Tracks which container's handler or error handler the current thread is running, so that a container that is stopped by its own handler does
 * not wait for that handler.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class CurrentHandler {
    private static final ScopedValue<NatsListenerContainer> OWNER = ScopedValue.newInstance();

    private CurrentHandler() {}

    /** What this runs counts as a handler of {@code container}. It can be kept for all messages. */
    public static ScopedValue.Carrier of(NatsListenerContainer container) {
        return ScopedValue.where(OWNER, container);
    }

    /** The clock of the container whose handler the current thread runs; the system's outside of a container. */
    public static NatsClock clock() {
        return OWNER.isBound() ? OWNER.get().getConnectionFactory().getClock() : NatsClock.system();
    }

    /** Whether the current thread runs a handler of {@code container}. */
    public static boolean isOf(NatsListenerContainer container) {
        return OWNER.isBound() && OWNER.get() == container;
    }
}
