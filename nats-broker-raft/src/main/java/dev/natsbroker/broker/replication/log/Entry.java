package dev.natsbroker.broker.replication.log;

import dev.natsbroker.broker.replication.LogPosition;
import java.nio.ByteBuffer;

/**
 * A Raft log entry.
 *
 * @param tag {@link #MEMBERS}, or a non-negative value chosen by the proposer
 * @param data backed by an array; its content and position must not be changed
 */
public record Entry(long term, long index, int tag, ByteBuffer data) {

    /** The tag of a configuration entry, which lists the members. */
    public static final int MEMBERS = -1;

    /** The maximum data size of an entry. A larger block is split, and each follower has to reassemble it by copying. */
    public static final int BYTES_MAX = 1 << 20;

    /** The length of its data. */
    public int length() {
        return data.remaining();
    }

    /** The term and index of this entry. */
    public LogPosition mark() {
        return new LogPosition(term, index);
    }
}
