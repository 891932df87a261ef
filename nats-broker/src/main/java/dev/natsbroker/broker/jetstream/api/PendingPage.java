package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.engine.ConsumerEntry;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.json.GoTime;
import dev.natsbroker.broker.json.OmitEmpty;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * A page of the messages that a consumer tracks, by stream sequence. Immutable.
 *
 * @param total how many match on all pages
 * @param next the first sequence of the next page, if there is one
 * @param inboxes the reply subjects of the consumer's pull requests, by which its clients can be found
 */
record PendingPage(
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
    static PendingPage of(ConsumerEntry consumer, ListingRequest.OfPending wanted) {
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
                sequence, stateOf(pending, entry), pending.deliveries(entry), timeOf(pending.time(entry)), timeOf(due));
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
        return ApiResponse.of(RESPONSE).inline(this).build();
    }
}
