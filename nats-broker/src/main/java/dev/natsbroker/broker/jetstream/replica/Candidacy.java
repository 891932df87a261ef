package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.replication.ReplicatedLog;
import java.time.Duration;

/** Tells the log whether this replica may stand for election. Owned by the replica's lane. */
final class Candidacy {
    /** For so long a replica that lacks something leaves an election to complete ones. It may have the only log that can win. */
    private static final Duration INCOMPLETE_DELAY = Duration.ofSeconds(2);

    private final ReplicaContext context;
    private long otherLeaderAt;
    private boolean hasGivenUpTerm;
    private boolean isEligible;

    Candidacy(ReplicaContext context) {
        this.context = context;
        restartDelay();
    }

    void restartDelay() {
        otherLeaderAt = context.clusterClock().nanoTime();
    }

    /** A replica that has given up a term must lose it before it stands again. */
    void gaveUpTerm() {
        hasGivenUpTerm = true;
    }

    void lostTerm() {
        hasGivenUpTerm = false;
    }

    /** @param isPreferred whether the replica lacks nothing, or leads already */
    void update(ReplicatedLog log, boolean isSound, boolean isPreferred) {
        boolean may = isSound && !hasGivenUpTerm && (isPreferred || lacksLeader(log));
        if (may != isEligible) {
            isEligible = may;
            log.eligible(may);
        }
    }

    private boolean lacksLeader(ReplicatedLog log) {
        String leader = log.status().leader();
        if (leader != null && !leader.equals(context.self())) {
            restartDelay();
        }
        return context.clusterClock().hasPassed(INCOMPLETE_DELAY, otherLeaderAt);
    }
}
