package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.model.QueueLimits;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.stream.check.QueueSpace;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the queue of an MQTT session within its {@link QueueLimits}. The queue is what the consumer has yet to deliver for the first time, so
 * a message in flight is never dropped. Only a queue that may be near a limit gets a {@link QueueTrimmer}. Owned by the lane.
 */
final class QueueLimit implements QueueSpace.Queue {
    private final ConsumerContext context;
    private final PendingCount pendingCount;
    private QueueLimits limits = QueueLimits.DEFAULTS;
    private SubjectFilter filter;

    /** The messages up to this sequence were there before the present limits and filter, or before this leader. */
    private long inheritedTo;

    private @Nullable QueueTrimmer trimmer;

    QueueLimit(ConsumerContext context, PendingCount pendingCount) {
        this.context = context;
        this.pendingCount = pendingCount;
        this.filter = context.filter();
        this.inheritedTo = context.store.lastSequence();
        context.stream.queueSpace().add(this);
    }

    /** Applies a changed configuration of the consumer or its stream; returns whether that affects the queue. */
    @SuppressWarnings("ReferenceEquality") // the context keeps its filter until the subjects change
    boolean configured() {
        QueueLimits wanted = QueueLimits.of(context.stream.config().metadata());
        boolean hasOtherFilter = filter != context.filter();
        if (wanted.equals(limits) && !hasOtherFilter) {
            return false;
        }
        limits = wanted;
        filter = context.filter();
        if (hasOtherFilter && context.cursor.hasList()) {
            deliverFirst(context.cursor.listedSequences());
        }
        remeasure();
        return true;
    }

    /** Called when the queue has changed by more than single messages. */
    void remeasure() {
        inheritedTo = context.store.lastSequence();
        if (trimmer != null) {
            trimmer.restart(limits, inheritedTo);
        }
    }

    /**
     * Makes the cursor repeat the pending messages, before a reset discards them. Moved back, it would return them to the queue, and with them
     * the dropped messages that the stream keeps for other consumers.
     */
    void rewind(long from) {
        PendingMessages pending = context.state.pending();
        LongStream.Builder inFlight = LongStream.builder();
        for (int entry = pending.first(); entry != PendingMessages.NONE; entry = pending.next(entry)) {
            inFlight.add(pending.sequence(entry));
        }
        deliverFirst(LongStream.concat(inFlight.build(), context.cursor.listedSequences())
                .filter(sequence -> sequence >= from));
    }

    private void deliverFirst(LongStream sequences) {
        StoredMessage message = new StoredMessage();
        long[] list = sequences
                .filter(sequence -> context.store.readSubject(sequence, message)
                        && filter.matches(message.buffer(), message.subjectOffset(), message.subjectLength()))
                .toArray();
        context.cursor.moveTo(list, context.cursor.resume());
    }

    /** Drops what exceeds the limits. Called when the consumer has delivered what it can. */
    void enforce() {
        if (trimmer != null || mayExceed(queued())) {
            trimmer().trim();
        }
    }

    private long queued() {
        return pendingCount.value() - context.cursor.listed();
    }

    private QueueTrimmer trimmer() {
        if (trimmer == null) {
            trimmer = new QueueTrimmer(context, pendingCount, limits, inheritedTo);
        }
        return trimmer;
    }

    @Override
    public long size(QueueSpace.Unit unit) {
        return isLimitedIn(unit) && queued() > 0 ? trimmer().measure(unit) : 0;
    }

    @Override
    public long keptMessages(QueueSpace.Unit unit) {
        return isLimitedIn(unit) ? pendingCount.value() + context.ackPending() : 0;
    }

    @Override
    public void cutTo(long size, QueueSpace.Unit unit) {
        if (trimmer != null && isLimitedIn(unit)) {
            trimmer.cutTo(size, unit);
        }
    }

    private boolean isLimitedIn(QueueSpace.Unit unit) {
        return (unit == QueueSpace.Unit.BYTES ? limits.bytes() : limits.messages()) > 0;
    }

    /** Decides without reading a message. Twice {@code max_payload} leaves room for the subject and the store's overhead. */
    private boolean mayExceed(long queued) {
        boolean mayBeTooLarge = limits.bytes() > 0
                && context.store.bytes() > limits.bytes()
                && 2 * queued * context.host.maxPayload() > limits.bytes();
        return mayBeTooLarge
                || (limits.messages() > 0 && queued > limits.messages())
                || (limits.ageSeconds() > 0 && queued > 0);
    }

    /** A matching message was removed from the stream. */
    void removed(long sequence, long bytes) {
        if (trimmer != null) {
            trimmer.removed(sequence, bytes);
        }
    }

    /** What it has dropped since the consumer started on this server; null if nothing. */
    ConsumerProgress.@Nullable Drops drops() {
        return trimmer == null ? null : trimmer.drops();
    }

    void stop() {
        context.stream.queueSpace().remove(this);
        if (trimmer != null) {
            trimmer.stop();
        }
    }
}
