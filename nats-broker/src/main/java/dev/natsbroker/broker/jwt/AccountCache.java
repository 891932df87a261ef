package dev.natsbroker.broker.jwt;

import dev.natsbroker.broker.config.ResolverLimits;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.concurrent.locks.ReentrantLock;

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
    private final ReentrantLock lock = new ReentrantLock();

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
        lock.lock();
        try {
            putLast(account, clock.nanoTime());
        } finally {
            lock.unlock();
        }
    }

    /** Returns whether the account was cached. It is afterwards, so that only one of many concurrent logins fetches it. */
    boolean use(String account) {
        lock.lock();
        try {
            Long added = addedNanos.get(account);
            if (added != null && isFresh(added)) {
                putLast(account, added);
                return true;
            }
            putLast(account, clock.nanoTime());
            return false;
        } finally {
            lock.unlock();
        }
    }

    boolean has(String account) {
        lock.lock();
        try {
            Long added = addedNanos.get(account);
            return added != null && isFresh(added);
        } finally {
            lock.unlock();
        }
    }

    void delete(String account, long seconds) {
        lock.lock();
        try {
            deletedSeconds.putLast(account, Math.max(seconds, deletedAt(account)));
            if (deletedSeconds.size() > DELETIONS_MAX) {
                deletedSeconds.pollFirstEntry();
            }
        } finally {
            lock.unlock();
        }
    }

    /** {@link JwtOrder#NEVER} if no deletion is known. */
    long deletedAt(String account) {
        lock.lock();
        try {
            return deletedSeconds.getOrDefault(account, JwtOrder.NEVER);
        } finally {
            lock.unlock();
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
