package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.config.ResolverLimits;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Tracks which resolved accounts need not be fetched again: the most recently used ones, for a limited time. Evicted accounts stay in effect,
 * because clients, streams and importers depend on them. Thread-safe.
 */
final class AccountCache {
    private static final long DEFAULT_LIMIT = 1000;

    private static final int DELETIONS_MAX = 10_000;

    private final long limit;
    private final long ttlNanos;
    private final BrokerClock clock;
    private final Object lock = new Object();

    /** When each account was added, in order of last use. */
    private final Map<String, Long> addedNanos = new LinkedHashMap<>();

    /** When the latest deletions were signed, in seconds since 1970: a server that has missed one still offers the account. */
    private final SequencedMap<String, Long> deletedSeconds = new LinkedHashMap<>();

    AccountCache(ResolverLimits limits, BrokerClock clock) {
        this.limit = limits.accounts() == 0 ? DEFAULT_LIMIT : limits.accounts();
        this.ttlNanos = limits.ttl().isZero() ? Long.MAX_VALUE : limits.ttl().toNanos();
        this.clock = clock;
    }

    /** Adds an account, or restarts its time to live. */
    void add(String account) {
        synchronized (lock) {
            putLast(account, clock.nanoTime());
        }
    }

    /** Returns whether the account was cached. It is afterwards, so that only one of many concurrent logins fetches it. */
    boolean use(String account) {
        synchronized (lock) {
            Long added = addedNanos.get(account);
            if (added != null && isFresh(added)) {
                putLast(account, added);
                return true;
            }
            putLast(account, clock.nanoTime());
            return false;
        }
    }

    boolean has(String account) {
        synchronized (lock) {
            Long added = addedNanos.get(account);
            return added != null && isFresh(added);
        }
    }

    void delete(String account, long seconds) {
        synchronized (lock) {
            deletedSeconds.putLast(account, Math.max(seconds, deletedAt(account)));
            if (deletedSeconds.size() > DELETIONS_MAX) {
                deletedSeconds.pollFirstEntry();
            }
        }
    }

    /** {@link JwtOrder#NEVER} if no deletion is known. */
    long deletedAt(String account) {
        synchronized (lock) {
            return deletedSeconds.getOrDefault(account, JwtOrder.NEVER);
        }
    }

    private boolean isFresh(long added) {
        return clock.nanoTime() - added < ttlNanos;
    }

    private void putLast(String account, long added) {
        addedNanos.remove(account);
        addedNanos.put(account, added);
        if (addedNanos.size() > limit) {
            addedNanos.remove(addedNanos.keySet().iterator().next());
        }
    }
}
