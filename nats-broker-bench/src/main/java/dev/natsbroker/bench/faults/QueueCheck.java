package dev.natsbroker.bench.faults;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/**
 * Checks that every acknowledged job reaches a worker, that every delivered job was sent, and that no job is redelivered after the server has
 * confirmed its ack. Thread-safe.
 */
final class QueueCheck {
    private final Map<String, Long> lastPulledNanos = new ConcurrentHashMap<>();
    private final Map<String, Long> firstConfirmedNanos = new ConcurrentHashMap<>();

    /** Records a delivery with the time of its pull request: a delivery that was in flight during the confirmation is not a violation. */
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
