package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.store.RangeVisitor;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/** The deleted sequences of a stream, as ranges: collected on the stream's lane, expanded by the thread that writes the response. */
final class DeletedSequences implements RangeVisitor {
    /** The most that are listed: a response must stay below a client's pending limit. */
    static final int SHOWN_MAX = 1_000_000;

    private long[] bounds = new long[32];
    private int size;

    @Override
    public void range(long from, long to) {
        if (size == bounds.length) {
            bounds = Arrays.copyOf(bounds, size * 2);
        }
        bounds[size++] = from;
        bounds[size++] = to;
    }

    /** The lowest sequences. */
    List<Long> first() {
        return IntStream.range(0, size / 2)
                .boxed()
                .flatMapToLong(i -> LongStream.rangeClosed(bounds[2 * i], bounds[2 * i + 1]))
                .limit(SHOWN_MAX)
                .boxed()
                .toList();
    }
}
