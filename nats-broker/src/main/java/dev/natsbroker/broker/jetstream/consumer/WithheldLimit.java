package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.model.DeliverPolicy;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a consumer does when {@linkplain WithheldMessages withheld messages} have filled its limit. It skips them if that removes nothing from
 * the stream, if it does not insist on an ack for each, and if it knows of no reader who may have them. Otherwise it stands. Owned by the lane.
 */
final class WithheldLimit {
    /** Takes the place of {@code max_ack_pending} for a consumer without acks. */
    static final int WITHOUT_ACKS = 1_000;

    private final ConsumerContext context;

    /** From this sequence on, each message that the consumer has passed was either sent or withheld; 0 before one is sent. */
    private long firstSent;

    /** The consumer's position when it has last reached the limit. */
    private long reachedAt = -1;

    private long reachedNanos;
    private boolean hasSkipped;

    WithheldLimit(ConsumerContext context) {
        this.context = context;
    }

    void sent(long sequence) {
        if (firstSent == 0) {
            firstSent = sequence;
        }
    }

    /** The consumer passes messages in another way, as by a reset or a new filter. */
    void forgetSent() {
        firstSent = 0;
    }

    /** A consumer with an unlimited {@code max_ack_pending} goes beyond it, until it is short of heap. */
    long max() {
        return context.maxAckPending() > 0 ? context.maxAckPending() : WITHOUT_ACKS;
    }

    boolean isReached() {
        return context.withheld.waitingCount() >= max();
    }

    /** For how long the consumer has stood at the limit; null if it does not. */
    @Nullable
    Duration standing(long nowNanos) {
        return isReached() && reachedAt == context.state.deliveredStream()
                ? Duration.ofNanos(nowNanos - reachedNanos)
                : null;
    }

    /** Called at the limit, when all present readers were denied. Returns whether the consumer goes on. */
    boolean trySkip(long nowNanos) {
        if (reachedAt != context.state.deliveredStream()) {
            reachedAt = context.state.deliveredStream();
            reachedNanos = nowNanos;
        }
        if (hasJobs() || awaitsOtherReaders(nowNanos) || knowsPermittedReader()) {
            return false;
        }
        skipAll();
        return true;
    }

    private boolean hasJobs() {
        AckPolicy policy = context.config().ackPolicy();
        return !context.isKeptByLimits()
                || policy == AckPolicy.FLOW_CONTROL
                || (policy == AckPolicy.EXPLICIT
                        && (context.config().maxDeliver() <= 0 || context.deadLetterSubject() != null));
    }

    /** A low limit is reached before another reader has had its turn. */
    private boolean awaitsOtherReaders(long nowNanos) {
        return !hasSkipped
                && context.withheld.waitingCount() < WITHOUT_ACKS
                && nowNanos - reachedNanos < context.config().ackWaitNanos();
    }

    private boolean knowsPermittedReader() {
        if (context.withheld.wereAnyWanted()) {
            return true;
        }
        if (firstSent == 0 || context.config().deliverPolicy() == DeliverPolicy.LAST_PER_SUBJECT) {
            return false;
        }
        Map.Entry<Long, String> oldest = context.withheld.first();
        long earlier = context.store.nextMatching(SubjectFilter.of(List.of(oldest.getValue())), firstSent);
        return earlier != 0 && earlier < oldest.getKey();
    }

    private void skipAll() {
        context.refused(
                Level.WARN,
                RefusalCause.DELIVERY_DENIED,
                "skips " + context.withheld.waitingCount()
                        + " messages that its receivers are denied; they stay in the stream. Allow their subjects, or exclude them by the consumer's filter");
        while (context.withheld.waitingCount() > 0) {
            long sequence = context.withheld.first().getKey();
            context.withheld.remove(sequence);
            int entry = context.state.pending().find(sequence);
            if (entry != PendingMessages.NONE) {
                context.state.ack(entry);
            }
        }
        hasSkipped = true;
        forgetSent();
    }
}
