package dev.natsbroker.spring.lock;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.bucket.BucketNotFoundException;
import dev.natsbroker.spring.kv.BucketEntry;
import dev.natsbroker.spring.kv.BucketWatch;
import dev.natsbroker.spring.kv.BucketWatcher;
import dev.natsbroker.spring.kv.KeyExistsException;
import dev.natsbroker.spring.kv.RevisionMismatchException;
import io.nats.client.api.KeyValueWatchOption;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.Semaphore;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The key that represents a lock on the server; it exists while the lock is held. Used by the thread that holds the local lock; calls block. */
final class LockKey {
    private static final Logger log = OneLineLogger.of(NatsLock.class);

    private final NatsLockRegistry registry;
    private final String name;

    LockKey(NatsLockRegistry registry, String name) {
        this.registry = registry;
        this.name = name;
    }

    /** Creates the key; returns null if another owner holds it. */
    @Nullable
    Lease create() {
        Lease created = tryCreate();
        return created == null && removeAbandoned() ? tryCreate() : created;
    }

    private @Nullable Lease tryCreate() {
        String holder = registry.getOwner() + " " + UUID.randomUUID() + " "
                + Thread.currentThread().getName();
        long end = registry.nanoTime() + registry.getLease().toNanos();
        long revision;
        try {
            revision = create(holder);
        } catch (KeyExistsException e) {
            return null;
        }
        Lease lease = new Lease(registry, name, holder, revision, end);
        if (!lease.isValid()) {
            lease.release();
            return null;
        }
        return lease;
    }

    /**
     * Removes a key that this registry has left behind, and returns whether the lock may be free now. A create request may reach the server
     * after its caller has timed out, and a delete request may be lost.
     *
     * <p>The caller holds the local lock and has no lease, so a key that names this registry has no holder. Tracking failed attempts here
     * would not work, because the registry evicts unreferenced locks.
     */
    private boolean removeAbandoned() {
        BucketEntry<String> entry = registry.bucket().getEntry(name);
        if (entry == null) {
            return true;
        }
        String holder = entry.value();
        if (holder == null || !holder.startsWith(registry.getOwner() + " ")) {
            return false;
        }
        try {
            registry.delete(name, entry.revision());
        } catch (RevisionMismatchException e) {
            log.debug("Lock '{}' expired while it was being removed", name, e);
        }
        return true;
    }

    private long create(String holder) {
        try {
            return registry.bucket().create(name, holder, registry.getLease());
        } catch (BucketNotFoundException e) {
            registry.createBucket(e);
            return registry.bucket().create(name, holder, registry.getLease());
        }
    }

    /**
     * Retries whenever the key is removed, and once per lease period; returns whether an attempt succeeded in time.
     *
     * @param start when the waiting began, on the registry's clock
     */
    boolean await(BooleanSupplier attempt, long start, long limitNanos) throws InterruptedException {
        Semaphore freed = new Semaphore(0);
        BucketWatcher<String> watcher = new BucketWatcher<>() {
            @Override
            public void onEntry(BucketEntry<String> entry) {
                if (!entry.isPut()) {
                    freed.release();
                }
            }

            @Override
            public void onError(NatsException error) {
                freed.release();
            }
        };
        try (BucketWatch watch = registry.bucket().watch(List.of(name), watcher, KeyValueWatchOption.META_ONLY)) {
            return watch != null && await(attempt, freed, start, limitNanos);
        }
    }

    private boolean await(BooleanSupplier attempt, Semaphore freed, long start, long limitNanos)
            throws InterruptedException {
        NatsClock clock = registry.clock();
        long pause = registry.getLease().toNanos();
        while (true) {
            freed.drainPermits();
            if (attempt.getAsBoolean()) {
                return true;
            }
            long left = limitNanos - (clock.nanoTime() - start);
            if (left <= 0) {
                return false;
            }
            boolean told = clock.awaitUntil(clock.nanoTime() + Math.min(left, pause), freed::tryAcquire);
            log.debug("Trying lock '{}' again, notified that it is free: {}", name, told);
        }
    }
}
