package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.engine.ConsumerEntry;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.GoTime;
import dev.natsbroker.broker.json.JsonWritable;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * A page of the messages that a consumer tracks, by stream sequence. Immutable.
 *
 * @param total how many match on all pages
 * @param next the first sequence of the next page, if there is one
 * @param inboxes the reply subjects of the consumer's pull requests, by which its clients can be found
 */
record PendingPage(List<Row> messages, int total, @Nullable Long next, List<String> inboxes) {
    static final String RESPONSE = "dev.natsbroker.api.v1.pending_response";

    /** A time is 0 if it does not apply. */
    record Row(long sequence, String state, int deliveries, long activeNanos, long dueNanos) implements JsonWritable {
        @Override
        public void writeTo(JsonGenerator json) {
            json.writeStartObject();
            json.writeNumberProperty("seq", sequence);
            json.writeStringProperty("state", state);
            json.writeNumberProperty("deliveries", deliveries);
            writeTime(json, "last_active", activeNanos);
            writeTime(json, "due", dueNanos);
            json.writeEndObject();
        }

        private static void writeTime(JsonGenerator json, String name, long nanos) {
            if (nanos != 0) {
                json.writeStringProperty(name, GoJson.text(GoTime.ofEpochNanos(nanos)));
            }
        }
    }

    /** Called on the stream's lane. Scans the whole table, because exhausted messages are in no ordered list. */
    static PendingPage of(ConsumerEntry consumer, ListingRequest wanted) {
        PendingMessages pending = consumer.pending();
        Comparator<Integer> bySequence = Comparator.comparingLong(pending::sequence);
        PriorityQueue<Integer> lowest = new PriorityQueue<>(bySequence.reversed());
        long next = Long.MAX_VALUE;
        int total = 0;
        for (int entry = 0; entry < pending.limit(); entry++) {
            if (!pending.isUsed(entry) || wanted.onlyRedelivered && pending.deliveries(entry) == 1) {
                continue;
            }
            total++;
            if (pending.sequence(entry) >= wanted.fromSequence && pending.sequence(entry) < next) {
                lowest.add(entry);
                next = lowest.size() > wanted.limit ? pending.sequence(lowest.remove()) : next;
            }
        }
        List<Row> rows = lowest.stream()
                .sorted(bySequence)
                .map(entry -> rowOf(pending, entry))
                .toList();
        return new PendingPage(rows, total, next == Long.MAX_VALUE ? null : next, consumer.inboxes());
    }

    private static Row rowOf(PendingMessages pending, int entry) {
        long sequence = pending.sequence(entry);
        if (pending.isDeferred(entry)) {
            return new Row(sequence, "deferred", 0, 0, 0);
        }
        long due = pending.isDelayed(entry) ? pending.due(entry) : 0;
        return new Row(sequence, stateOf(pending, entry), pending.deliveries(entry), pending.time(entry), due);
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
        return ApiResponse.of(RESPONSE)
                .member("total", total)
                .member("messages", messages)
                .optional("next", next)
                .optional("inboxes", inboxes.isEmpty() ? null : inboxes)
                .build();
    }
}
