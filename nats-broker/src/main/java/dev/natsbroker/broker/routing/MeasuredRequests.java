package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.runtime.BrokerClock;
import java.util.Comparator;
import java.util.Iterator;
import java.util.NavigableSet;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Reports measured requests that time out. Thread-safe.
 *
 * <p>All requests have the same threshold, so the oldest expires first and one timer is enough. A timer per request would retain each request
 * for the whole threshold, even after an immediate response.
 */
final class MeasuredRequests {
    /** A measured request has one response, so neither its time nor its number changes. */
    private static final Comparator<OpenRequest> BY_AGE = (one, other) -> {
        int byTime = Long.signum(one.lastNanos.get() - other.lastNanos.get());
        return byTime != 0 ? byTime : Long.compare(one.number.get(), other.number.get());
    };

    private final OpenRequests open;
    private final long thresholdNanos;
    private final BrokerClock clock;
    private final ServiceResponses.Watch watch;
    private final NavigableSet<OpenRequest> waiting = new ConcurrentSkipListSet<>(BY_AGE);
    private final AtomicBoolean isWatched = new AtomicBoolean();

    MeasuredRequests(OpenRequests open, long thresholdNanos, BrokerClock clock, ServiceResponses.Watch watch) {
        this.open = open;
        this.thresholdNanos = thresholdNanos;
        this.clock = clock;
        this.watch = watch;
    }

    /** Starts the timeout of an open request. */
    void add(OpenRequest request) {
        waiting.add(request);
        watchOldest();
    }

    /** Removes a request that completed in time. */
    void remove(OpenRequest request) {
        waiting.remove(request);
    }

    private void watchOldest() {
        if (isWatched.get()) {
            return;
        }
        Iterator<OpenRequest> oldest = waiting.iterator();
        if (oldest.hasNext() && isWatched.compareAndSet(false, true)) {
            watch.at(dueNanos(oldest.next()), this::reportOverdue);
        }
    }

    private void reportOverdue(Router router) {
        long now = clock.nanoTime();
        try {
            for (OpenRequest request : waiting) {
                if (dueNanos(request) - now > 0) {
                    break;
                }
                waiting.remove(request);
                ServiceLatency.Measurement measurement = request.measurement;
                if (open.release(request.number.get(), request, true) && measurement != null) {
                    measurement.timedOut(router);
                }
            }
        } finally {
            isWatched.set(false);
            watchOldest();
        }
    }

    private long dueNanos(OpenRequest request) {
        return request.lastNanos.get() + thresholdNanos;
    }
}
