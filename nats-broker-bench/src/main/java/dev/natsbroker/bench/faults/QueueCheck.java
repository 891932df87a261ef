package dev.natsbroker.bench.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/** Every acknowledged job reaches a worker, none is unsent, and none comes again once the server has confirmed that it is done. Thread-safe. */
final class QueueCheck {
    private final Map<String, Long> lastPulledNanos = new ConcurrentHashMap<>();
    private final Map<String, Long> firstConfirmedNanos = new ConcurrentHashMap<>();

    /** Notes a delivery by the time of its request: one that was under way during the confirmation breaks no promise. */
    void delivered(String job, long pulledNanos) {
        lastPulledNanos.merge(job, pulledNanos, Math::max);
    }

    void confirmed(String job, long nanos) {
        firstConfirmedNanos.merge(job, nanos, Math::min);
    }

    int confirmedCount() {
        return firstConfirmedNanos.size();
    }

    /** To be called when the queue is empty. */
    List<String> violations(Set<String> sent, List<Stored> acknowledged) {
        List<String> found = new ArrayList<>();
        acknowledged.stream()
                .filter(job -> !lastPulledNanos.containsKey(job.text()))
                .forEach(job -> found.add(
                        job.text().strip() + " was acknowledged at " + job.sequence() + " and never delivered"));
        lastPulledNanos.forEach((job, pulled) -> {
            Long confirmed = firstConfirmedNanos.get(job);
            if (!sent.contains(job)) {
                found.add(job.strip() + " was delivered and never sent");
            } else if (confirmed != null && pulled > confirmed) {
                found.add(job.strip() + " came again " + TimeUnit.NANOSECONDS.toMillis(pulled - confirmed)
                        + " ms after it was confirmed");
            }
        });
        return found;
    }
}
