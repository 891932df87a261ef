package dev.natsbroker.broker.jetstream.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.jetstream.store.SubjectTotals;
import dev.natsbroker.broker.json.JsonWritable;
import java.util.Arrays;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A page of the tokens that follow a prefix in a stream's subjects, with their totals. It keeps only the lowest tokens, so its memory does not
 * grow with the subjects; the totals are still exact, because a dropped token never returns. Filled on the stream's lane.
 */
final class SubjectLevel implements SubjectTotals {
    static final String RESPONSE = "dev.natsbroker.api.v1.subjects_response";

    private final NavigableMap<byte[], Branch> branches = new TreeMap<>(Arrays::compareUnsigned);
    private final String filter;
    private final int prefixLength;
    private final byte[] from;
    private final long limit;

    /** The lowest token that did not fit. */
    private byte @Nullable [] next;

    SubjectLevel(ListingRequest.OfSubjects wanted) {
        this.filter = wanted.prefix.isEmpty() ? ">" : wanted.prefix + ".>";
        this.prefixLength = filter.getBytes(UTF_8).length - 1;
        this.from = wanted.from.getBytes(UTF_8);
        this.limit = wanted.limit;
    }

    /** The subjects to visit. */
    String filter() {
        return filter;
    }

    @Override
    public boolean subject(byte[] subject, int offset, int length, long count, long first, long last) {
        int start = offset + prefixLength;
        int end = start;
        while (end < offset + length && subject[end] != '.') {
            end++;
        }
        if (isOnPage(subject, start, end)) {
            branches.computeIfAbsent(Arrays.copyOfRange(subject, start, end), Branch::new)
                    .add(count, end == offset + length);
            if (branches.size() > limit) {
                next = branches.lastKey();
                branches.remove(next);
            }
        }
        return true;
    }

    private boolean isOnPage(byte[] subject, int start, int end) {
        return Arrays.compareUnsigned(subject, start, end, from, 0, from.length) >= 0
                && (next == null || Arrays.compareUnsigned(subject, start, end, next, 0, next.length) < 0);
    }

    ApiResponse response() {
        return ApiResponse.of(RESPONSE)
                .member("tokens", List.copyOf(branches.values()))
                .optional("next", next == null ? null : new String(next, UTF_8))
                .build();
    }

    private record Row(String token, long subjects, long messages, long ownMessages) {}

    private static final class Branch implements JsonWritable {
        private final byte[] token;
        private long subjects;
        private long messages;
        private long ownMessages;

        Branch(byte[] token) {
            this.token = token;
        }

        void add(long count, boolean endsHere) {
            subjects++;
            messages += count;
            ownMessages += endsHere ? count : 0;
        }

        @Override
        public Object asJson() {
            return new Row(new String(token, UTF_8), subjects, messages, ownMessages);
        }
    }
}
