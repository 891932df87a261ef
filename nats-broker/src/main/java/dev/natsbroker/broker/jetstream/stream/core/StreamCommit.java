package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.FailureText;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.model.PersistMode;
import dev.natsbroker.broker.jetstream.model.StorageType;
import dev.natsbroker.broker.jetstream.store.WritableStore;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Responds to publishers and notifies consumers once a message is durable. All responses of one stream are sent in the order of the messages.
 * Owned by the lane.
 */
public final class StreamCommit implements CommitState, CommitQueue.Waiting {
    /** The field of an acknowledgement which says that the stream has honoured the message's stamp. */
    public static final String ORDERED_FIELD = PublishAcks.ORDERED_FIELD;

    /** The field of an acknowledgement which says that the message's id was known. */
    public static final String DUPLICATE_FIELD = PublishAcks.DUPLICATE_FIELD;

    private static final Consumer<ApiError> NOTHING = why -> {};

    @SuppressWarnings("ArrayRecordComponent") // these records are never compared
    private record InDoubt(long sequence, boolean isOrdered, byte[] reply, ApiError why) {}

    private final StreamContext context;
    private final WritableStore store;
    private final UsageReport usage;
    private final StreamListeners listeners;
    private final CommitQueue queue;
    private final PublishAcks acks;
    private final Duplicates duplicates = new Duplicates();
    private final InOrder inOrder = new InOrder();
    private final Stall stall = new Stall();
    private final boolean memory;
    private final boolean async;
    private long committed;
    /** The log position after the last message that was removed by request. */
    private long removed;

    private boolean signalled;

    /** Null unless failures are {@linkplain #deferFailures deferred}. */
    private @Nullable Queue<InDoubt> inDoubt;

    public StreamCommit(StreamContext context, UsageReport usage, StreamListeners listeners) {
        this.context = context;
        this.store = context.store();
        this.usage = usage;
        this.listeners = listeners;
        this.queue = context.services().commits();
        this.acks = new PublishAcks(context);
        this.memory = context.config().storage() == StorageType.MEMORY
                && !context.host().isReplicated();
        this.async = context.config().persistMode() == PersistMode.ASYNC;
        this.committed = store.lastSequence();
    }

    @Override
    public boolean isActive() {
        return context.isActive();
    }

    @Override
    public long committed() {
        return committed;
    }

    /** For how long the callers have seen messages wait for their commit while none was committed. */
    public Duration stalled() {
        long now = context.services().clock().nanoTime();
        stall.observe(now, committed < store.lastSequence() && !isCommitted(), committed);
        return stall.lengthAt(now);
    }

    /** Acknowledges the message that got {@code sequence} once it is durable (reply length 0: no ack is expected). */
    public void stored(long sequence, byte[] reply, int offset, int length) {
        stored(sequence, false, reply, offset, length);
    }

    /** The same for a message whose stamp was honoured. */
    public void storedInOrder(long sequence, byte[] reply, int offset, int length) {
        stored(sequence, true, reply, offset, length);
    }

    private void stored(long sequence, boolean isOrdered, byte[] reply, int offset, int length) {
        int waiting = context.config().noAck() ? 0 : length;
        if (memory) {
            settleIfFirst(durable(sequence, isOrdered, reply, offset, waiting));
            return;
        }
        if (async && waiting > 0) {
            settleIfFirst(acks.collect(sequence, isOrdered, reply, offset, waiting) && signal());
            waiting = 0;
        }
        queue.await(store.position(), isOrdered ? inOrder : this, sequence, reply, offset, waiting);
    }

    /** Acknowledges a message with further fields, e.g. {@code ,"val":"3"}. */
    public void stored(long sequence, String furtherFields, byte[] reply, int offset, int length) {
        if (length == 0 || context.config().noAck()) {
            stored(sequence, reply, offset, 0);
            return;
        }
        byte[] copy = Arrays.copyOfRange(reply, offset, offset + length);
        stored(sequence, copy, 0, 0);
        answerWhenDurable(() -> acks.stored(sequence, furtherFields, copy, 0, copy.length), copy);
    }

    /**
     * Records that a message was purged, deleted or acknowledged. The remaining messages reveal the removal, so reads wait until it is
     * durable. Removals by limits need no such care: the message that evicted others is newer than they are, and is not visible yet either.
     */
    public void removed() {
        removed = store.position();
    }

    @Override
    public boolean isCommitted(long sequence) {
        return sequence <= committed && (memory || queue.hasReached(removed));
    }

    @Override
    public boolean isCommitted() {
        return memory || queue.hasReached(store.position());
    }

    /** Acknowledges a duplicate of the message {@code original}. */
    public void duplicate(long original, byte[] reply, int offset, int length) {
        if (length == 0 || context.config().noAck()) {
            return;
        }
        if (mayBeDiscarded(original)) {
            refusedAtOnce(failure(), reply, offset, length);
            return;
        }
        long position = store.position();
        // A batch that did not fit leaves sequences after the last message, and no later write may come to make them
        // durable.
        if (isSettled() || queue.isDurable(position)) {
            acks.duplicate(original, reply, offset, length);
        } else {
            queue.await(position, duplicates, original, reply, offset, length);
        }
    }

    /**
     * Rejects a message. If the reason may be a change that is not durable yet, the response waits for that change. "No space" is never such a
     * reason, and the pending changes may themselves be waiting for space.
     */
    public void refused(ApiError error, byte[] reply, int offset, int length) {
        boolean isAnswered = length > 0 && !context.config().noAck();
        if (!isAnswered
                || isSettled() && queue.hasReached(removed)
                || error.is(JetStreamError.INSUFFICIENT_RESOURCES)) {
            refusedAtOnce(error, reply, offset, length);
        } else {
            byte[] copy = Arrays.copyOfRange(reply, offset, offset + length);
            answerWhenDurable(
                    () -> acks.refused(error, copy, 0, copy.length),
                    copy,
                    why -> acks.refused(
                            context.host().isReplicated() || queue.failure() == null ? why : error,
                            copy,
                            0,
                            copy.length));
        }
    }

    /** Sends a rejection to the publisher of {@code message}. */
    public void refused(ApiError error, IncomingMessage message) {
        refused(error, message.reply(), message.replyOffset(), message.replyLength());
    }

    /** Acknowledges a duplicate of a message that another stream has durably stored. */
    public void duplicateIn(String stream, long original, byte[] reply, int offset, int length) {
        if (length > 0 && !context.config().noAck()) {
            acks.duplicateIn(stream, original, reply, offset, length);
        }
    }

    /** Rejects a message for a reason that does not depend on the stream's state. */
    public void refusedAtOnce(ApiError error, byte[] reply, int offset, int length) {
        acks.refused(error, reply, offset, context.config().noAck() ? 0 : length);
    }

    /** Rejects the message with this number in a fast batch, once all that was stored so far is durable. */
    public void refusedInBatch(ApiError error, long number, IncomingMessage message) {
        int start = message.replyOffset();
        byte[] reply = Arrays.copyOfRange(message.reply(), start, start + message.replyLength());
        if (isSettled()) {
            acks.refusedInBatch(error, number, reply);
        } else {
            answerWhenDurable(() -> acks.refusedInBatch(error, number, reply), reply);
        }
    }

    /** Rejects a message that arrived while the lane's queue was full. */
    public void tooMany(byte[] reply, int offset, int length) {
        acks.tooMany(reply, offset, context.config().noAck() ? 0 : length);
    }

    /** Handles a message that was queued for the lane while the stream stopped. If this leader was deposed, the next one may have received it too. */
    public void tooLate(byte[] reply, int offset, int length) {
        ApiError deposed = queue.failure();
        if (deposed == null) {
            acks.noResponders(reply, offset, context.config().noAck() ? 0 : length);
        } else {
            refusedAtOnce(deposed, reply, offset, length);
        }
    }

    /** Acknowledges {@code sequence} with further fields, once all that was stored so far is durable. */
    public void answered(long sequence, String furtherFields, byte[] reply, int offset, int length) {
        if (mayBeDiscarded(sequence)) {
            refusedAtOnce(failure(), reply, offset, length);
        } else if (length > 0 && !context.config().noAck()) {
            byte[] copy = Arrays.copyOfRange(reply, offset, offset + length);
            answerWhenDurable(() -> acks.stored(sequence, furtherFields, copy, 0, copy.length), copy);
        }
    }

    /** Sends {@code payload} to a publisher's reply subject, once all that was stored so far is durable. */
    public void send(byte[] payload, byte[] reply, int offset, int length) {
        if (length == 0) {
            return;
        }
        if (isSettled()) {
            acks.send(PublishAcks.NO_REPLY, payload, reply, offset, length);
        } else {
            byte[] copy = Arrays.copyOfRange(reply, offset, offset + length);
            answerWhenDurable(() -> acks.send(PublishAcks.NO_REPLY, payload, copy, 0, copy.length), copy);
        }
    }

    /** Sends the empty response for a message that waits for the commit of its batch. */
    public void taken(byte[] reply, int offset, int length) {
        if (length > 0 && !context.config().noAck()) {
            acks.send(PublishAcks.NO_REPLY, PublishAcks.NO_REPLY, reply, offset, length);
        }
    }

    /** Runs {@code answer} once everything that was done so far is durable, never if it will not be. */
    public void whenDurable(Runnable answer) {
        whenDurable(answer, NOTHING);
    }

    @Override
    public void whenDurable(Runnable answer, Consumer<ApiError> onFailure) {
        if (memory) {
            answer.run();
        } else {
            queue.await(store.position(), answer, onFailure);
        }
    }

    private void answerWhenDurable(Runnable answer, byte[] reply) {
        answerWhenDurable(answer, reply, why -> acks.refused(why, reply, 0, reply.length));
    }

    private void answerWhenDurable(Runnable answer, byte[] reply, Consumer<ApiError> onFailure) {
        if (memory) {
            answer.run();
        } else {
            queue.await(store.position(), reply, answer, onFailure);
        }
    }

    /** Returns a future that completes with {@code value} once everything that was done so far is durable; it fails if the store fails. */
    public <T> CompletableFuture<T> whenDurable(T value) {
        return memory ? CompletableFuture.completedFuture(value) : queue.future(store.position(), value);
    }

    /** The error for requests after the store has failed. */
    public ApiError failure() {
        ApiError known = queue.failure();
        return known == null ? FailureText.storeFailed(store.writeError()) : known;
    }

    /**
     * Called after the end of a group of changes. A recovery discards a group in which the store has failed, so none of it may be acknowledged,
     * although a roll-up or a consumer keeps such a failure to itself.
     */
    public void requireCompleteGroup() {
        if (store.hasFailed()) {
            throw new JetStreamException(failure());
        }
    }

    /** The journal still syncs the entries of such a group, so to wait for that would prove nothing. */
    private boolean mayBeDiscarded(long sequence) {
        return sequence > committed && store.hasFailed();
    }

    /** The error for a message that has found no space. */
    public ApiError noSpace() {
        return FailureText.noSpace(store.writeError());
    }

    private boolean isSettled() {
        return memory || async || committed >= store.lastSequence();
    }

    @Override
    public boolean durable(long sequence, byte[] reply, int offset, int length) {
        return durable(sequence, false, reply, offset, length);
    }

    private boolean durable(long sequence, boolean isOrdered, byte[] reply, int offset, int length) {
        committed = sequence;
        if (length > 0) {
            acks.collect(sequence, isOrdered, reply, offset, length);
        }
        return signal();
    }

    /** Returns whether {@link #settled} has yet to be requested in this batch. */
    private boolean signal() {
        boolean first = !signalled;
        signalled = true;
        return first;
    }

    @Override
    public void failed(ApiError why, long sequence, byte[] reply, int offset, int length) {
        failed(why, sequence, false, reply, offset, length);
    }

    private void failed(ApiError why, long sequence, boolean isOrdered, byte[] reply, int offset, int length) {
        if (length > 0 && inDoubt != null) {
            inDoubt.add(new InDoubt(sequence, isOrdered, Arrays.copyOfRange(reply, offset, offset + length), why));
        } else {
            acks.refused(why, reply, offset, length);
        }
    }

    /** From now on, messages whose commit this leader does not see are not rejected at once: the next leader may have them. */
    public void deferFailures() {
        inDoubt = new ArrayDeque<>(0);
    }

    /** Whether a publisher waits for the outcome of a deferred message. */
    public boolean hasDeferred() {
        return inDoubt != null && !inDoubt.isEmpty();
    }

    /** Acknowledges the deferred messages up to {@code sequence}, which the next leader has committed. */
    public void committedElsewhere(long sequence) {
        while (inDoubt != null && !inDoubt.isEmpty() && inDoubt.element().sequence <= sequence) {
            InDoubt first = inDoubt.remove();
            acks.stored(first.sequence, first.isOrdered ? ORDERED_FIELD : null, first.reply, 0, first.reply.length);
        }
    }

    /** Rejects the remaining deferred messages, and defers no more. */
    public void rejectDeferred() {
        Queue<InDoubt> deferred = inDoubt;
        inDoubt = null;
        if (deferred != null) {
            deferred.forEach(each -> acks.refused(each.why, each.reply, 0, each.reply.length));
        }
    }

    private void settleIfFirst(boolean first) {
        if (first) {
            queue.settleLater(this);
        }
    }

    /** Records that the last sequence has advanced with no publisher to acknowledge: by a purge beyond the end, a mirror or a fast batch. */
    public void advanced(long sequence) {
        stored(sequence, PublishAcks.NO_REPLY, 0, 0);
    }

    @Override
    public void settled() {
        signalled = false;
        acks.flush();
        usage.flush();
        listeners.committed(committed);
    }

    /** Sends the acknowledgements that would wait for the end of the batch; called when the stream stops. */
    public void flush() {
        acks.flush();
    }

    private final class InOrder implements CommitQueue.Waiting {
        @Override
        public boolean durable(long sequence, byte[] reply, int offset, int length) {
            return StreamCommit.this.durable(sequence, true, reply, offset, length);
        }

        @Override
        public void failed(ApiError why, long sequence, byte[] reply, int offset, int length) {
            StreamCommit.this.failed(why, sequence, true, reply, offset, length);
        }

        @Override
        public void settled() {
            StreamCommit.this.settled();
        }
    }

    private final class Duplicates implements CommitQueue.Waiting {
        @Override
        public boolean durable(long original, byte[] reply, int offset, int length) {
            if (length > 0) {
                acks.duplicate(original, reply, offset, length);
            }
            return false;
        }

        @Override
        public void failed(ApiError why, long original, byte[] reply, int offset, int length) {
            acks.refused(why, reply, offset, length);
        }
    }

    /** The further fields in the acknowledgement of a counter. */
    public static String counterFields(@Nullable String total) {
        return ",\"val\":\"" + total + '"';
    }
}
