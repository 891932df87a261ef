package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.store.SubjectTotals;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * Message counts per subject. Only copied on the stream's lane, which must not be blocked; the thread that writes the response does the
 * sorting and the rest.
 */
final class SubjectCounts implements SubjectTotals {
    private static final int FIRST = 64;

    private byte[] text = new byte[FIRST * 16];
    private int[] ends = new int[FIRST];
    private long[] counts = new long[FIRST];
    private int size;

    @Override
    public boolean subject(byte[] subject, int offset, int length, long count, long first, long last) {
        int start = start(size);
        if (text.length - start < length) {
            text = Arrays.copyOf(text, Math.max(text.length * 2, start + length));
        }
        if (size == ends.length) {
            ends = Arrays.copyOf(ends, size * 2);
            counts = Arrays.copyOf(counts, size * 2);
        }
        System.arraycopy(subject, offset, text, start, length);
        counts[size] = count;
        ends[size++] = start + length;
        return true;
    }

    private int start(int number) {
        return number == 0 ? 0 : ends[number - 1];
    }

    boolean isEmpty() {
        return size == 0;
    }

    /** The indexes of the subjects from {@code offset} on, in byte order. */
    ListPage<Integer> page(long offset, int limit) {
        List<Integer> sorted = IntStream.range(0, size)
                .boxed()
                .sorted((a, b) -> Arrays.compareUnsigned(text, start(a), ends[a], text, start(b), ends[b]))
                .toList();
        return ListPage.of(sorted, offset, limit);
    }

    /** The subjects at these indexes, with their message counts. */
    Map<String, Long> of(List<Integer> numbers) {
        Map<String, Long> part = new LinkedHashMap<>();
        numbers.forEach(number -> part.put(subject(number), counts[number]));
        return part;
    }

    private String subject(int number) {
        int start = start(number);
        return new String(text, start, ends[number] - start, StandardCharsets.UTF_8);
    }
}
