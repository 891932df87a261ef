package dev.natsbroker.broker.jetstream.store.file.format;

import java.util.zip.CRC32C;

/**
 * Finds the next record after a damaged one. It first trusts what the damaged record still provides: its length, then its checksum. Only if
 * the header is useless does it scan byte by byte. A payload may then contain bytes that look like records; real records have ascending
 * sequences and continue to the end or to the next damage. Used by one thread.
 */
final class RecordSearch {
    private final RecordCodec codec;
    private final byte[] bytes;
    private final int length;
    /** Whether the last record may be truncated. */
    private final boolean cut;
    /** The end of the most recently followed run of records. */
    private int endOfRun;

    RecordSearch(RecordCodec codec, byte[] bytes, int length, boolean cut) {
        this.codec = codec;
        this.bytes = bytes;
        this.length = length;
        this.cut = cut;
    }

    /**
     * Returns the end of the damaged record at {@code damaged} and of any damaged records that directly follow.
     *
     * @param last the sequence of the last message before it
     */
    int endOfDamage(int damaged, long last) {
        if (RecordCodec.isPlausible(bytes, damaged, length)) {
            int recordEnd = damaged + RecordCodec.length(bytes, damaged);
            if (isEndOrRecord(recordEnd)) {
                return recordEnd;
            }
        }
        if (length - damaged < RecordCodec.HEADER) {
            return length;
        }
        if (!isHeader(damaged, last)) {
            return firstRecord(damaged + 1, last);
        }
        int byChecksum = endByChecksum(damaged);
        if (byChecksum > 0) {
            return byChecksum;
        }
        long recordEnd = (long) damaged + RecordCodec.length(bytes, damaged);
        if (recordEnd < length) {
            return firstRecord((int) recordEnd, last);
        }
        return cut ? length : firstRecord(damaged + 1, last);
    }

    private boolean isEndOrRecord(int at) {
        return at == length || codec.isIntact(bytes, at, length);
    }

    /** Whether the bytes at {@code at} look like the header of the message that follows {@code last}, wherever that ends. */
    private boolean isHeader(int at, long last) {
        if (length - at < RecordCodec.HEADER) {
            return cut;
        }
        long sequence = RecordCodec.sequence(bytes, at);
        int headers = RecordCodec.headersLength(bytes, at);
        return RecordCodec.kind(bytes, at) >= RecordCodec.MESSAGE
                && RecordCodec.kind(bytes, at) <= RecordCodec.ERASED
                && RecordCodec.length(bytes, at) >= RecordCodec.HEADER
                && headers >= 0
                && headers <= RecordCodec.length(bytes, at)
                && sequence >= last
                && (last == 0 || sequence - last <= SegmentHeader.SPAN_MAX);
    }

    /** The end of a record whose only damage is in its length, which the checksum does not cover; 0 if it is not such a record. */
    private int endByChecksum(int at) {
        int wanted = RecordCodec.checksum(bytes, at);
        CRC32C crc = new CRC32C();
        crc.update(bytes, at + RecordCodec.CHECKED_FROM, RecordCodec.HEADER - RecordCodec.CHECKED_FROM);
        for (int end = at + RecordCodec.HEADER; end <= length; end++) {
            if ((int) crc.getValue() == wanted && isEndOrRecord(end)) {
                return end;
            }
            if (end < length) {
                crc.update(bytes[end]);
            }
        }
        return 0;
    }

    private int firstRecord(int from, long last) {
        int at = from;
        while (at < length) {
            if (codec.isIntact(bytes, at, length) && RecordCodec.sequence(bytes, at) >= last) {
                int next = firstOfRun(at, last);
                if (next > 0) {
                    return next;
                }
                at = endOfRun;
            } else {
                at++;
            }
        }
        return length;
    }

    /**
     * Follows a run of records to its end; returns the first record from which the sequences ascend to there, or 0 if the run ends inside
     * other data.
     */
    private int firstOfRun(int start, long last) {
        int first = start;
        int at = start;
        long before = last;
        while (at < length && codec.isIntact(bytes, at, length)) {
            if (RecordCodec.kind(bytes, at) == RecordCodec.MESSAGE) {
                if (RecordCodec.sequence(bytes, at) <= before) {
                    first = at;
                }
                before = RecordCodec.sequence(bytes, at);
            }
            at += RecordCodec.length(bytes, at);
        }
        endOfRun = at;
        return at == length || isHeader(at, before) || isWipedOut(at) ? first : 0;
    }

    /** Whether a header ends in zeros, which a valid one never does. */
    private boolean isWipedOut(int at) {
        return length - at >= RecordCodec.HEADER && RecordCodec.sequence(bytes, at) == 0;
    }
}
