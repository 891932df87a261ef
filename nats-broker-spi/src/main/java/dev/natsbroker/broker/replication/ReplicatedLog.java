package dev.natsbroker.broker.replication;

import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * This server's replica of a log of blocks. A block is committed when a majority of the members has it on disk. Thread-safe; only
 * {@link #close} blocks. Futures complete on any thread.
 */
public interface ReplicatedLog extends AutoCloseable {

    /** Receives the events of a log, one at a time and in their order, on any thread. Must not block. */
    interface Listener {

        /** The log is committed up to {@code index}, and can be read here up to there. */
        void committed(long index);

        /** This server leads. Everything of earlier terms lies at or before {@code index}, which is committed. */
        void leading(long term, long index);

        /** The oldest unconfirmed block that this server has proposed in its present term is committed, and ends at {@code mark}. */
        void confirmed(LogPosition mark);

        /** This server leads no more. Its unconfirmed blocks may be committed or not. */
        void deposed();

        /** The others have forgotten blocks that this replica lacks: it continues after a {@link #checkpointed} at or after {@code index}. */
        void needsCheckpoint(long index);
    }

    /**
     * Appends a block of any size, which is committed whole or not at all. Of the blocks of one term a prefix is committed, and nothing after
     * that term has ended. Each is either confirmed, or the leader is deposed.
     *
     * @param block belongs to the log from now on
     */
    void propose(long term, byte[] block);

    /**
     * Reads the committed blocks after the index of a mark: about {@code bytesMax}, and at least one if there is one. Without further blocks
     * the piece ends where the log is committed; only a block that is still incomplete holds that back.
     *
     * @return fails with a {@link CompactedException} if this replica does not have them any more
     */
    CompletableFuture<CommittedBlocks> read(LogPosition after, int bytesMax);

    /** A reader on that server waits: while this server leads, it tells it of the present commit without the usual delay. */
    void tellCommitted(String server);

    /** The owner's files durably hold everything up to {@code mark}, so that the log may forget it. The mark may come from another replica. */
    void checkpointed(LogPosition mark);

    /** Whether this replica may lead; a leader that may not steps down. It votes in both cases. */
    void eligible(boolean isEligible);

    /** Makes another member the leader. Fails within a few seconds if that member does not take over, and while the members change. */
    CompletableFuture<Void> transferLeadership(String server);

    /**
     * Sets who belongs to the group; at first the founders do. While this server leads, it admits those of them that ask for it.
     *
     * @param servers the names of the servers that are admitted
     * @param removed the names of the servers that lose their membership; members that are in neither set stay
     */
    void members(Set<String> servers, Set<String> removed);

    /**
     * For how long from now no other server begins to lead, unless this one hands over or steps down; zero if it does not lead. A majority
     * renews it with each answer, and does not wait for its disks to do so. An election that had passed its pre-vote before is not covered.
     */
    Duration lease();

    /** What this replica knows of its group now. */
    GroupStatus status();

    /** Leaves the group until the log is opened again. Waits for the device. */
    @Override
    void close();
}
