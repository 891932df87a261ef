package dev.natsbroker.broker.trace;

import java.time.Instant;

/** Publishes this server's trace reports. Thread-safe. */
public interface TraceReports {
    /** The timestamp for an event. */
    Instant now();

    /** Publishes a completed trace; must not block. */
    void publish(Trace trace);
}
