package dev.natsbroker.broker.jetstream.api;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.jetstream.engine.ConsumerEntry;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.jetstream.store.SubjectTotals;
import dev.natsbroker.broker.json.GoTime;
import dev.natsbroker.broker.json.JsonStruct;
import dev.natsbroker.broker.json.JsonWritable;
import dev.natsbroker.broker.json.OmitEmpty;
import dev.natsbroker.broker.subject.Subjects;
import java.time.Instant;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.PriorityQueue;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Lists what nats-server only counts: a consumer's pending messages, and one level of a stream's subjects. The endpoints are below {@code $JS.API}, so
 * that existing deny lists cover them. Called on the control lane.
 */
record ListingApi(ApiContext context) {
    private static final int STREAM = 2;
    private static final int CONSUMER = 3;
    private static final int LIMIT_MAX = 256;

    List<ApiEndpoint> endpoints() {
        return List.of(
                ApiEndpoint.of("CONSUMER.PENDING.*.*", PendingPage.RESPONSE, this::pending)
                        .weighing(ApiEndpoint.HEAVY),
                ApiEndpoint.of("STREAM.SUBJECTS.*", SubjectLevel.RESPONSE, this::subjects)
                        .weighing(ApiEndpoint.HEAVY));
    }

    private CompletionStage<ApiResponse> pending(ApiRequest request) {
        PendingRequest wanted = readPending(request);
        return request.entry(STREAM)
                .submit(consumers -> {
                    ConsumerEntry consumer = consumers.require(request.token(CONSUMER));
                    return consumers.whenShown(List.of(consumer), PendingPage.of(consumer, wanted));
                })
                .thenApplyAsync(PendingPage::response, context.writerFor(request));
    }

    private CompletionStage<ApiResponse> subjects(ApiRequest request) {
        SubjectLevel level = new SubjectLevel(readSubjects(request));
        StreamEntry stream = request.entry(STREAM);
        return stream.submit(consumers -> consumers.stream().operations().subjects(level.filter(), level))
                .thenCompose(visited -> stream.submit(consumers -> consumers.whenShown(level)))
                .thenApplyAsync(SubjectLevel::response, context.writerFor(request));
    }

    private static PendingRequest readPending(ApiRequest request) {
        PendingRequest read = request.readStrictly(PendingRequest.class);
        requireLimit(read.limit);
        require(read.from >= 0, "from " + read.from + " must not be negative");
        return read;
    }

    private static SubjectsRequest readSubjects(ApiRequest request) {
        SubjectsRequest read = request.readStrictly(SubjectsRequest.class);
        requireLimit(read.limit);
        require(
                read.prefix.isEmpty() || Subjects.isValid(read.prefix) && Subjects.isLiteral(read.prefix),
                "prefix " + Subjects.quote(read.prefix) + " must be a subject without wildcards");
        return read;
    }

    private static void requireLimit(long limit) {
        require(limit >= 1 && limit <= LIMIT_MAX, "limit " + limit + " must be from 1 to " + LIMIT_MAX);
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new ApiError(400, JetStreamError.BAD_REQUEST.errCode(), otherwise).toException();
        }
    }

    @JsonStruct
    private static final class PendingRequest {
        long from;
        boolean redelivered;
        long limit = LIMIT_MAX;
    }

    @JsonStruct
    private static final class SubjectsRequest {
        String prefix = "";
        String from = "";
        long limit = LIMIT_MAX;
    }

    /**
     * A page of the messages that a consumer tracks, by stream sequence. Immutable.
     *
     * @param total how many match on all pages
     * @param next the first sequence of the next page, if there is one
     * @param inboxes the reply subjects of the consumer's pull requests, by which its clients can be found
     */
    private record PendingPage(
            int total,
            List<Row> messages,
            @OmitEmpty @Nullable Long next,
            @OmitEmpty List<String> inboxes) {
        static final String RESPONSE = "dev.natsbroker.api.v1.pending_response";

        /** A time is null if it does not apply. */
        record Row(
                long seq,
                String state,
                int deliveries,
                @OmitEmpty @Nullable Instant lastActive,
                @OmitEmpty @Nullable Instant due) {}

        /** Called on the stream's lane. Scans the whole table, because exhausted messages are in no ordered list. */
        static PendingPage of(ConsumerEntry consumer, PendingRequest wanted) {
            PendingMessages pending = consumer.pending();
            Comparator<Integer> bySequence = Comparator.comparingLong(pending::sequence);
            PriorityQueue<Integer> lowest = new PriorityQueue<>(bySequence.reversed());
            long next = Long.MAX_VALUE;
            int total = 0;
            for (int entry = 0; entry < pending.limit(); entry++) {
                if (!pending.isUsed(entry) || wanted.redelivered && pending.deliveries(entry) == 1) {
                    continue;
                }
                total++;
                if (pending.sequence(entry) >= wanted.from && pending.sequence(entry) < next) {
                    lowest.add(entry);
                    next = lowest.size() > wanted.limit ? pending.sequence(lowest.remove()) : next;
                }
            }
            List<Row> rows = lowest.stream()
                    .sorted(bySequence)
                    .map(entry -> rowOf(pending, entry))
                    .toList();
            return new PendingPage(total, rows, next == Long.MAX_VALUE ? null : next, consumer.inboxes());
        }

        private static Row rowOf(PendingMessages pending, int entry) {
            long sequence = pending.sequence(entry);
            if (pending.isDeferred(entry)) {
                return new Row(sequence, "deferred", 0, null, null);
            }
            long due = pending.isDelayed(entry) ? pending.due(entry) : 0;
            return new Row(
                    sequence,
                    stateOf(pending, entry),
                    pending.deliveries(entry),
                    timeOf(pending.time(entry)),
                    timeOf(due));
        }

        private static @Nullable Instant timeOf(long nanos) {
            return nanos == 0 ? null : GoTime.ofEpochNanos(nanos);
        }

        private static String stateOf(PendingMessages pending, int entry) {
            if (!pending.isPending(entry)) {
                return "exhausted";
            }
            if (pending.isDead(entry)) {
                return "held";
            }
            if (pending.isQueued(entry)) {
                return "queued";
            }
            return pending.isDelayed(entry) ? "delayed" : "delivered";
        }

        ApiResponse response() {
            return ApiResponse.of(RESPONSE, this);
        }
    }

    /**
     * A page of the tokens that follow a prefix in a stream's subjects, with their totals. It keeps only the lowest tokens, so its memory does not
     * grow with the subjects; the totals are still exact, because a dropped token never returns. Filled on the stream's lane.
     */
    private static final class SubjectLevel implements SubjectTotals {
        static final String RESPONSE = "dev.natsbroker.api.v1.subjects_response";

        private final NavigableMap<byte[], Branch> branches = new TreeMap<>(Arrays::compareUnsigned);
        private final String filter;
        private final int prefixLength;
        private final byte[] from;
        private final long limit;

        /** The lowest token that did not fit. */
        private byte @Nullable [] next;

        SubjectLevel(SubjectsRequest wanted) {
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
}
