package dev.natsbroker.spring.lock;

import dev.natsbroker.spring.NatsException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;

/**
 * A reentrant distributed lock; see {@link NatsLockRegistry} for its guarantees. A waiting thread is notified by the server when
 * the lock is released, and also polls once per lease period.
 *
 * <pre>{@code
 * try (NatsLock.Held held = registry.obtain("invoices").acquire()) {
 *     store.write(invoice, held.fencingToken());
 * }
 * }</pre>
 *
 * @since 0.1.0
 */
public final class NatsLock implements Lock {
    private final NatsLockRegistry registry;
    private final String name;
    private final ReentrantLock local = new ReentrantLock();

    /** Guarded by {@link #local}. */
    private final LockKey key;

    private volatile @Nullable Lease lease;

    NatsLock(NatsLockRegistry registry, String name) {
        this.registry = registry;
        this.name = name;
        this.key = new LockKey(registry, name);
    }

    /** Handle for a held lock, for use with try-with-resources. */
    public interface Held extends AutoCloseable {
        /** The fencing token of this acquisition, greater than all earlier tokens in the bucket. */
        long fencingToken();

        /** Whether it is still held. */
        boolean isHeld();

        /**
         * Unlocks.
         *
         * @throws LockLostException if it was lost meanwhile
         */
        @Override
        void close();
    }

    /** Name of the lock. */
    public String getName() {
        return name;
    }

    /** Acquires the lock, waiting indefinitely unless interrupted; see {@link #lockInterruptibly()}. */
    public Held acquire() throws InterruptedException {
        lockInterruptibly();
        return new HeldLock(fencingToken());
    }

    /** Acquires the lock, waiting up to the given time; returns null on timeout. */
    public @Nullable Held acquire(Duration waitAtMost) throws InterruptedException {
        return tryLock(waitAtMost.toNanos(), TimeUnit.NANOSECONDS) ? new HeldLock(fencingToken()) : null;
    }

    /** Whether this JVM holds the lock, by any thread, and its lease has not expired. Does not contact the server. */
    public boolean isHeld() {
        Lease current = lease;
        return current != null && current.isValid();
    }

    /**
     * Returns the fencing token of the current acquisition.
     *
     * @throws LockLostException if it was lost
     * @throws IllegalMonitorStateException if the current thread does not hold it
     */
    public long fencingToken() {
        Lease current = requireLease();
        if (!current.isValid()) {
            throw new LockLostException(name, current.fencingToken());
        }
        return current.fencingToken();
    }

    /** Acquires the lock, waiting indefinitely; the interrupt status is preserved. Errors are those of {@link #lockInterruptibly}. */
    @Override
    public void lock() {
        boolean interrupted = false;
        while (true) {
            try {
                lockInterruptibly();
                break;
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /**
     * Acquires the lock, waiting indefinitely unless interrupted.
     *
     * @throws LockLostException if the thread holds it already, but has lost it
     * @throws NatsException if the server is unreachable; to wait for the server, call again
     */
    @Override
    public void lockInterruptibly() throws InterruptedException {
        tryLock(Long.MAX_VALUE, TimeUnit.NANOSECONDS);
    }

    @Override
    public boolean tryLock() {
        return local.tryLock() && completeLocal(this::attempt);
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        long start = registry.clock().nanoTime();
        long limit = Math.max(0, unit.toNanos(time));
        if (!registry.clock().awaitUntil(start + limit, local::tryLock)) {
            return false;
        }
        boolean[] interrupted = {false};
        boolean locked = completeLocal(() -> {
            try {
                return attempt() || key.await(this::attempt, start, limit);
            } catch (InterruptedException e) {
                interrupted[0] = true;
                return false;
            }
        });
        if (interrupted[0]) {
            throw new InterruptedException("Interrupted while waiting for lock '" + name + "'");
        }
        return locked;
    }

    private interface Attempt {
        boolean run();
    }

    /** With the local lock held, acquires the distributed lock; releases the local lock if that fails. */
    private boolean completeLocal(Attempt attempt) {
        boolean locked = false;
        try {
            locked = local.getHoldCount() > 1 ? fencingToken() > 0 : attempt.run();
            return locked;
        } finally {
            if (!locked) {
                local.unlock();
            }
        }
    }

    private boolean attempt() {
        Lease fresh = key.create();
        if (fresh == null) {
            return false;
        }
        lease = fresh;
        registry.hold(this, fresh);
        return true;
    }

    /**
     * Releases the lock. If the server is unavailable, this does not fail, and the key remains until its lease expires.
     *
     * @throws LockLostException if the lock had been lost; it is released anyway
     * @throws IllegalMonitorStateException if the current thread does not hold it
     */
    @Override
    public void unlock() {
        Lease current = requireLease();
        if (local.getHoldCount() > 1) {
            local.unlock();
            return;
        }
        boolean kept;
        try {
            registry.release(this, current);
            kept = current.release();
        } finally {
            lease = null;
            local.unlock();
        }
        if (!kept) {
            throw new LockLostException(name, current.fencingToken());
        }
    }

    private Lease requireLease() {
        Lease current = lease;
        if (!local.isHeldByCurrentThread() || current == null) {
            throw new IllegalMonitorStateException("Lock '" + name + "' is not held by the current thread");
        }
        return current;
    }

    /** Not supported: there are no conditions across processes. */
    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException("Locks across processes have no conditions");
    }

    @Override
    public String toString() {
        return "NatsLock[" + name + (isHeld() ? ", held]" : "]");
    }

    private final class HeldLock implements Held {
        private final long token;

        HeldLock(long token) {
            this.token = token;
        }

        @Override
        public long fencingToken() {
            return token;
        }

        @Override
        public boolean isHeld() {
            return NatsLock.this.isHeld();
        }

        @Override
        public void close() {
            unlock();
        }
    }
}
