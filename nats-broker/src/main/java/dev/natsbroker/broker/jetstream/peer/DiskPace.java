package dev.natsbroker.broker.jetstream.peer;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;

/**
 * How slowly the cluster writes, by the syncs that its servers report. Waits for a write follow it. Those that detect a silent server do not,
 * since no heartbeat waits for a disk.
 *
 * @param syncMillis what a sync takes that a quorum may need
 */
public record DiskPace(long syncMillis) {
    /** The usual timeouts allow for this much. */
    private static final long SLOW_MILLIS = 400;
    /** A sync that hangs must not make requests hang. */
    private static final long MILLIS_MAX = 10_000;
    /** For each second of a timeout: an election, which gets four seconds, takes up to ten syncs. */
    private static final int SYNCS_PER_SECOND = 3;

    /** The pace of servers whose syncs take so many milliseconds. Of three or more, a quorum does without the slowest. */
    static DiskPace of(List<Long> online) {
        return new DiskPace(online.stream()
                .sorted(Comparator.reverseOrder())
                .skip(online.size() > 2 ? 1 : 0)
                .findFirst()
                .orElse(0L));
    }

    public boolean isSlow() {
        return syncMillis >= SLOW_MILLIS;
    }

    /** Lengthens a timeout that waits for a commit, an election or new files. */
    public Duration allow(Duration timeout) {
        return isSlow()
                ? timeout.plusMillis(timeout.toMillis() * SYNCS_PER_SECOND * Math.min(syncMillis, MILLIS_MAX) / 1_000)
                : timeout;
    }
}
