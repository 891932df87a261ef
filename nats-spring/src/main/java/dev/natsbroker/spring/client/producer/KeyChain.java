package dev.natsbroker.spring.client.producer;

import org.jspecify.annotations.Nullable;

/**
 * Messages that must be stored in order and without a gap: once one of them has failed, the later ones fail too. Guarded by the lock of its
 * {@link Producer}, except for {@link #notice}.
 */
public final class KeyChain {
    private static final long INTACT = Long.MAX_VALUE;

    private final @Nullable String key;
    private int pending;
    private @Nullable PendingPublish last;
    /** The order of the first message that has failed, and when it did. */
    private long brokenAt = INTACT;

    private long brokenSince;
    private volatile boolean isNoticed;

    /** Creates a chain whose messages the caller chooses. */
    public KeyChain() {
        this(null);
    }

    KeyChain(@Nullable String key) {
        this.key = key;
    }

    /** Says that the application has seen the failure, so that what it publishes with this key from now on starts a new chain. */
    public void notice() {
        isNoticed = true;
    }

    /** Null unless the producer has made the chain. */
    @Nullable
    String key() {
        return key;
    }

    void added(PendingPublish publish) {
        pending++;
        last = publish;
    }

    void ended(PendingPublish publish, boolean hasFailed, long now) {
        if (--pending == 0) {
            last = null;
        }
        if (hasFailed && publish.order() < brokenAt) {
            brokenAt = publish.order();
            brokenSince = now;
            isNoticed = false;
        }
    }

    /** Its latest message; null if none is pending. */
    @Nullable
    PendingPublish last() {
        return last;
    }

    boolean isBroken() {
        return brokenAt != INTACT;
    }

    boolean isBrokenBefore(PendingPublish publish) {
        return brokenAt < publish.order();
    }

    boolean isNoticedOrOlderThan(long nanos, long now) {
        return isNoticed || now - brokenSince >= nanos;
    }
}
