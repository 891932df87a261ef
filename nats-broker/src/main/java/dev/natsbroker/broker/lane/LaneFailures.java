package dev.natsbroker.broker.lane;

import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.MemoryWatch;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import java.io.PrintWriter;
import java.io.StringWriter;

/** Logs what tasks on lanes throw. Thread-safe. */
public final class LaneFailures {
    private final ServerLog log;
    private final MemoryWatch memory;

    /**
     * Creates the failure logger.
     *
     * @param memory is notified of out-of-memory errors
     */
    public LaneFailures(ServerLog log, MemoryWatch memory) {
        this.log = log;
        this.memory = memory;
    }

    /** Logs {@code failure} of {@code who} with its stack trace. Throws nothing itself: the lane continues after it. */
    public void report(String who, Throwable failure) {
        try {
            memory.note(failure);
            StringWriter trace = new StringWriter();
            failure.printStackTrace(new PrintWriter(trace));
            log.refused(Level.ERROR, RefusalCause.INTERNAL_ERROR.of(who + " failed: " + trace));
        } catch (OutOfMemoryError e) {
            memory.note(e); // no memory even for the message: the health check reports it
        }
    }
}
