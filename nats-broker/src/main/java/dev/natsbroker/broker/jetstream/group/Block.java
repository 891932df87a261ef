package dev.natsbroker.broker.jetstream.group;

import java.nio.ByteBuffer;
import java.util.Arrays;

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
    /** A no-op whose commit confirms the leadership. */
    static final byte PROBE = -4;

    /** Creates the store with that number from what each replica has exported from another group; the bytes are a {@link StoreImports.Entry}. */
    static final byte IMPORT = -5;

    static final int HEADER_BYTES = 8;
    static final int ENTRY_HEADER_BYTES = 13;

    private final ByteBuffer bytes;
    private int at = -1;
    private int end = HEADER_BYTES;

    Block(ByteBuffer block) {
        this.bytes = block.slice();
    }

    /** Moves to the next entry; returns whether there is one. */
    boolean next() {
        if (end >= bytes.limit()) {
            return false;
        }
        at = end;
        end = at + ENTRY_HEADER_BYTES + length();
        return true;
    }

    /** The position after the current entry; initially the position before the block. */
    long position() {
        return bytes.getLong(0) + end - HEADER_BYTES;
    }

    int length() {
        return bytes.getInt(at);
    }

    byte type() {
        return bytes.get(at + Integer.BYTES);
    }

    long asset() {
        return bytes.getLong(at + Integer.BYTES + 1);
    }

    byte[] array() {
        return bytes.array();
    }

    int offset() {
        return bytes.arrayOffset() + at + ENTRY_HEADER_BYTES;
    }

    byte[] copy() {
        return Arrays.copyOfRange(array(), offset(), offset() + length());
    }
}
