package dev.natsbroker.broker.replication.ratis;

/**
 * Whether this replica may take part in an election now. Ratis holds the elections; a closed gate only keeps their packets back, as a
 * network may. Thread-safe.
 */
final class ElectionGate {

    private final GroupContext group;
    private final RollbackDetector oldCopies;
    private final GroupProgress progress;
    private final Syncer syncer;
    private final long leaseEndNanos;
    private volatile boolean isSuspended;

    /** @param mayHaveGrantedLease whether the replica may have answered a leader just before this start */
    ElectionGate(
            GroupContext group,
            RollbackDetector oldCopies,
            GroupProgress progress,
            Syncer syncer,
            boolean mayHaveGrantedLease) {
        this.group = group;
        this.oldCopies = oldCopies;
        this.progress = progress;
        this.syncer = syncer;
        this.leaseEndNanos = System.nanoTime() + (mayHaveGrantedLease ? group.nanos(RatisSettings.LEASE_TICKS + 1) : 0);
    }

    /** Once it has heard a leader, Ratis keeps that leader's lease by itself. */
    boolean mayVote() {
        return oldCopies.hasHeardMembers() && (progress.hasHeardLeader() || System.nanoTime() - leaseEndNanos >= 0);
    }

    boolean mayAskForVotes() {
        return group.isEligible && !group.isRemoved && !isSuspended && !syncer.isStalled() && mayVote();
    }

    /** While it is suspended, this replica's requests for votes fail at once, so that it becomes a follower. */
    void suspend(boolean suspends) {
        isSuspended = suspends;
    }

    boolean isSuspended() {
        return isSuspended;
    }
}
