package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.NatsClock;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** The calls of a handler that have not ended. Thread-safe. */
final class RunningCalls {
    private final Set<Call> calls = ConcurrentHashMap.newKeySet();
    private final NatsClock clock;

    RunningCalls(NatsClock clock) {
        this.clock = clock;
    }

    /** One call. */
    final class Call {
        private final long beganNanos = clock.nanoTime();

        void end() {
            calls.remove(this);
        }
    }

    Call begin() {
        Call call = new Call();
        calls.add(call);
        return call;
    }

    /** How long the oldest call has been running; zero if there is none. */
    Duration longest() {
        long now = clock.nanoTime();
        return Duration.ofNanos(
                calls.stream().mapToLong(call -> now - call.beganNanos).max().orElse(0));
    }
}
