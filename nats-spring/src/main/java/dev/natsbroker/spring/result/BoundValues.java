package dev.natsbroker.spring.result;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The scoped values that interceptors have bound for one call of a listener. A scoped value cannot be read from another thread, so they are kept
 * for the work that goes on there. Filled by the thread of the call, before any other thread gets it.
 */
public final class BoundValues {
    private static final ScopedValue<BoundValues> CURRENT = ScopedValue.newInstance();

    private final Map<ScopedValue<?>, Object> values = new HashMap<>();

    /** Adds a value, or replaces it. */
    public <T> void put(ScopedValue<T> key, T value) {
        values.put(key, value);
    }

    /** A publisher that is resolved within this carrier gets the values in its context. */
    public ScopedValue.Carrier asCurrent() {
        return ScopedValue.where(CURRENT, this);
    }

    /** Also binds the values again. */
    @SuppressWarnings("unchecked") // put() has checked the types
    public ScopedValue.Carrier rebound() {
        ScopedValue.Carrier carrier = asCurrent();
        for (Map.Entry<ScopedValue<?>, Object> each : values.entrySet()) {
            carrier = carrier.where((ScopedValue<Object>) each.getKey(), each.getValue());
        }
        return carrier;
    }

    /** Null outside of an intercepted call. */
    static @Nullable Map<ScopedValue<?>, Object> current() {
        return CURRENT.isBound() ? CURRENT.get().values : null;
    }
}
