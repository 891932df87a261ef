package dev.natsbroker.broker.routing;

import dev.natsbroker.broker.runtime.BrokerClock;

/**
 * The time of the messages that one thread routes. Those of one read have arrived together, so the clock is asked once for them: asking takes
 * as long as delivering a message. Owned by that thread.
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

    /** The clock is asked for each message again. */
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
