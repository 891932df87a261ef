package dev.natsbroker.broker.jetstream.blob;

import java.nio.ByteBuffer;

/**
 * Finds the records of messages in the blocks of a log. A block may arrive in parts, which can end anywhere. Owned by the log's writer.
 *
 * <pre>
 *   entry   | length u32 | type i8 | stream u64 | bytes |      big-endian
 * </pre>
 */
final class BlockScan {
    private static final int HEADER_BYTES = 13;
    private static final int TYPE_AT = 4;
    private static final int STREAM_AT = 5;

    /** The beginning of a header that the last part has cut. */
    private final ByteBuffer cutHeader = ByteBuffer.allocate(HEADER_BYTES);

    /** The record that the last part has cut, if {@link #isInRecord}. */
    private final Piece cutRecord = new Piece();

    private boolean isInRecord;

    /** The bytes up to the next header. */
    private int remaining;

    /** Whether a whole block has an entry of at least this length. */
    static boolean hasEntryOf(int length, ByteBuffer block, int prefixBytes) {
        int at = block.position() + prefixBytes;
        while (at < block.limit()) {
            int entryLength = block.getInt(at);
            if (entryLength >= length) {
                return true;
            }
            at += HEADER_BYTES + entryLength;
        }
        return false;
    }

    /** Expects the first part of a block, whose entries follow {@code prefixBytes}. */
    void beginBlock(int prefixBytes) {
        cutHeader.clear();
        isInRecord = false;
        remaining = prefixBytes;
    }

    /** Replaces {@code found} by the pieces in the next part. A record whose head is cut is left out. */
    void scan(ByteBuffer part, Pieces found) {
        found.clear();
        int at = passBytes(part, part.position(), found);
        while (at < part.limit()) {
            at = passBytes(part, passHeader(part, at), found);
        }
    }

    private int passHeader(ByteBuffer part, int at) {
        int bytes = Math.min(cutHeader.remaining(), part.limit() - at);
        if (bytes < HEADER_BYTES) {
            passCutHeader(part.slice(at, bytes));
            return at + bytes;
        }
        int start = at + HEADER_BYTES;
        remaining = part.getInt(at);
        isInRecord = part.get(at + TYPE_AT) == RecordHead.ENTRY_TYPE
                && Math.min(remaining, part.limit() - start) >= RecordHead.BYTES
                && RecordHead.length(part, start) == remaining
                && RecordHead.isMessage(part, start);
        if (isInRecord) {
            cutRecord.set(part.getLong(at + STREAM_AT), part, start);
        }
        return start;
    }

    private void passCutHeader(ByteBuffer bytes) {
        isInRecord = false;
        if (!cutHeader.put(bytes).hasRemaining()) {
            remaining = cutHeader.clear().getInt(0);
        }
    }

    private int passBytes(ByteBuffer part, int at, Pieces found) {
        int bytes = Math.min(remaining, part.limit() - at);
        if (isInRecord && bytes > 0) {
            Piece piece = found.add();
            piece.copyRecordOf(cutRecord);
            piece.cut(cutRecord.recordLength - remaining, at, bytes);
        }
        remaining -= bytes;
        return at + bytes;
    }
}
