package dev.natsbroker.broker.jetstream.replica;

import dev.natsbroker.broker.replication.ReplicatedLog;
import java.time.Duration;

/** Notifies the log whether this replica may become a candidate. Owned by the replica's lane. */
final class Candidacy {
    /** How long an incomplete replica leaves an election to complete ones. It may have the only log that can win. */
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

    /** A replica that has abandoned a term must lose it before it becomes a candidate again. */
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
        return context.clusterClock().hasPassed(context.clusterClock().scaled(INCOMPLETE_DELAY), otherLeaderAt);
    }
}
