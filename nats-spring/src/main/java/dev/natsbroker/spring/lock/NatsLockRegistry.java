package dev.natsbroker.spring.lock;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.bucket.BucketNotFoundException;
import dev.natsbroker.spring.kv.KeyValueBucket;
import dev.natsbroker.spring.kv.KeyValueOperations;
import dev.natsbroker.spring.kv.KeyValueTemplate;
import io.nats.client.api.KeyValueConfiguration;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.util.Assert;

/**
 * Registry of distributed locks that are mutually exclusive across all processes using the same bucket.
 *
 * <p><b>Guarantees.</b> A lock is a key that only its holder creates, renews and deletes, each time conditional on the last revision, so the
 * server never sees two holders at once. The key's time to live is the lease, which is renewed after every third of its duration. If the
 * holder cannot renew it (server unavailable, process dead or paused), the lease expires and others can acquire the lock. The holder measures
 * its lease from before it sent the request, so with equal clock rates it detects the loss first: {@link NatsLock#isHeld()} returns false, the
 * listener is notified and {@link NatsLock#unlock()} throws.
 *
 * <p><b>Limitations.</b> No lease can stop a process that was paused at the wrong moment: between a check of {@code isHeld()} and a write,
 * another process may acquire the lock. Each acquisition therefore has a fencing token, greater than all earlier tokens of the bucket; the
 * protected resource must reject a token lower than the highest it has seen. An in-memory bucket, or a deleted one, loses its locks and
 * restarts its tokens. Locks are not fair.
 *
 * <p>Within a JVM, locks are reentrant. Thread-safe. Closing the registry stops renewals, so held locks expire with their lease.
 *
 * @since 0.1.0
 */
public final class NatsLockRegistry implements DisposableBean, AutoCloseable {
    /** Name of the default bucket. */
    public static final String DEFAULT_BUCKET = "locks";

    private static final Logger log = OneLineLogger.of(NatsLockRegistry.class);
    private static final Duration MARKER = Duration.ofMinutes(1);

    private final KeyValueOperations keyValue;
    private final KeyValueBucket<String> bucket;
    private final Duration lease;
    private final LongSupplier nanoTime;
    private final LockLostListener listener;
    private final String owner = UUID.randomUUID().toString();
    private final NatsClock clock;
    private final Map<NatsLock, Lease> held = new ConcurrentHashMap<>();
    private final Map<String, WeakReference<NatsLock>> locks = new ConcurrentHashMap<>();
    private final ReferenceQueue<NatsLock> unused = new ReferenceQueue<>();
    private volatile @Nullable Future<?> nextRenewal;
    private volatile boolean isClosed;

    /** Creates a registry with the default bucket, which is created on the first acquisition if missing. */
    public NatsLockRegistry(KeyValueOperations keyValue, Duration lease) {
        this(keyValue, DEFAULT_BUCKET, lease, (lock, token) -> {});
    }

    /**
     * Creates a registry with the given bucket.
     *
     * @param bucketName the bucket, which is created on the first acquisition if missing; an existing bucket needs a history of 1 and a limit
     *     marker
     * @param lease the time after which a lock that is not renewed expires; whole seconds, at least 3
     * @param listener notified of lost locks
     */
    public NatsLockRegistry(KeyValueOperations keyValue, String bucketName, Duration lease, LockLostListener listener) {
        this(keyValue, bucketName, lease, listener, clockOf(keyValue)::nanoTime);
    }

    NatsLockRegistry(
            KeyValueOperations keyValue,
            String bucketName,
            Duration lease,
            LockLostListener listener,
            LongSupplier nanoTime) {
        Assert.isTrue(
                lease.compareTo(Duration.ofSeconds(3)) >= 0 && lease.getNano() == 0,
                () -> "Lease " + lease + " of locks is not a whole number of seconds, at least PT3S");
        this.keyValue = keyValue;
        this.bucket = keyValue.bucket(bucketName, String.class);
        this.lease = lease;
        this.listener = listener;
        this.nanoTime = nanoTime;
        this.clock = clockOf(keyValue);
        scheduleRenewal();
    }

    private static NatsClock clockOf(KeyValueOperations keyValue) {
        return keyValue instanceof KeyValueTemplate template ? template.clock() : NatsClock.system();
    }

    private void scheduleRenewal() {
        nextRenewal = clock.schedule(this::renewUntilClosed, lease.dividedBy(3));
    }

    private void renewUntilClosed() {
        if (!isClosed) {
            scheduleRenewal();
            renewHeld();
        }
    }

    /**
     * Returns the lock with the given name; the same instance is returned as long as it is referenced.
     *
     * @param name any key of a bucket: A-Z, a-z, 0-9, '-', '/', '_', '=' and single dots between them
     */
    public NatsLock obtain(String name) {
        forgetUnused();
        while (true) {
            NatsLock known = locks.computeIfAbsent(name, this::newReference).get();
            if (known != null) {
                return known;
            }
            locks.computeIfPresent(name, (key, reference) -> reference.get() == null ? null : reference);
        }
    }

    private WeakReference<NatsLock> newReference(String name) {
        return new WeakReference<>(new NatsLock(this, name), unused);
    }

    /** Evicts unreferenced locks; held locks are referenced by {@link #held}. */
    private void forgetUnused() {
        Reference<? extends NatsLock> gone = unused.poll();
        if (gone != null) {
            while (gone != null) {
                gone = unused.poll();
            }
            locks.values().removeIf(reference -> reference.get() == null);
        }
    }

    /** The id of this registry, stored in the values of its locks. */
    public String getOwner() {
        return owner;
    }

    /** The time after which a lock that is not renewed expires. */
    public Duration getLease() {
        return lease;
    }

    KeyValueBucket<String> bucket() {
        return bucket;
    }

    NatsClock clock() {
        return clock;
    }

    long nanoTime() {
        return nanoTime.getAsLong();
    }

    /** Deletes a lock's key with an expiring marker, so that markers do not accumulate. */
    void delete(String name, long revision) {
        bucket.purge(name, revision, MARKER);
    }

    void createBucket(BucketNotFoundException missing) {
        try {
            keyValue.createWithDefaultReplicas(KeyValueConfiguration.builder(missing.getBucket())
                    .maxHistoryPerKey(1)
                    .limitMarker(MARKER)
                    .build());
        } catch (NatsException e) {
            e.addSuppressed(missing);
            throw e;
        }
    }

    void hold(NatsLock lock, Lease newLease) {
        held.put(lock, newLease);
    }

    void release(NatsLock lock, Lease oldLease) {
        held.remove(lock, oldLease);
    }

    /** Renews the held locks, each on its own thread, so that one blocked renewal does not delay the others. */
    void renewHeld() {
        held.forEach((lock, current) -> clock.execute("nats-lock-renewal", () -> renew(lock, current)));
    }

    private void renew(NatsLock lock, Lease current) {
        if (!current.renew() && held.remove(lock, current)) {
            log.warn(
                    "Lock '{}' with fencing token {} was lost while it was held",
                    lock.getName(),
                    current.fencingToken());
            listener.lockLost(lock.getName(), current.fencingToken());
        }
    }

    @Override
    public void destroy() {
        close();
    }

    @Override
    public void close() {
        isClosed = true;
        Optional.ofNullable(nextRenewal).ifPresent(renewal -> renewal.cancel(false));
    }
}
