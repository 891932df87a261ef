package dev.natsbroker.spring.lock;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.bucket.BucketNotFoundException;
import dev.natsbroker.spring.core.NatsTimeoutException;
import dev.natsbroker.spring.kv.RevisionMismatchException;
import org.slf4j.Logger;

/**
 * One acquisition of a lock. {@code changing} is held while the key is renewed or deleted, so that a renewal never comes after
 * the release.
 */
final class Lease {
    private static final Logger log = OneLineLogger.of(Lease.class);

    private final NatsLockRegistry registry;
    private final String name;
    private final String holder;
    private final long fencingToken;
    private final Object changing = new Object();
    private long revision;
    private volatile long endNanos;
    private volatile boolean lost;
    private volatile boolean released;

    Lease(NatsLockRegistry registry, String name, String holder, long revision, long endNanos) {
        this.registry = registry;
        this.name = name;
        this.holder = holder;
        this.fencingToken = revision;
        this.revision = revision;
        this.endNanos = endNanos;
    }

    long fencingToken() {
        return fencingToken;
    }

    /** Whether the lease is still certain to be exclusive. */
    boolean isValid() {
        return !lost && !released && endNanos - registry.nanoTime() > 0;
    }

    /** Renews the lease; returns false if it is lost. Retries an unavailable server until the lease expires. */
    boolean renew() {
        synchronized (changing) {
            if (released) {
                return true;
            }
            if (isValid()) {
                tryRenew();
            }
            lost = !isValid();
            return !lost;
        }
    }

    private void tryRenew() {
        long end = registry.nanoTime() + registry.getLease().toNanos();
        try {
            if (isTakenOver()) {
                lost = true;
                return;
            }
            revision = registry.bucket().update(name, holder, revision, registry.getLease());
            endNanos = end;
        } catch (RevisionMismatchException | BucketNotFoundException e) {
            // a renewal whose response was lost also changed the revision: the key's value identifies the owner
            adopt(end);
        } catch (NatsException e) {
            log.warn("Cannot renew lock '{}'; trying again until its lease runs out: {}", name, e.getMessage());
        }
    }

    /**
     * Whether another holder's key has this lease's revision, as it may in a bucket that was created again. Any other answer proves nothing,
     * since it may come from a replica that is behind.
     */
    private boolean isTakenOver() {
        try {
            var entry = registry.bucket().getEntry(name);
            return entry != null && entry.revision() == revision && !holder.equals(entry.value());
        } catch (NatsTimeoutException e) {
            log.debug("Lock '{}' could not be read, so its revision alone guards the change", name, e);
            return false;
        }
    }

    private void adopt(long end) {
        try {
            var entry = registry.bucket().getEntry(name);
            if (entry == null || !holder.equals(entry.value())) {
                lost = true;
            } else {
                revision = entry.revision();
                revision = registry.bucket().update(name, holder, revision, registry.getLease());
                endNanos = end;
            }
        } catch (RevisionMismatchException | BucketNotFoundException e) {
            lost = true;
        } catch (NatsException e) {
            log.warn("Cannot renew lock '{}'; trying again until its lease runs out: {}", name, e.getMessage());
        }
    }

    /** Releases the lock; returns false if it had already been lost. */
    boolean release() {
        synchronized (changing) {
            boolean valid = isValid();
            released = true;
            if (valid) {
                valid = delete();
            }
            return valid;
        }
    }

    private boolean delete() {
        try {
            if (isTakenOver()) {
                return false;
            }
            registry.delete(name, revision);
            return true;
        } catch (RevisionMismatchException | BucketNotFoundException e) {
            return deleteOwn();
        } catch (NatsException e) {
            log.warn(
                    "Lock '{}' is released here, but its key could not be deleted; others get it when the lease of {} has run"
                            + " out: {}",
                    name,
                    registry.getLease(),
                    e.getMessage());
            return true;
        }
    }

    /** The response to the last renewal was lost, so the known revision is stale. */
    private boolean deleteOwn() {
        try {
            var entry = registry.bucket().getEntry(name);
            if (entry == null || !holder.equals(entry.value())) {
                return false;
            }
            registry.delete(name, entry.revision());
            return true;
        } catch (NatsException e) {
            log.warn("The key of lock '{}' could not be deleted: {}", name, e.getMessage());
            return false;
        }
    }
}
