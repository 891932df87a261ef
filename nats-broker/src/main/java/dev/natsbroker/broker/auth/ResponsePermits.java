package dev.natsbroker.broker.auth;

import dev.natsbroker.broker.config.ResponseOptions;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.HeapBudget;
import java.util.Arrays;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The reply subjects that one connection may publish to because it received them with messages.
 *
 * <p>Thread-safe: publishers add reply subjects while the connection's own loop uses them. A lock guards it, since only users with
 * {@code allow_responses} pay for it; it is never held for longer than a lookup and the removal of expired entries, which are ordered by time.
 */
public final class ResponsePermits {
    private static final int PERMIT_BYTES = 120;

    private final HeapBudget.Share share;
    private final int maxMessages;
    private final long expiresNanos;
    private final LongSupplier nanoClock;
    private final Object lock = new Object();
    private final Map<Reply, Permit> permits = new LinkedHashMap<>();
    private boolean isClosed;

    public ResponsePermits(ResponseOptions options, LongSupplier nanoClock, HeapBudget budget) {
        this.share = budget.newShare();
        this.maxMessages = options.maxMessages();
        this.expiresNanos =
                options.expires().isNegative() ? -1 : options.expires().toNanos();
        this.nanoClock = nanoClock;
    }

    /** Creates the permits for one connection; returns null if the user has no {@code allow_responses}. */
    public static @Nullable ResponsePermits of(@Nullable Permissions granted, BrokerClock clock, HeapBudget budget) {
        ResponseOptions responses = granted == null ? null : granted.responses();
        return responses == null ? null : new ResponsePermits(responses, clock::nanoTime, budget);
    }

    /** Permits the reply subject of a received message; an existing permit is reset. Returns false if older ones had to go for lack of heap. */
    public boolean allow(byte[] b, int off, int len) {
        Reply reply = new Reply(Arrays.copyOfRange(b, off, off + len));
        long now = nanoClock.getAsLong();
        synchronized (lock) {
            dropExpired(now);
            remove(reply);
            int before = permits.size();
            // Twice its size at most, so that a shortage that others have caused takes the permits gradually.
            long least = Math.max(0, share.held() - 2 * reply.heapBytes());
            while (share.held() > least && !share.admits(reply.heapBytes())) {
                remove(permits.keySet().iterator().next());
            }
            boolean hasKeptAll = permits.size() == before;
            if (!isClosed) {
                permits.put(reply, new Permit(now));
                share.add(reply.heapBytes());
            }
            return hasKeptAll;
        }
    }

    /** Frees the expired permits of a connection that may get no further request. */
    public void expire() {
        synchronized (lock) {
            dropExpired(nanoClock.getAsLong());
        }
    }

    /** Ends all permits, and takes no more. */
    public void close() {
        synchronized (lock) {
            isClosed = true;
            permits.clear();
            share.set(0);
        }
    }

    private void remove(Reply reply) {
        if (permits.remove(reply) != null) {
            share.add(-reply.heapBytes());
        }
    }

    /** Uses one response of the permit for this subject; returns false if there is no permit, or it has expired or is used up. */
    public boolean use(byte[] b, int off, int len) {
        Reply reply = new Reply(Arrays.copyOfRange(b, off, off + len));
        long now = nanoClock.getAsLong();
        synchronized (lock) {
            Permit permit = permits.get(reply);
            if (permit == null || isExpired(permit, now)) {
                return false;
            }
            permit.used++;
            if (permit.used == maxMessages) {
                remove(reply);
            }
            return true;
        }
    }

    int size() {
        synchronized (lock) {
            return permits.size();
        }
    }

    private void dropExpired(long now) {
        Iterator<Map.Entry<Reply, Permit>> oldest = permits.entrySet().iterator();
        while (oldest.hasNext()) {
            Map.Entry<Reply, Permit> next = oldest.next();
            if (!isExpired(next.getValue(), now)) {
                return;
            }
            share.add(-next.getKey().heapBytes());
            oldest.remove();
        }
    }

    private boolean isExpired(Permit permit, long now) {
        return expiresNanos >= 0 && now - permit.sinceNanos > expiresNanos;
    }

    private static final class Permit {
        private final long sinceNanos;
        private int used;

        Permit(long sinceNanos) {
            this.sinceNanos = sinceNanos;
        }
    }

    private static final class Reply {
        private final byte[] subject;

        Reply(byte[] subject) {
            this.subject = subject;
        }

        long heapBytes() {
            return (long) PERMIT_BYTES + subject.length;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Reply reply && Arrays.equals(subject, reply.subject);
        }

        @Override
        public int hashCode() {
            return Arrays.hashCode(subject);
        }
    }
}
