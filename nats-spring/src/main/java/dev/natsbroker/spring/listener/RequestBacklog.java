package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.OneLineLogger;
import io.nats.client.Message;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The {@link ExpiringRequests} that wait for a slot, in one run of a listener. The newest goes first: in the order of arrival, a long backlog makes
 * every response too late, and the requesters' next attempts keep it long.
 *
 * <p>The receiving thread never waits here, so that it notes when each request arrives. While there are requests, another thread passes them to the
 * slots. Thread-safe.
 */
final class RequestBacklog {
    private static final Logger log = OneLineLogger.of(RequestBacklog.class);

    private final String id;
    private final CoreListenerOptions options;
    private final ExpiringRequests requests;
    private final HandlerSlots slots;
    private final NatsClock clock;
    private final AtomicLong dropped;
    private final Object lock = new Object();
    private final Deque<Waiting> waiting = new ArrayDeque<>();
    private long bytes;
    private boolean hasWarned;
    private boolean isClosed;
    private @Nullable Thread passer;

    /** Complete while no thread passes requests to the slots. */
    private volatile CompletableFuture<Boolean> passed = CompletableFuture.completedFuture(true);

    private static final class Waiting {
        final Message request;
        final HandlerSlots.Task task;
        final long arrival;

        @Nullable
        Duration patience;

        Waiting(Message request, HandlerSlots.Task task, long arrival) {
            this.request = request;
            this.task = task;
            this.arrival = arrival;
        }
    }

    /** @param dropped counts the requests that are dropped */
    RequestBacklog(
            String id,
            CoreListenerOptions options,
            ExpiringRequests requests,
            HandlerSlots slots,
            NatsClock clock,
            AtomicLong dropped) {
        this.id = id;
        this.options = options;
        this.requests = requests;
        this.slots = slots;
        this.clock = clock;
        this.dropped = dropped;
    }

    /** Adds a request that has just arrived. */
    void add(Message request, HandlerSlots.Task task) {
        Waiting added = new Waiting(request, task, clock.nanoTime());
        synchronized (lock) {
            if (isClosed) {
                return;
            }
            waiting.addLast(added);
            bytes += request.consumeByteCount();
            while (waiting.size() > 1 && (isOverLimit() || isGivenUp(waiting.getFirst()))) {
                bytes -= waiting.removeFirst().request.consumeByteCount();
                countDropped();
            }
            if (passed.isDone()) {
                CompletableFuture<Boolean> done = new CompletableFuture<>();
                clock.execute("nats-" + id + "-backlog", () -> passAll(done));
                passed = done;
            }
        }
    }

    private boolean isOverLimit() {
        return (options.pendingMessagesMax() > 0 && waiting.size() > options.pendingMessagesMax())
                || (options.pendingBytesMax() > 0 && bytes > options.pendingBytesMax());
    }

    private boolean isGivenUp(Waiting each) {
        Duration waited = Duration.ofNanos(clock.nanoTime() - each.arrival);
        if (waited.compareTo(ExpiringRequests.PATIENCE_MIN) <= 0) {
            return false;
        }
        if (each.patience == null) {
            each.patience = requests.patienceOf(each.request);
        }
        return waited.compareTo(each.patience) > 0;
    }

    private void countDropped() {
        dropped.incrementAndGet();
        if (!hasWarned) {
            hasWarned = true;
            log.warn(
                    "Listener '{}' is too slow: it answers the newest requests first, and drops those that their sender has"
                            + " given up or that exceed its pending limits; make it faster, raise its concurrency, or"
                            + " start more instances",
                    id);
        }
    }

    private void passAll(CompletableFuture<Boolean> done) {
        while (goesOn(done)) {
            try {
                if (!slots.runNext(this::takeNewest)) {
                    close();
                }
            } catch (RuntimeException | Error e) {
                // Without this thread, no further request would be answered.
                log.error("Listener '{}' failed to handle a request", id, e);
            }
        }
    }

    private boolean goesOn(CompletableFuture<Boolean> done) {
        synchronized (lock) {
            Thread.interrupted(); // an interrupt was meant for the last handler, or comes with an empty backlog
            passer = waiting.isEmpty() ? null : Thread.currentThread();
            if (waiting.isEmpty()) {
                hasWarned = false;
                done.complete(true);
            }
            return !waiting.isEmpty();
        }
    }

    private HandlerSlots.@Nullable Task takeNewest() {
        synchronized (lock) {
            while (!waiting.isEmpty()) {
                Waiting newest = waiting.removeLast();
                bytes -= newest.request.consumeByteCount();
                if (!isGivenUp(newest)) {
                    return newest.task;
                }
                countDropped();
            }
            return null;
        }
    }

    int size() {
        synchronized (lock) {
            return waiting.size();
        }
    }

    /** Waits until each request has got a slot or was dropped; returns false on timeout. */
    boolean awaitPassed(long deadline) {
        try {
            return clock.awaitDone(deadline, passed);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    /** Forgets the waiting requests, takes no more, and interrupts a handler that runs on the backlog's thread. */
    void close() {
        synchronized (lock) {
            isClosed = true;
            waiting.clear();
            if (passer != null) {
                passer.interrupt();
            }
        }
    }
}
