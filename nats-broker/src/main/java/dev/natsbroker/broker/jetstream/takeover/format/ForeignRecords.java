package dev.natsbroker.broker.jetstream.takeover.format;

import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import java.nio.ByteBuffer;

/**
 * A cursor over the intact records of a block. After a damaged record it searches for the next intact one. Not thread-safe.
 *
 * <pre>
 * length u32 | sequence u64 | time i64 | subject length u16 | subject | [header length u32 | headers] | payload | checksum u64
 * bit 31: has headers    bit 63: erased, bit 62: tombstone                                   the checksum omits the three lengths
 * </pre>
 */
final class ForeignRecords {
    static final int LENGTH_MIN = 30;
    static final long SEQUENCE_MASK = -1L >>> 2;

    private static final int SEQUENCE = 4;
    private static final int TIME = 12;
    private static final int SUBJECT_LENGTH = 20;
    private static final int SUBJECT = 22;
    private static final long TOMBSTONE = 1L << 62;

    /** Each offset of a damaged range may look like a long record, so the search hashes at most this multiple of the block. */
    private static final int SEARCH_EFFORT = 16;

    /** The search passes records whose sequence has more bits than any real stream's. */
    private static final int PLAUSIBLE_SEQUENCE_BITS = 48;

    private final byte[] bytes;
    private final ByteBuffer fields;
    private final HighwayHash checksum;
    private final NewMessage message = new NewMessage();
    private long searchBudget;
    private long flags;

    /** The end of the last intact record. */
    private int end;

    private int skippedBytes;

    ForeignRecords(byte[] bytes, HighwayHash checksum) {
        this.bytes = bytes;
        this.fields = Bytes.wrap(bytes);
        this.checksum = checksum;
        this.searchBudget = (long) SEARCH_EFFORT * bytes.length;
    }

    /** Advances to the next intact record; returns whether there is one. */
    boolean next() {
        // The damaged record's own length is tried first, so that its payload is not searched.
        if (take(end) || take(end + lengthAt(end))) {
            return true;
        }
        for (int at = end + 1; at < bytes.length && searchBudget > 0; at++) {
            if (lengthAt(at) > 0 && isPlausible(at) && take(at)) {
                return true;
            }
        }
        return false;
    }

    private boolean isPlausible(int at) {
        return (fields.getLong(at + SEQUENCE) & SEQUENCE_MASK) >>> PLAUSIBLE_SEQUENCE_BITS == 0;
    }

    /** The length of a record at this offset; 0 if none fits there. */
    private int lengthAt(int at) {
        int length = bytes.length - at < LENGTH_MIN ? 0 : fields.getInt(at) & Integer.MAX_VALUE;
        return length >= LENGTH_MIN && length <= bytes.length - at ? length : 0;
    }

    private boolean take(int at) {
        int length = lengthAt(at);
        if (length == 0 || searchBudget <= 0 || !locateParts(at, at + length - Long.BYTES)) {
            return false;
        }
        long hash = checksum.update(bytes, at + SEQUENCE, SUBJECT_LENGTH - SEQUENCE)
                .update(bytes, message.subjectOffset, message.subjectLength)
                .update(bytes, message.headersOffset, message.headersLength + message.payloadLength)
                .digest();
        if (hash != fields.getLong(at + length - Long.BYTES)) {
            searchBudget -= length;
            return false;
        }
        flags = fields.getLong(at + SEQUENCE) & ~SEQUENCE_MASK;
        message.sequence = fields.getLong(at + SEQUENCE) & SEQUENCE_MASK;
        message.timeNanos = fields.getLong(at + TIME);
        skippedBytes += at - end;
        end = at + length;
        return true;
    }

    private boolean locateParts(int at, int payloadEnd) {
        boolean hasHeaders = fields.getInt(at) < 0;
        int subjectLength = Short.toUnsignedInt(fields.getShort(at + SUBJECT_LENGTH));
        int headers = at + SUBJECT + subjectLength + (hasHeaders ? Integer.BYTES : 0);
        int headersLength = hasHeaders && headers <= payloadEnd ? fields.getInt(headers - Integer.BYTES) : 0;
        message.subject(bytes, at + SUBJECT, subjectLength);
        message.headers(bytes, headers, headersLength);
        message.payload(bytes, headers + headersLength, payloadEnd - headers - headersLength);
        return headersLength >= 0 && headersLength <= payloadEnd - headers;
    }

    /** A view of the current record. */
    NewMessage message() {
        return message;
    }

    /** Whether the record is neither erased nor a tombstone. */
    boolean isMessage() {
        return flags == 0 && message.sequence > 0;
    }

    /** Whether the record says that its sequence is deleted. */
    boolean isTombstone() {
        return (flags & TOMBSTONE) != 0;
    }

    /** The damaged bytes before the current record. */
    int skippedBytes() {
        return skippedBytes;
    }

    /** The bytes after the last intact record, once {@link #next} has returned false. */
    int trailingBytes() {
        return bytes.length - end;
    }

    /** The checksum of the last intact record; 0 for none. */
    long lastChecksum() {
        return end == 0 ? 0 : fields.getLong(end - Long.BYTES);
    }
}
