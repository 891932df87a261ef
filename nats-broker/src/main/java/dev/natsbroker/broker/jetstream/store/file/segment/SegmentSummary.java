package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * What a recovery would compute from the index file of a sealed segment. A stream whose subjects are on disk stores that with them, so that its start
 * reads no index files.
 *
 * <pre>
 *   first u64 | generation u32 | length u32 | messages u64 | bytes u64 | stored u64 | stored bytes u64 | words n u32 | n × deletion bits u64
 * </pre>
 */
record SegmentSummary(
        long first,
        int generation,
        int length,
        long messages,
        long bytes,
        long stored,
        long storedBytes,
        long[] deleted) {

    private static final int FIXED = 52;

    /** The summaries of all segments, which must be written completely. */
    static byte[] encode(List<Segment> segments) {
        List<SegmentSummary> summaries = segments.stream()
                .map(each -> new SegmentSummary(
                        each.first,
                        each.generation,
                        each.written,
                        each.messages,
                        each.bytes,
                        each.stored,
                        each.storedBytes,
                        each.deleted.words()))
                .toList();
        ByteBuffer target = Bytes.wrap(
                new byte
                        [summaries.stream()
                                .mapToInt(each -> FIXED + each.deleted.length * Long.BYTES)
                                .sum()]);
        summaries.forEach(each -> each.put(target));
        return target.array();
    }

    private void put(ByteBuffer target) {
        target.putLong(first).putInt(generation).putInt(length);
        target.putLong(messages)
                .putLong(bytes)
                .putLong(stored)
                .putLong(storedBytes)
                .putInt(deleted.length);
        target.asLongBuffer().put(deleted);
        target.position(target.position() + deleted.length * Long.BYTES);
    }

    /** The summaries by the first sequences of their segments. */
    static Map<Long, SegmentSummary> decode(ByteBuffer source) {
        Map<Long, SegmentSummary> summaries = new HashMap<>();
        while (source.hasRemaining()) {
            SegmentSummary summary = new SegmentSummary(
                    source.getLong(),
                    source.getInt(),
                    source.getInt(),
                    source.getLong(),
                    source.getLong(),
                    source.getLong(),
                    source.getLong(),
                    new long[source.getInt()]);
            source.asLongBuffer().get(summary.deleted);
            source.position(source.position() + summary.deleted.length * Long.BYTES);
            summaries.put(summary.first, summary);
        }
        return summaries;
    }

    /** Whether it describes a segment that ends at {@code last}, with the deletions that newer segments have marked in it. */
    boolean fits(Segment segment, long last) {
        return generation == segment.generation
                && length == segment.length
                && messages == last - first + 1 - segment.deleted.count();
    }

    void count(Segment segment) {
        segment.messages = messages;
        segment.bytes = bytes;
        segment.stored = stored;
        segment.storedBytes = storedBytes;
    }
}
