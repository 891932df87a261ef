package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.client.SerialTask;
import io.nats.client.Message;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import reactor.core.publisher.FluxSink;
import reactor.core.publisher.Operators;
import reactor.core.scheduler.Schedulers;

/**
 * Passes pulled messages to a subscriber, which may block, and decides how many more may be pulled. The partitions of a stream share one, and take
 * turns for its places. Thread-safe.
 */
final class PullBuffer {
    /** So many messages may wait for a subscriber of unknown speed, while their ack wait runs. */
    private static final int WINDOW = 100;

    /** For a fast subscriber that has asked for so many. An unbounded demand says nothing about what it can handle in time. */
    private static final int FAST_WINDOW = 1_000;

    /** A subscriber is fast while it takes {@link #WINDOW} messages within this time. */
    private static final long FAST_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private static final int WINDOW_BYTES = 4 << 20;
    private static final int ROOM_CHECK_INTERVAL = 16;

    private final FluxSink<Pulled> sink;
    private final BooleanSupplier isPaused;
    private final LongSupplier clock;
    private final Queue<Pulled> queue = new ConcurrentLinkedQueue<>();
    private final RangeAcks acks = new RangeAcks();
    private final SerialTask emitting = new SerialTask(ReactiveThreads.SUBSCRIBERS, this::emit);

    /** The queued messages, and the one that is being emitted. */
    private final AtomicInteger held = new AtomicInteger();

    /** The places of messages that were requested from the server, and have not arrived. */
    private final AtomicInteger reserved = new AtomicInteger();

    /** The loops that wait for places, in their order. */
    private final Queue<SerialTask> waiting = new ConcurrentLinkedQueue<>();

    /** The partitions whose next messages may have been returned by an earlier subscription. */
    private final Set<SerialTask> redelivering = ConcurrentHashMap.newKeySet();

    private final AtomicInteger openInboxes = new AtomicInteger();
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private volatile boolean isClosed;

    /** The size of the largest recent message; assumed to be large at first. */
    private volatile long largestBytes = 1 << 20;

    /** The sink's own count lags while another thread emits what the sink has queued. */
    private final AtomicLong demand = new AtomicLong();

    private volatile boolean isFast;
    private volatile @Nullable Throwable failure;
    private volatile long emitted;
    private long lapNanos;
    private long restartedNanos;

    PullBuffer(FluxSink<Pulled> sink, BooleanSupplier isPaused, LongSupplier clock) {
        this.sink = sink;
        this.isPaused = isPaused;
        this.clock = clock;
        this.lapNanos = clock.getAsLong();
        this.restartedNanos = lapNanos;
        sink.onCancel(acks::endOnThisThread); // the application may close the connection next
    }

    /** Called by the dispatcher. */
    void add(List<Message> messages, Duration ackWait) {
        held.addAndGet(messages.size());
        long now = clock.getAsLong();
        long largest = largestBytes;
        for (Message message : messages) {
            largest = Math.max(
                    largest / 2,
                    message.getData().length
                            + (message.hasHeaders() ? message.getHeaders().serializedLength() : 0));
            queue.add(new Pulled(message, ackWait, now));
        }
        largestBytes = Math.max(1, largest);
        emitting.trigger();
        if (isClosed) { // the inbox may have been closed while the dispatcher had them
            ReactiveThreads.SENDS.execute(this::giveBack);
        }
    }

    void request(long count) {
        demand.accumulateAndGet(count, Operators::addCap);
        proceed();
    }

    /** Called when the demand has grown, or a pause has ended. */
    void proceed() {
        if (queue.isEmpty()) {
            runNext();
        } else {
            emitting.trigger();
        }
    }

    void fail(Throwable cause) {
        failure = cause;
        emitting.trigger();
    }

    /**
     * Reserves places for a request, which have to be {@linkplain #release released}. Without any, {@code loop} is triggered when it may try again.
     *
     * @param isPartition whether it gets half of the window at most, so that another request is on its way while its messages are handled
     */
    int reserve(SerialTask loop, long wanted, boolean isPartition) {
        if (!waiting.contains(loop)) {
            waiting.add(loop);
        }
        int count = waiting.peek() == loop ? (int) Math.min(wanted, room()) : 0;
        if (count > 0) {
            count = isPartition ? Math.min(count, (allowed() + 1) / 2) : count;
            reserved.addAndGet(count);
            stopWaiting(loop);
        }
        return count;
    }

    void stopWaiting(SerialTask loop) {
        if (waiting.remove(loop)) {
            wakeNext();
        }
    }

    /**
     * Keeps the first messages one at a time while a partition may redeliver. A stream without partitions redelivers before anything else. A
     * partition's turn may come last in each short subscription, and its message would be returned until it has no deliveries left.
     */
    void mayRedeliver(SerialTask loop, boolean may) {
        if (may) {
            redelivering.add(loop);
        } else {
            redelivering.remove(loop);
        }
    }

    /** The messages have been {@linkplain #add added}, or will not arrive. */
    void release(int places) {
        if (places > 0) {
            reserved.addAndGet(-places);
            wakeNext();
        }
    }

    private void wakeNext() {
        SerialTask next = waiting.peek();
        if (next != null && room() > 0) {
            next.trigger();
        }
    }

    /** Called on the subscriber's threads, up to once for each message, so it avoids waking another thread. */
    private void runNext() {
        SerialTask next = waiting.peek();
        if (next == null || room() == 0) {
            return;
        }
        if (Schedulers.isInNonBlockingThread()) {
            next.trigger();
        } else {
            next.triggerHere();
        }
    }

    /** No places until half of the window is free. An arriving message is held before its place is released, so the places are read first. */
    private int room() {
        int used = reserved.get() + held.get();
        int allowed = allowed();
        return used > allowed / 2 ? 0 : allowed - used;
    }

    /** A cancellation costs each waiting message a delivery, so no more may wait than the subscriber has shown that it takes. */
    private int allowed() {
        long wanted = demand.get();
        long window = Math.min(isFast && wanted < Long.MAX_VALUE ? FAST_WINDOW : WINDOW, WINDOW_BYTES / largestBytes);
        long taken = emitted;
        long proven = taken < WINDOW && !redelivering.isEmpty() ? 1 : taken;
        return (int) Math.min(wanted, Math.max(1, Math.min(window, proven)));
    }

    private void emit() {
        try {
            for (Pulled next = take(); next != null; next = take()) {
                emit(next);
            }
        } finally {
            acks.endOnThisThread();
        }
        runNext();
        Throwable cause = failure;
        if (cause != null && !sink.isCancelled()) {
            failure = null;
            sink.error(cause);
        }
    }

    private void emit(Pulled next) {
        long now = clock.getAsLong();
        restartAckWaitsIfDue(next, now);
        if (isFast) {
            acks.beginOnThisThread();
        }
        sink.next(next);
        demand.updateAndGet(left -> left == Long.MAX_VALUE ? left : left - 1);
        long count = emitted + 1;
        emitted = count;
        if (held.decrementAndGet() % ROOM_CHECK_INTERVAL == 0) {
            runNext();
        }
        if (count % WINDOW == 0) {
            isFast = now - lapNanos < FAST_NANOS;
            lapNanos = now;
        }
    }

    /**
     * A subscriber can become slow while a large window is queued. Only an emission restarts the ack waits, so the messages of a subscriber that
     * hangs are still redelivered.
     */
    private void restartAckWaitsIfDue(Pulled oldest, long now) {
        long half = oldest.ackWait().toNanos() / 2;
        if (half > 0 && Math.min(now - oldest.arrivalNanos(), now - restartedNanos) >= half) {
            restartedNanos = now;
            oldest.restartAckWait();
            queue.forEach(Pulled::restartAckWait);
        }
    }

    private @Nullable Pulled take() {
        return demand.get() > 0 && !isEnding() ? queue.poll() : null;
    }

    /** A pause does not hold back the messages of a consumer without explicit acks, which may never be redelivered. */
    private boolean isEnding() {
        Pulled next = isPaused.getAsBoolean() ? queue.peek() : null;
        return isClosed || (next != null && !next.ackWait().isZero());
    }

    /** Returns false if the flux has ended. Otherwise {@link #inboxClosed} has to follow. */
    boolean tryOpenInbox() {
        openInboxes.incrementAndGet();
        boolean isOpen = !isClosed;
        if (!isOpen) {
            inboxClosed();
        }
        return isOpen;
    }

    /** May block. */
    void inboxClosed() {
        openInboxes.decrementAndGet();
        giveBack();
    }

    /** The flux has ended. The result completes when no request is open, and the queued messages are returned. */
    CompletableFuture<?> close() {
        isClosed = true;
        ReactiveThreads.SENDS.execute(this::giveBack);
        return closed;
    }

    /** The result of {@link #close}, or a completed one while the flux has not ended. */
    CompletableFuture<?> whenClosing() {
        return isClosed ? closed : CompletableFuture.completedFuture(true);
    }

    /** Has the queued messages redelivered, once none of this subscription's requests can get them again. May block. */
    void giveBack() {
        boolean wasClosed = isClosed;
        if (openInboxes.get() > 0 || !isEnding()) {
            return;
        }
        for (Pulled next = queue.poll(); next != null; next = queue.poll()) {
            held.decrementAndGet();
            next.nak();
        }
        if (wasClosed) {
            closed.complete(true);
        }
    }
}
