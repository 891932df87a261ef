package dev.natsbroker.broker.jetstream.group;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.Objects;

/**
 * Reads the entries of a block one by one. Big-endian; a position counts the bytes of all entries of the group.
 *
 * <pre>
 *   block   | position before it u64 | entry | entry | …
 *   entry   | length u32 | type i8 | asset u64 | bytes |
 * </pre>
 *
 * <p>Positive types are effects of the store with that number, as in the local journal. The others concern the group.
 */
final class Block {

    /** Creates the store with that number; the bytes are the definition of its stream. */
    static final byte CREATE = -1;
    /** Drops the store with that number; it has one byte if that is one of the {@link FormerCopies} of a stream. */
    static final byte DROP = -2;
    /** The leader acts on the revision of the catalog with that number: no later leader may act on an older one. */
    static final byte FENCE = -3;
    /**
     * A no-op whose commit confirms the leadership. With the number of a store, it says that the {@link #DROP} which follows ends the stream;
     * up to 0.4.0 that has no effect.
     */
    static final byte PROBE = -4;

    /** Creates the store with that number from what each replica has exported from another group; the bytes are a {@link StoreImports.Entry}. */
    static final byte IMPORT = -5;

    static final int HEADER_BYTES = 8;
    static final int ENTRY_HEADER_BYTES = 13;

    private static final VarHandle INTS = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);
    private static final VarHandle LONGS = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);

    private final byte[] array;
    private final int limit;

    /** The position that offset 0 of the array would have. */
    private final long origin;

    private int at;
    private int end;

    Block(ByteBuffer block) {
        int start = block.arrayOffset() + block.position();
        this.array = block.array();
        this.limit = start + block.remaining();
        this.end = start + HEADER_BYTES;
        this.origin = block.getLong(block.position()) - end;
    }

    /** Moves to the next entry; returns whether there is one. */
    boolean next() {
        if (end >= limit) {
            return false;
        }
        at = end;
        int length = (int) INTS.get(array, at);
        end = Objects.checkFromIndexSize(offset(), length, limit) + length;
        return true;
    }

    /** Moves to the next {@link #CREATE} or {@link #IMPORT}; returns whether there is one. */
    boolean nextNewStore() {
        while (next()) {
            if (type() == CREATE || type() == IMPORT) {
                return true;
            }
        }
        return false;
    }

    /** The position after the current entry; initially the position before the block. */
    long position() {
        return origin + end;
    }

    int length() {
        return end - offset();
    }

    byte type() {
        return array[at + Integer.BYTES];
    }

    long asset() {
        return (long) LONGS.get(array, at + Integer.BYTES + 1);
    }

    byte[] array() {
        return array;
    }

    int offset() {
        return at + ENTRY_HEADER_BYTES;
    }

    byte[] copy() {
        return Arrays.copyOfRange(array(), offset(), offset() + length());
    }
}
