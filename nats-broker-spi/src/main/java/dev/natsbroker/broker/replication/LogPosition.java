package dev.natsbroker.broker.replication;

/**
 * A position in a replicated log.
 *
 * @param term the term of the leader that wrote the entry
 * @param index increases with each block, not always by one
 */
public record LogPosition(long term, long index) {

    /** Before the first block. */
    public static final LogPosition START = new LogPosition(0, -1);
}
