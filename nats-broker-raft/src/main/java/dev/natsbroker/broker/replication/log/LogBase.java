package dev.natsbroker.broker.replication.log;

import dev.natsbroker.broker.replication.LogPosition;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * What a log retains of its compacted entries, all of which are committed.
 *
 * @param mark the position of the last compacted entry
 * @param members the last compacted configuration entry; null if nothing is compacted
 */
public record LogBase(LogPosition mark, @Nullable Entry members) {

    static final LogBase START = new LogBase(LogPosition.START, null);

    /** The index of the last compacted entry. */
    public long index() {
        return mark.index();
    }

    /** Serializes the base for {@link #read}. */
    public byte[] toBytes() {
        ByteBuffer bytes = ByteBuffer.allocate(members == null ? 2 * Long.BYTES : 4 * Long.BYTES + members.length());
        bytes.putLong(mark.term()).putLong(mark.index());
        if (members != null) {
            bytes.putLong(members.term())
                    .putLong(members.index())
                    .put(members.data().duplicate());
        }
        return bytes.array();
    }

    /** Reads all that remains of {@code bytes}. */
    public static LogBase read(ByteBuffer bytes) {
        LogPosition mark = new LogPosition(bytes.getLong(), bytes.getLong());
        return new LogBase(
                mark,
                bytes.hasRemaining()
                        ? new Entry(bytes.getLong(), bytes.getLong(), Entry.MEMBERS, bytes.slice())
                        : null);
    }
}
