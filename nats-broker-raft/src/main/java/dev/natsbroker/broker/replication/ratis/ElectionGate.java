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
    private final EarlierLeases leases;
    private volatile boolean isSuspended;

    ElectionGate(
            GroupContext group,
            RollbackDetector oldCopies,
            GroupProgress progress,
            Syncer syncer,
            EarlierLeases leases) {
        this.group = group;
        this.oldCopies = oldCopies;
        this.progress = progress;
        this.syncer = syncer;
        this.leases = leases;
    }

    boolean mayVote() {
        return oldCopies.hasHeardMembers() && leases.allowVote(progress.hasHeardLeader());
    }

    boolean mayAskForVotes() {
        return mayLead() && !syncer.isStalled();
    }

    /** An election that has begun goes on beside a slow sync: to repeat it would take several. */
    boolean mayLead() {
        return group.isEligible && !group.isRemoved && !isSuspended && mayVote();
    }

    /** While suspended, this replica's vote requests fail immediately, so that it becomes a follower. */
    void suspend(boolean suspends) {
        isSuspended = suspends;
    }

    boolean isSuspended() {
        return isSuspended;
    }
}
