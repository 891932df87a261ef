package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceSet;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The response to a {@link RepairRequest}, for the beginning of its range. Little-endian; the sets are written as by {@link SequenceSet#encode}.
 *
 * <pre>
 *   | position u64 | end u64 | deleted | unknown | lost | item | item | …          item: | length u32 | bytes |
 *
 *   DESCRIPTION   the configuration, the note, and the producers
 *   CONSUMERS     for each one four items: id u32, name, configuration, snapshot
 *   IDS           for each one an item: sequence u64 | date i64 | id
 *   MESSAGES      for each one an item: its record
 * </pre>
 */
public final class RepairPage {
    /** Sequences that are known to have no message. */
    final SequenceSet deleted;

    /** Numbers that the other replica lacks as well. A message that it has there is intact, but may be deleted. */
    final SequenceSet unknown;

    /** Sequences that were found on no replica. */
    final SequenceSet lost;

    final List<byte[]> items;

    private final long position;
    private final long end;

    RepairPage(
            long position, long end, SequenceSet deleted, SequenceSet unknown, SequenceSet lost, List<byte[]> items) {
        this.position = position;
        this.end = end;
        this.deleted = deleted;
        this.unknown = unknown;
        this.lost = lost;
        this.items = items;
    }

    /** The position up to which the other replica had applied the log. */
    public long position() {
        return position;
    }

    /** The last number that the page covers. */
    public long end() {
        return end;
    }

    /** {@link #end} of a serialized page. */
    public static long endOf(byte[] answer) {
        return Bytes.getLong(answer, Long.BYTES);
    }

    /** Serializes the page for {@link #read}. */
    public byte[] toBytes() {
        List<byte[]> sets = List.of(deleted.encode(), unknown.encode(), lost.encode());
        int length = 2 * Long.BYTES
                + sets.stream().mapToInt(set -> set.length).sum()
                + items.stream().mapToInt(item -> Integer.BYTES + item.length).sum();
        ByteBuffer bytes = Bytes.wrap(new byte[length]).putLong(position).putLong(end);
        sets.forEach(bytes::put);
        items.forEach(item -> bytes.putInt(item.length).put(item));
        return bytes.array();
    }

    /**
     * Parses the response to a request.
     *
     * @throws RuntimeException if it is malformed
     */
    public static RepairPage read(byte[] answer, RepairRequest request) {
        ByteBuffer bytes = Bytes.wrap(answer);
        RepairPage page = new RepairPage(
                bytes.getLong(),
                bytes.getLong(),
                SequenceSet.decode(bytes),
                SequenceSet.decode(bytes),
                SequenceSet.decode(bytes),
                new ArrayList<>());
        while (bytes.hasRemaining()) {
            page.items.add(Bytes.takeSized(bytes));
        }
        if (page.end < request.from() || page.end > request.to()) {
            throw new IllegalArgumentException("The response ends at " + page.end + ", outside of " + request);
        }
        return page;
    }
}
