package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.jetstream.consumer.DeadLetter;
import dev.natsbroker.broker.jetstream.engine.StreamConsumers;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.stream.Stream;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads and removes the dead letters that a redrive has selected. Owned by the lane of their stream. */
final class RedriveRange {
    /** A dead letter, its sequence among the dead letters, and the stream that it names. */
    record Selected(long sequence, String origin, DeadLetter letter) {}

    private static final int PAGE_MAX = 256;
    private static final int PAGE_BYTES = 256 << 10;
    private static final int PAGES_PER_SECOND = 20;

    private final SubjectFilter filter;
    private final long pageSize;
    private long next;
    private long last;

    RedriveRange(RedriveRequest request) {
        this.filter = SubjectFilter.of(request.filter);
        this.pageSize = request.rate == 0 ? PAGE_MAX : Math.min(PAGE_MAX, 1 + request.rate / PAGES_PER_SECOND);
        this.next = Math.max(1, request.from);
        this.last = request.to == 0 ? Long.MAX_VALUE : request.to;
    }

    /** Fixes the end, so that a message that fails again is not redriven again; returns the number of dead letters. */
    long begin(StreamConsumers stream) {
        stream.requireThere();
        ReadableStore store = stream.stream().store();
        last = Math.min(last, stream.stream().committed());
        long beyond = last < store.lastSequence() ? store.countMatching(filter, last + 1) : 0;
        return next > last ? 0 : store.countMatching(filter, next) - beyond;
    }

    /** The next dead letters; none at the end. */
    List<Selected> nextPage(StreamConsumers stream) {
        stream.requireThere();
        ReadableStore store = stream.stream().store();
        List<Selected> page = new ArrayList<>();
        StoredMessage message = new StoredMessage();
        long bytes = 0;
        while (next <= last && page.size() < pageSize && bytes < PAGE_BYTES) {
            long sequence = store.nextMatching(filter, next);
            next = (sequence == 0 ? last : sequence) + 1;
            if (sequence > 0 && sequence <= last && store.read(sequence, message)) {
                DeadLetter letter = DeadLetter.copyOf(message);
                page.add(new Selected(sequence, letter.stream(), letter));
                bytes += message.headersLength() + message.payloadLength();
            }
        }
        return page;
    }

    /** Removes dead letters unless their stream forbids it; completes when that is durable. */
    static CompletableFuture<Boolean> remove(StreamConsumers consumers, List<Long> sequences) {
        consumers.requireThere();
        Stream stream = consumers.stream();
        if (!stream.config().denyDelete() && !stream.config().sealed()) {
            sequences.stream()
                    .filter(stream.store()::has)
                    .forEach(sequence -> stream.operations().delete(sequence, false));
        }
        return consumers.whenShown(true);
    }
}
