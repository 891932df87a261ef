package dev.natsbroker.broker.message;

import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * A receiver's state for each thread that publishes to it, indexed by {@link DeliveryBatch#index()}. A slot is created on a thread's first
 * access, so threads may be added at any time. Thread-safe; each value is owned by its thread.
 */
public final class PerThreadSlots<T> {
    private static final Object[] NONE = {};

    private final Supplier<T> maker;
    private final AtomicReference<Object[]> places = new AtomicReference<>(NONE);

    /**
     * Creates empty slots.
     *
     * @param maker creates the state of one thread
     */
    public PerThreadSlots(Supplier<T> maker) {
        this.maker = maker;
    }

    /** The state of the thread with this index. Called on that thread. */
    @SuppressWarnings("unchecked") // only add() fills the slots
    public T at(int index) {
        Object[] present = places.get();
        Object found = index < present.length ? present[index] : null;
        return found == null ? add(index) : (T) found;
    }

    /** Visits the state of each thread; other threads may see slightly stale values. */
    @SuppressWarnings("unchecked") // only add() fills the slots
    public void forEach(Consumer<T> action) {
        Arrays.stream(places.get()).filter(Objects::nonNull).forEach(kept -> action.accept((T) kept));
    }

    private T add(int index) {
        T made = maker.get();
        places.updateAndGet(present -> {
            Object[] next = Arrays.copyOf(present, Math.max(present.length, index + 1));
            next[index] = made;
            return next;
        });
        return made;
    }
}
