package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.NatsClock;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The calls of a handler that have not ended. Thread-safe. */
final class RunningCalls {
    /** Most listeners have one call at a time, which this saves from being hashed. */
    private final AtomicReference<@Nullable Call> one = new AtomicReference<>();

    private final Set<Call> further = ConcurrentHashMap.newKeySet();
    private final NatsClock clock;

    RunningCalls(NatsClock clock) {
        this.clock = clock;
    }

    /** One call. */
    final class Call {
        private final long beganNanos = clock.nanoTime();

        void end() {
            if (!one.compareAndSet(this, null)) {
                further.remove(this);
            }
        }
    }

    Call begin() {
        Call call = new Call();
        if (!one.compareAndSet(null, call)) {
            further.add(call);
        }
        return call;
    }

    /** How long the oldest call has been running; zero if there is none. */
    Duration longest() {
        long now = clock.nanoTime();
        return Duration.ofNanos(Stream.concat(Stream.ofNullable(one.get()), further.stream())
                .mapToLong(call -> now - call.beganNanos)
                .max()
                .orElse(0));
    }
}
