package dev.natsbroker.broker.jetstream.peer;

import dev.natsbroker.broker.vitals.SyncTimes;

/**
 * The vital signs that a server sends with its heartbeat.
 *
 * @param syncMillis the longest of its recent syncs, including one that still runs
 * @param isDiskSlow whether its syncs have been slow for some time
 * @param isDiskFailing whether it cannot write
 * @param isClockWrong whether its clock differs from those of a majority
 * @param agreedMillis the time since 1970 that it has from a majority; 0 if it has none
 */
public record PeerVitals(
        long syncMillis, boolean isDiskSlow, boolean isDiskFailing, boolean isClockWrong, long agreedMillis) {
    /** Those of a server that was not heard. */
    public static final PeerVitals UNKNOWN = new PeerVitals(0, false, false, false, 0);

    /** Whether another server should lead in its place. */
    public boolean isImpaired() {
        return isDiskSlow || isDiskFailing || isClockWrong;
    }

    /** Whether this server would do better than a leader whose disk is slow or fails. */
    public boolean canRelieve(PeerVitals leader) {
        return leader.isDiskFailing ? !isDiskFailing : isKnownToBeQuick();
    }

    /** Disks that have become slow together are not all reported at the same time. */
    private boolean isKnownToBeQuick() {
        return !equals(UNKNOWN) && !isImpaired() && syncMillis < SyncTimes.SLOW.toMillis() / 2;
    }
}
