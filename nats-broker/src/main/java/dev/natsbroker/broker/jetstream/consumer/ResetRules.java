package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;

/** Validates the sequence of a consumer reset. */
public final class ResetRules {
    private final ConsumerContext context;

    ResetRules(ConsumerContext context) {
        this.context = context;
    }

    /** The sequence for a reset that goes back at least to {@code sequence}, and to the first unacknowledged message. */
    public long notForward(long sequence) {
        return context.store.query(() -> check(sequence)) > context.state.settledStream() ? 0 : sequence;
    }

    /** The first message from {@code sequence} on that the consumer has passed, and that matches a filter other than the former ones. */
    public OptionalLong firstSkipped(List<String> former, long sequence) {
        List<String> present = context.config().filters();
        List<String> added = new ArrayList<>(present.isEmpty() ? List.of(">") : present);
        added.removeAll(Set.copyOf(former));
        if (former.isEmpty() || added.isEmpty()) {
            return OptionalLong.empty();
        }
        long first = context.store.query(() -> context.store.nextMatching(SubjectFilter.of(added), sequence));
        return first > 0 && first < context.cursor.position() ? OptionalLong.of(first) : OptionalLong.empty();
    }

    /** Returns the sequence to continue at, or throws the API error. */
    long check(long sequence) {
        if (sequence == 0) {
            return context.state.settledStream() + 1;
        }
        long wanted = sequence < 0 ? Long.MAX_VALUE : sequence; // unsigned on the wire
        switch (context.config().deliverPolicy()) {
            case ALL -> {}
            case BY_START_SEQUENCE -> require(wanted >= context.config().optStartSeq(), "below start seq");
            case BY_START_TIME -> {
                Instant time = context.config().optStartTime();
                long first = time == null ? 0 : context.store.firstAtOrAfter(StartPosition.nanos(time));
                require(wanted >= first, "below start time");
            }
            default -> require(false, "not allowed");
        }
        return wanted;
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw JetStreamError.CONSUMER_INVALID_RESET.toException(otherwise);
        }
    }
}
