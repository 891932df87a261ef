package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.jetstream.store.RangeVisitor;
import dev.natsbroker.broker.jetstream.store.file.subjects.LiveMessages;
import java.io.IOException;

/** The live messages of a stream's segments, read from their indexes. Owned by the stream's lane. */
record SegmentMessages(Segments segments, ChainSearch chains) implements LiveMessages {

    @Override
    public void forEach(Visitor visitor) throws IOException {
        for (Segment segment : segments.all()) {
            SegmentIndex index = segment.messages == 0 ? null : segments.indexOf(segment);
            for (int i = segment.deleted.nextClear(0);
                    index != null && i < segment.entries();
                    i = segment.deleted.nextClear(i + 1)) {
                int local = index.locals[i];
                visitor.message(
                        index.names.bytes(), index.names.offset(local), index.names.length(local), segment.first + i);
            }
        }
    }

    @Override
    public void forEachRange(RangeVisitor visitor) {
        for (long from = segments.nextLive(1); from != 0; ) {
            long gap = segments.nextGap(from);
            visitor.range(from, gap - 1);
            from = segments.nextLive(gap);
        }
    }

    @Override
    public long lastBetween(byte[] subject, int offset, int length, long from, long to) {
        chains.between(from, to).addChain(subject, offset, length, from, to, 0);
        return chains.last();
    }
}
