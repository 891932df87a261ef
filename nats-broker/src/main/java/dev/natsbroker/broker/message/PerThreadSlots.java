package dev.natsbroker.broker.message;

import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * What a receiver keeps for each thread that publishes to it, found by the thread's number ({@link DeliveryBatch#index()}). It is made when
 * the thread comes for the first time, so that threads may be added at any time. Thread-safe; what is found belongs to its thread.
 */
public final class PerThreadSlots<T> {
    private static final Object[] NONE = {};

    private final Supplier<T> maker;
    private final AtomicReference<Object[]> places = new AtomicReference<>(NONE);

    /** @param maker makes what is kept for one thread */
    public PerThreadSlots(Supplier<T> maker) {
        this.maker = maker;
    }

    /** What is kept for the thread with this number. Called on that thread. */
    @SuppressWarnings("unchecked") // only add() fills the places
    public T at(int index) {
        Object[] present = places.get();
        Object found = index < present.length ? present[index] : null;
        return found == null ? add(index) : (T) found;
    }

    /** Shows what is kept for each thread; other threads see it as it was a moment ago. */
    @SuppressWarnings("unchecked") // only add() fills the places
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
