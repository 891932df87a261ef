package dev.natsbroker.broker.trace;

import java.time.Instant;

/** Publishes what a server has seen of traced messages. Thread-safe. */
public interface TraceReports {
    /** The time for an event. */
    Instant now();

    /** Takes a trace that is complete; must not block. */
    void publish(Trace trace);
}
