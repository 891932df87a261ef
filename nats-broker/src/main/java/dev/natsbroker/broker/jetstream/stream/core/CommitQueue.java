package dev.natsbroker.broker.jetstream.stream.core;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.UnknownOutcomeException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A FIFO queue of publish acks and API responses that wait for a log position to become durable. Each log has its own queue, so that no
 * response waits for an unrelated log. Owned by the lane; nothing is allocated for a waiting message.
 *
 * <p>If the log {@linkplain #fail fails}, all waiters for positions that are not durable are rejected.
 */
public final class CommitQueue {
    /** Runs a task when a position is durable, or another one when it is known that it will not be. */
    private record Answer(Runnable task, Consumer<ApiError> onFailure) implements Waiting {
        @Override
        public boolean durable(long sequence, byte[] reply, int offset, int length) {
            task.run();
            return false;
        }

        @Override
        public void failed(ApiError why, long sequence, byte[] reply, int offset, int length) {
            onFailure.accept(why);
        }
    }

    /** Responds to a publisher, unless {@link #rejectPublishers} has done that. */
    private record PublishAnswer(Runnable task, Consumer<ApiError> onFailure) implements Waiting {
        @Override
        public boolean durable(long sequence, byte[] reply, int offset, int length) {
            if (length > 0) {
                task.run();
            }
            return false;
        }

        @Override
        public void failed(ApiError why, long sequence, byte[] reply, int offset, int length) {
            if (length > 0) {
                onFailure.accept(why);
            }
        }
    }

    /** Is notified when an entry is durable. */
    interface Waiting {
        /**
         * The message with {@code sequence} is durable; the publisher expects its ack at {@code reply} (length 0: it expects none).
         *
         * @return whether {@link #settled} is to be called at the end of the batch
         */
        boolean durable(long sequence, byte[] reply, int offset, int length);

        /** The message will not become durable; the publisher expects its response at {@code reply} (length 0: it expects none). */
        void failed(ApiError why, long sequence, byte[] reply, int offset, int length);

        /** Called at the end of a batch in which something became durable. */
        default void settled() {}
    }

    private static final byte[] NO_REPLY = {};
    private static final Consumer<ApiError> NOTHING = why -> {};

    private long[] positions = new long[1024];
    private long[] sequences = new long[1024];
    private int[] replyLengths = new int[1024];
    /** Whether an entry has the same waiter as the one before it, and so none of its own: storing a reference incurs a GC write barrier. */
    private boolean[] sharesWaiter = new boolean[1024];

    private final ArrayDeque<Waiting> waiting = new ArrayDeque<>(1024);
    private int head;
    private int count;

    /** The reply subjects of all entries, concatenated. */
    private byte[] replies = new byte[32 << 10];

    private int repliesStart;
    private int repliesEnd;

    private final List<Waiting> touched = new ArrayList<>();
    private final List<Runnable> unlogged = new ArrayList<>();
    private boolean isBlockIncomplete;
    private boolean isBlockFull;
    private final Consumer<Throwable> onFailure;
    private long durablePosition;
    private @Nullable ApiError failure;
    private long durableAtFailure;

    /**
     * Creates an empty queue.
     *
     * @param onFailure receives exceptions thrown by a waiter; later waiters still run
     */
    public CommitQueue(Consumer<Throwable> onFailure) {
        this.onFailure = onFailure;
    }

    /** Runs {@code answer} once the log is durable up to {@code position}; at once if it is, never if the position is lost. */
    public void await(long position, Runnable answer) {
        await(position, answer, NOTHING);
    }

    /** Runs {@code answer} once {@code position} is durable, or {@code onFailure} if the position is lost. */
    void await(long position, Runnable answer, Consumer<ApiError> onFailure) {
        if (isDurable(position)) {
            answer.run();
        } else {
            await(position, new Answer(answer, onFailure), 0, NO_REPLY, 0, 0);
        }
    }

    /** The same for the response to a publisher at {@code reply}. */
    void await(long position, byte[] reply, Runnable answer, Consumer<ApiError> onFailure) {
        if (isDurable(position) || reply.length == 0) {
            await(position, answer, onFailure);
        } else {
            await(position, new PublishAnswer(answer, onFailure), 0, reply, 0, reply.length);
        }
    }

    /** Whether {@code position} is durable and nothing else waits, so that a response sent now is in order. */
    boolean isDurable(long position) {
        return count == 0 && hasReached(position);
    }

    /** Whether {@code position} is durable. */
    boolean hasReached(long position) {
        return position <= durablePosition && lossOf(position) == null;
    }

    /**
     * Returns a future that completes with {@code value} once the log is durable up to {@code position}, and at once if it is, regardless of
     * other waiters. Fails with an {@link UnknownOutcomeException} if the position is lost.
     */
    public <T> CompletableFuture<T> future(long position, T value) {
        if (hasReached(position)) {
            return CompletableFuture.completedFuture(value);
        }
        ApiError loss = lossOf(position);
        if (loss != null && count == 0) { // the log may have left its lane, in which case no further batch ends here
            return CompletableFuture.failedFuture(new UnknownOutcomeException(loss));
        }
        CompletableFuture<T> durable = new CompletableFuture<>();
        await(
                position,
                () -> durable.complete(value),
                why -> durable.completeExceptionally(new UnknownOutcomeException(why)));
        return durable;
    }

    /** Notifies {@code stream} once {@code position} is durable. Copies the reply subject. */
    void await(long position, Waiting stream, long sequence, byte[] reply, int offset, int length) {
        if (count == positions.length) {
            grow();
        }
        int slot = (head + count) & (positions.length - 1);
        positions[slot] = position;
        sequences[slot] = sequence;
        replyLengths[slot] = length;
        sharesWaiter[slot] = waiting.peekLast() == stream;
        if (!sharesWaiter[slot]) {
            waiting.addLast(stream);
        }
        count++;
        keepReply(reply, offset, length);
    }

    private void keepReply(byte[] reply, int offset, int length) {
        if (replies.length - repliesEnd < length) {
            int used = repliesEnd - repliesStart;
            byte[] target = used + length > replies.length / 2 ? new byte[(used + length) * 2] : replies;
            System.arraycopy(replies, repliesStart, target, 0, used);
            replies = target;
            repliesStart = 0;
            repliesEnd = used;
        }
        System.arraycopy(reply, offset, replies, repliesEnd, length);
        repliesEnd += length;
    }

    private void grow() {
        int capacity = positions.length;
        long[] newPositions = new long[capacity * 2];
        long[] newSequences = new long[capacity * 2];
        int[] newLengths = new int[capacity * 2];
        boolean[] newShares = new boolean[capacity * 2];
        for (int i = 0; i < count; i++) {
            int slot = (head + i) & (capacity - 1);
            newPositions[i] = positions[slot];
            newSequences[i] = sequences[slot];
            newLengths[i] = replyLengths[slot];
            newShares[i] = sharesWaiter[slot];
        }
        positions = newPositions;
        sequences = newSequences;
        replyLengths = newLengths;
        sharesWaiter = newShares;
        head = 0;
    }

    /** Releases the waiters up to {@code position}, which is now durable. */
    public void durable(long position) {
        durablePosition = position;
        release();
    }

    private void release() {
        while (count > 0) {
            long position = positions[head];
            ApiError why = lossOf(position);
            if (why == null && position > durablePosition) {
                break;
            }
            releaseFirst(why);
        }
        forgetRepliesIfEmpty();
    }

    /** Why {@code position} will never be durable, or null. */
    private @Nullable ApiError lossOf(long position) {
        return position > durableAtFailure ? failure : null;
    }

    private void releaseFirst(@Nullable ApiError why) {
        Waiting first = waiting.getFirst();
        long sequence = sequences[head];
        int replyLength = replyLengths[head];
        int replyOffset = repliesStart;
        head = (head + 1) & (positions.length - 1);
        count--;
        if (count == 0 || !sharesWaiter[head]) {
            waiting.removeFirst();
        }
        repliesStart += replyLength;
        try {
            if (why != null) {
                first.failed(why, sequence, replies, replyOffset, replyLength);
            } else if (first.durable(sequence, replies, replyOffset, replyLength)) {
                touched.add(first);
            }
        } catch (RuntimeException | Error e) {
            onFailure.accept(e);
        }
    }

    private void forgetRepliesIfEmpty() {
        if (count == 0) {
            repliesStart = 0;
            repliesEnd = 0;
        }
    }

    /**
     * Marks the log as failed: every position that is not durable yet is lost. Current and future waiters are rejected with {@code why} at the
     * end of a batch, not now, because a stream may be in the middle of a change.
     */
    public void fail(ApiError why) {
        if (failure == null) {
            failure = why;
            durableAtFailure = durablePosition;
        }
    }

    /**
     * Sends {@code why} to the publishers that wait, because nobody knows how long that would last. Their entries stay, without a reply subject,
     * since the messages may yet become durable. Called between changes.
     */
    public void rejectPublishers(ApiError why) {
        byte[] subjects = Arrays.copyOfRange(replies, repliesStart, repliesEnd);
        repliesStart = repliesEnd;
        Iterator<Waiting> waiters = List.copyOf(waiting).iterator();
        int entries = count;
        int entry = 0;
        int offset = 0;
        while (entry < entries) {
            Waiting waiter = waiters.next();
            do {
                int slot = slotOf(entry);
                int length = replyLengths[slot];
                replyLengths[slot] = 0;
                if (length > 0) {
                    reject(waiter, why, sequences[slot], subjects, offset, length);
                }
                offset += length;
            } while (++entry < entries && sharesWaiter[slotOf(entry)]);
        }
    }

    private int slotOf(int entry) {
        return (head + entry) & (positions.length - 1);
    }

    private void reject(Waiting waiter, ApiError why, long sequence, byte[] reply, int offset, int length) {
        try {
            waiter.failed(why, sequence, reply, offset, length);
        } catch (RuntimeException | Error e) {
            onFailure.accept(e);
        }
    }

    /** The failure of the log, or null. */
    public @Nullable ApiError failure() {
        return failure;
    }

    /** Calls {@link Waiting#settled} of {@code stream} at the end of the batch, for what is durable without a journal. */
    void settleLater(Waiting stream) {
        touched.add(stream);
    }

    /** Runs {@code logging} once before the next write of the log, so that what it logs is committed with all that is logged so far. */
    public void logLater(Runnable logging) {
        unlogged.add(logging);
    }

    /** Like {@link #logLater}, and the log's current block does not end before that, so that a crash keeps all of it or nothing. */
    public void logInSameBlock(Runnable logging) {
        isBlockIncomplete = true;
        logLater(logging);
    }

    /** Logs what the current block lacks. Called between changes. */
    public void completeBlock() {
        if (isBlockIncomplete) {
            logAll();
        }
    }

    /** Called in the middle of a change, when the block is full; returns whether it has to wait for {@link #completeBlockIfFull}. */
    public boolean extendsFullBlock() {
        isBlockFull = isBlockIncomplete;
        return isBlockIncomplete;
    }

    /** Lets a block end that had to be extended. Called between changes. */
    public void completeBlockIfFull() {
        if (isBlockFull) {
            logAll();
        }
    }

    /** Runs the tasks deferred by {@link #logLater}. */
    public void logAll() {
        for (int i = 0; i < unlogged.size(); i++) {
            try {
                unlogged.get(i).run();
            } catch (RuntimeException | Error e) {
                onFailure.accept(e);
            }
        }
        unlogged.clear();
        isBlockIncomplete = false;
        isBlockFull = false;
    }

    /**
     * Rejects the waiters for lost positions, and calls {@link Waiting#settled} on all that requested it. The lane calls it at the end of each
     * batch.
     *
     * @return whether there were any
     */
    public boolean settle() {
        if (failure != null && count > 0) {
            release();
        }
        if (touched.isEmpty()) {
            return false;
        }
        for (int i = 0; i < touched.size(); i++) {
            settle(touched.get(i));
        }
        touched.clear();
        return true;
    }

    private void settle(Waiting stream) {
        try {
            stream.settled();
        } catch (RuntimeException | Error e) {
            onFailure.accept(e);
        }
    }

    /** Whether nothing waits. */
    public boolean isEmpty() {
        return count == 0;
    }

    /** How many entries wait. */
    public int size() {
        return count;
    }
}
