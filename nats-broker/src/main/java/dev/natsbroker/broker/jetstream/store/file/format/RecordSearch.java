package dev.natsbroker.broker.jetstream.store.file.format;

import java.util.zip.CRC32C;

/**
 * Finds the record after a damaged one. What the damaged one still tells is believed first: its length, then its checksum. Only where its
 * header means nothing each byte is looked at, and then a message may hold bytes that pass for records: those that truly are have rising
 * sequences, and go on to the end or to the next damage. Used by one thread.
 */
final class RecordSearch {
    private final RecordCodec codec;
    private final byte[] bytes;
    private final int length;
    /** Whether the last record may be there in part. */
    private final boolean cut;
    /** Where the records end that were followed last. */
    private int endOfRun;

    RecordSearch(RecordCodec codec, byte[] bytes, int length, boolean cut) {
        this.codec = codec;
        this.bytes = bytes;
        this.length = length;
        this.cut = cut;
    }

    /**
     * Where the damaged record at {@code damaged} ends, with those that are damaged after it.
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

    /** Whether what stands there reads like the header of the message that follows {@code last}, wherever that ends. */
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

    /** The end of a record of which only the length is damaged, which the checksum does not cover; 0 if it is none. */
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

    /** Follows records to where they end; returns the first of those whose sequences rise up to there, 0 if they end within something else. */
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

    /** Whether a header is zero at its end, which none ever is. */
    private boolean isWipedOut(int at) {
        return length - at >= RecordCodec.HEADER && RecordCodec.sequence(bytes, at) == 0;
    }
}
