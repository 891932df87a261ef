package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.runtime.BrokerClock;

/**
 * The timestamp of the messages that one thread routes. Messages of one socket read arrived together, so they share one clock reading, which
 * costs as much as delivering a message. Owned by that thread.
 */
public final class ReadTime {
    private boolean isInRead;
    private boolean isKnown;
    private long nanos;

    ReadTime() {}

    /** The following messages belong to one read, until {@link #endRead}. */
    public void beginRead() {
        isInRead = true;
    }

    /** Returns to reading the clock for each message. */
    public void endRead() {
        isInRead = false;
        isKnown = false;
    }

    long nanoTime(BrokerClock clock) {
        if (!isKnown) {
            nanos = clock.nanoTime();
            isKnown = isInRead;
        }
        return nanos;
    }
}
