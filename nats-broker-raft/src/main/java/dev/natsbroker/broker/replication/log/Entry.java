package dev.natsbroker.broker.replication.log;

import dev.natsbroker.broker.replication.LogPosition;
import java.nio.ByteBuffer;

/**
 * An entry of a log.
 *
 * @param tag {@link #MEMBERS}, or whatever the proposer has chosen that is not negative
 * @param data backed by an array; nobody changes it or moves its position
 */
public record Entry(long term, long index, int tag, ByteBuffer data) {

    /** The tag of an entry that says who the members are. */
    public static final int MEMBERS = -1;

    /** The limit for the data of an entry. A larger block is split, and each follower has to copy it together again. */
    public static final int BYTES_MAX = 1 << 20;

    /** The length of its data. */
    public int length() {
        return data.remaining();
    }

    /** Its place. */
    public LogPosition mark() {
        return new LogPosition(term, index);
    }
}
