package dev.natsbroker.broker.jetstream.peer;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Adapts how many bytes of a stream's pages are requested from one server at a time. Pages share the link with heartbeats, logs and client
 * messages, which queue behind them, so the window grows only while their latency stays close to the fastest response so far. A near server
 * sends the whole window as one page, and a distant one as several. Owned by one lane.
 */
public final class PageWindow {

    private static final int BYTES_MIN = 32 << 10;
    private static final int PAGE_BYTES_MAX = 1 << 20;
    private static final int BYTES_MAX = 32 << 20;

    /** A distant server's window has at least this many pages, so that the link stays busy while one is being replaced. */
    private static final int PARTS = 8;

    private static final int PART_BYTES_MAX = 256 << 10;

    /** From this round trip on, one page at a time leaves a gigabit link idle for much of the time. */
    private static final long DISTANT_NANOS = TimeUnit.MILLISECONDS.toNanos(5);

    private static final long DELAY_NANOS_MAX = TimeUnit.MILLISECONDS.toNanos(100);
    private static final Duration TIMEOUT_MIN = Duration.ofSeconds(3);

    /** A page has one message at least, however large that is. */
    private static final Duration TIMEOUT_MAX = Duration.ofSeconds(96);

    private final ClusterClock clock;
    private int bytes;
    private long unansweredBytes;
    private long quickestNanos = Long.MAX_VALUE;
    private Duration timeout = TIMEOUT_MIN;

    /** Creates a window that begins with {@code bytes}. */
    public PageWindow(ClusterClock clock, int bytes) {
        this.clock = clock;
        this.bytes = bytes;
    }

    /** The size of a page that is requested alone. */
    public int pageBytes() {
        return Math.min(bytes, PAGE_BYTES_MAX);
    }

    /** How long to wait for a page. */
    public Duration timeout() {
        return timeout;
    }

    int bytes() {
        return bytes;
    }

    boolean isDistant() {
        return quickestNanos >= DISTANT_NANOS && quickestNanos != Long.MAX_VALUE;
    }

    /** The size of a page that is one of several. */
    int partBytes() {
        return Math.max(BYTES_MIN, Math.min(bytes / PARTS, PART_BYTES_MAX));
    }

    boolean hasRoomFor(int pageBytes) {
        return unansweredBytes + pageBytes <= bytes;
    }

    /** Sends the request for a page of about {@code pageBytes}, and adapts to its latency. The request has to complete on the owner. */
    public CompletableFuture<byte[]> track(int pageBytes, Supplier<CompletableFuture<byte[]>> request) {
        unansweredBytes += pageBytes;
        // A quick response says nothing about a window that is mostly unused.
        boolean isInUse = unansweredBytes >= bytes / 2;
        long begin = clock.nanoTime();
        return Retries.guarded(request::get).whenComplete((page, failure) -> {
            long nanos = clock.nanoTime() - begin;
            unansweredBytes -= pageBytes;
            if (failure == null) {
                // Such a page is small if its messages are, and then adds little.
                boolean isOneOfSeveral = pageBytes < pageBytes();
                answered(page.length, isInUse && (isOneOfSeveral || page.length >= pageBytes), nanos);
            } else {
                failed(nanos);
            }
        });
    }

    /** The changes of all pages of one round trip together double or halve the window. */
    private void answered(int length, boolean isFull, long nanos) {
        quickestNanos = Math.min(quickestNanos, nanos);
        long delay = nanos - quickestNanos;
        if (delay > DELAY_NANOS_MAX) {
            bytes = Math.max(BYTES_MIN, bytes - Math.max(length, partBytes()) / 2);
        } else if (delay < DELAY_NANOS_MAX / 2 && isFull) {
            // Once pages wait for as long as they travel, more of them only lengthen the queue.
            int max = isDistant() && delay < quickestNanos ? BYTES_MAX : Math.max(bytes, PAGE_BYTES_MAX);
            bytes = (int) Math.min(max, (long) bytes + Math.min(length, bytes));
        }
        if (isFull && nanos < timeout.toNanos() / 8 && timeout.compareTo(TIMEOUT_MIN) > 0) {
            timeout = timeout.dividedBy(2);
        }
    }

    private void failed(long nanos) {
        if (nanos >= timeout.toNanos()) {
            bytes = BYTES_MIN;
            timeout = timeout.compareTo(TIMEOUT_MAX) < 0 ? timeout.multipliedBy(2) : timeout;
        }
    }
}
