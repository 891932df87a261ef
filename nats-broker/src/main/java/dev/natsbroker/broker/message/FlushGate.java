package dev.natsbroker.broker.message;

/**
 * Makes all that one flush has queued for other threads visible to them at the same moment. Without it, a thread that is awake anyway could act on
 * its part while the rest is not queued yet, and the effect of a message could overtake an earlier one. Thread-safe.
 */
public final class FlushGate {
    private volatile boolean isOpen;

    FlushGate() {}

    /** Whether the flush has queued everything. If not, leave its part alone: the flushing thread wakes each receiving thread afterwards. */
    public boolean isOpen() {
        return isOpen;
    }

    void open() {
        isOpen = true;
    }
}
