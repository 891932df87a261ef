package dev.natsbroker.spring.listener.jetstream.source;

import io.nats.client.Connection;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Divides the bytes that may be in transit on a connection among its listeners and reactive consumers. A server closes a client for which it buffers more than
 * {@code max_pending}, 64 MB by default, as a slow consumer.
 *
 * <p>Requests that wait at the server for messages get a small share each, since all of them may be served at once. Requests for more than
 * that take turns. Buckets have a {@code BucketBudget} of their own.
 *
 * <p>Thread-safe.
 */
public final class ConnectionBudget {
    /** The bytes that a request may ask for in its turn. */
    public static final long TURN_BYTES = 4 << 20;

    private static final long ALL_TURNS_BYTES = 16 << 20;
    private static final long ALL_SHARES_BYTES = 8 << 20;
    private static final long SHARE_MIN = 16 << 10;
    private static final long SHARE_MAX = 512 << 10;
    private static final Map<Connection, ConnectionBudget> BUDGETS = Collections.synchronizedMap(new WeakHashMap<>());

    /** For pull requests of {@link #TURN_BYTES}, or of one message of any size. */
    public final Turns pulls;

    /** For reading one stored message. */
    public final Turns reads;

    private final AtomicInteger sources = new AtomicInteger();

    private ConnectionBudget(long maxPayload) {
        int atATime = (int) Math.max(1, ALL_TURNS_BYTES / Math.max(TURN_BYTES, maxPayload));
        this.pulls = new Turns(atATime);
        this.reads = new Turns((int) Math.max(1, Math.min(atATime, TURN_BYTES / Math.max(1, maxPayload))));
    }

    public static ConnectionBudget of(Connection connection) {
        return BUDGETS.computeIfAbsent(connection, each -> new ConnectionBudget(each.getMaxPayload()));
    }

    public void addSource() {
        sources.incrementAndGet();
    }

    public void removeSource() {
        sources.decrementAndGet();
    }

    /** The bytes that a request may ask for without a turn. A source has up to two such requests. */
    public long share() {
        return Math.max(SHARE_MIN, Math.min(SHARE_MAX, ALL_SHARES_BYTES / Math.max(1, sources.get())));
    }
}
