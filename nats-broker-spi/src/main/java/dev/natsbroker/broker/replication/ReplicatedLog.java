package dev.natsbroker.broker.replication;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * This server's replica of a log of blocks. A block is committed when a majority of the members has it on disk, which need not include the
 * leader. Thread-safe; only {@link #close} blocks. Futures complete on any thread.
 */
public interface ReplicatedLog extends AutoCloseable {

    /** Receives the events of a log, one at a time and in their order, on any thread. Must not block. */
    interface Listener {

        /** The log is committed up to {@code index}, and can be read locally up to that index. */
        void committed(long index);

        /** This server has become the leader. All entries of earlier terms are at or before {@code index}, which is committed. */
        void leading(long term, long index);

        /** The oldest unconfirmed block that this server has proposed in its current term is committed, and ends at {@code mark}. */
        void confirmed(LogPosition mark);

        /** This server is no longer the leader. Its unconfirmed blocks may or may not be committed. */
        void deposed();

        /**
         * The other members have compacted blocks that this replica lacks. It resumes after a call to {@link #checkpointed} at or after
         * {@code index}.
         */
        void needsCheckpoint(long index);
    }

    /**
     * Appends a block of any size, which is committed atomically. Of the blocks of one term a prefix is committed, and nothing after that term
     * has ended. Each is either confirmed, or the leader is deposed.
     *
     * @param block ownership passes to the log
     */
    void propose(long term, byte[] block);

    /**
     * Reads the committed blocks after the index of a position: about {@code bytesMax}, and at least one if there is one. Without further
     * blocks the range ends at the commit index, or before a block that is still incomplete.
     *
     * @return fails with a {@link CompactedException} if this replica has compacted them
     */
    CompletableFuture<CommittedBlocks> read(LogPosition after, int bytesMax);

    /** If this server leads, sends the current commit index to {@code server} without the usual delay, because a reader there is waiting. */
    void notifyCommitted(String server);

    /**
     * Reports that the owner's files durably hold everything up to {@code mark}, so that the log may be compacted. The position may come from
     * another replica.
     */
    void checkpointed(LogPosition mark);

    /**
     * Compacts this replica's log up to {@code index}, even if other members lack those entries, and leaves nothing of them in any of its files. The
     * owner's files must durably hold everything up to there.
     *
     * @param index that of a position that this log or another replica's has reported
     * @return fails if that is not possible at the moment: this replica does not have the committed entry yet, or its disk is full
     */
    CompletableFuture<Void> erase(long index);

    /** Sets whether this replica may lead; a leader that may not steps down. It votes in both cases. */
    void eligible(boolean isEligible);

    /**
     * Transfers the leadership to another member. Fails within a few seconds if that member does not take over, and during a membership change.
     *
     * @param reason for the server's log, where it follows "because"
     */
    CompletableFuture<Void> transferLeadership(String server, String reason);

    /**
     * Sets the desired members, which at first are the initial members. While this server leads, it admits those that request to join.
     *
     * @param servers the names of the servers that are admitted
     * @param removed the names of the servers that lose their membership; members that are in neither set stay
     */
    void members(Set<String> servers, Set<String> removed);

    /**
     * The remaining time in which no other server can become leader, unless this one transfers its leadership or steps down; zero if it does
     * not lead. A majority renews the lease with each response, without waiting for disk I/O. An election that had already passed its pre-vote
     * is not covered.
     */
    Duration lease();

    /**
     * The round trip to a majority, if this server leads and their responses arrive only after the {@linkplain #lease lease} that they grant has
     * ended; otherwise zero.
     */
    Duration roundTripBeyondLease();

    /** This replica's current view of its group. */
    GroupStatus status();

    /** Leaves the group until the log is opened again. Blocks on disk I/O. */
    @Override
    void close();
}
