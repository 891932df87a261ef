package dev.natsbroker.spring.bucket;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongSupplier;
import org.apiguardian.api.API;

/**
 * Admits requests in order, while their responses fit a number of bytes. A larger response is requested alone. A turn must never wait for the
 * application's code. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ByteTurns {
    private final ReentrantLock lock = new ReentrantLock();
    private final Queue<Turn> waiting = new ArrayDeque<>();
    private final long capacity;
    private long used;
    private volatile long answers;

    ByteTurns(long capacity) {
        this.capacity = capacity;
    }

    /** Queues a turn, which has to be ended. Its size is read when it is next, and so reflects the latest responses. */
    public Turn take(LongSupplier bytes) {
        Turn turn = new Turn(bytes);
        change(() -> waiting.add(turn));
        return turn;
    }

    /**
     * Blocks until a turn has begun, for as long as the server responds to those before it.
     *
     * @throws IOException if no response has arrived for {@code timeout}
     */
    public Turn await(LongSupplier bytes, Duration timeout) throws IOException, InterruptedException {
        Turn turn = take(bytes);
        try {
            long seen = answers;
            while (!turn.beginsWithin(timeout)) {
                if (seen == answers) {
                    throw new IOException("Earlier reads on this connection got no response within " + timeout);
                }
                seen = answers;
            }
            return turn;
        } catch (IOException | InterruptedException e) {
            turn.end(false);
            throw e;
        }
    }

    /** The number of turns that have ended with a response. */
    long answers() {
        return answers;
    }

    private void change(Runnable change) {
        List<Turn> admitted = new ArrayList<>();
        lock.lock();
        try {
            change.run();
            for (Turn next = waiting.peek(); next != null && next.admit(); next = waiting.peek()) {
                admitted.add(waiting.remove());
            }
        } finally {
            lock.unlock();
        }
        admitted.forEach(turn -> turn.begun.complete(true));
    }

    /** The place of one request. */
    public final class Turn {
        private final CompletableFuture<Boolean> begun = new CompletableFuture<>();
        private final LongSupplier size;
        private long bytes;
        private boolean hasEnded;

        private Turn(LongSupplier size) {
            this.size = size;
        }

        /** Completes on the thread that has ended another turn, which must not be blocked. */
        public CompletableFuture<?> begun() {
            return begun;
        }

        /** Ends the turn, or leaves the queue. Further calls do nothing. */
        public void end(boolean isAnswered) {
            change(() -> release(isAnswered));
        }

        private void release(boolean isAnswered) {
            if (hasEnded) {
                return;
            }
            hasEnded = true;
            used -= bytes;
            if (bytes == 0) {
                waiting.remove(this);
            } else if (isAnswered) {
                answers = answers() + 1;
            }
        }

        private boolean admit() {
            long wanted = Math.max(1, size.getAsLong());
            if (used > 0 && used + wanted > capacity) {
                return false;
            }
            bytes = wanted;
            used += wanted;
            return true;
        }

        private boolean beginsWithin(Duration timeout) throws InterruptedException {
            try {
                return begun.get(timeout.toNanos(), TimeUnit.NANOSECONDS);
            } catch (TimeoutException | ExecutionException e) {
                return false;
            }
        }
    }
}
