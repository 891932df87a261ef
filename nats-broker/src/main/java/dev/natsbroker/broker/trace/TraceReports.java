package dev.natsbroker.broker.trace;

import java.time.Instant;

/** Publishes this server's trace reports. Thread-safe. */
public interface TraceReports {
    /** The timestamp for an event. */
    Instant now();

    /** Logs that a message is not traced, because it names an origin account. */
    void rejectOrigin(String account);

    /** Publishes a completed trace; must not block. */
    void publish(Trace trace);
}
