package dev.natsbroker.broker.replication.ratis;

/**
 * Decides whether this replica may take part in an election now. Ratis runs the elections; a closed gate only withholds their packets, as a
 * network might. Thread-safe.
 */
final class ElectionGate {

    private final GroupContext group;
    private final RollbackDetector oldCopies;
    private final GroupProgress progress;
    private final Syncer syncer;
    private final long leaseEndNanos;
    private volatile boolean isSuspended;

    /** @param mayHaveGrantedLease whether the replica may have replied to a leader just before this start */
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

    /** Once it has heard from a leader, Ratis honors that leader's lease by itself. */
    boolean mayVote() {
        return oldCopies.hasHeardMembers() && (progress.hasHeardLeader() || System.nanoTime() - leaseEndNanos >= 0);
    }

    boolean mayAskForVotes() {
        return group.isEligible && !group.isRemoved && !isSuspended && !syncer.isStalled() && mayVote();
    }

    /** While suspended, this replica's vote requests fail immediately, so that it becomes a follower. */
    void suspend(boolean suspends) {
        isSuspended = suspends;
    }

    boolean isSuspended() {
        return isSuspended;
    }
}
