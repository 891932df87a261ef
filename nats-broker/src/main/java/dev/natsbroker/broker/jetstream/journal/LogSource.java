package dev.natsbroker.broker.jetstream.journal;

import java.io.IOException;

/** Recovers and opens the logs of the lanes. Thread-safe. */
public interface LogSource {
    /** A recovery of all logs, before the lanes run. */
    LogRecovery recovery();

    /**
     * Opens a lane's log after its recovery. Waits for the device.
     *
     * @param startPosition what {@link LogRecovery#startPosition} says
     */
    SharedLog open(int lane, long startPosition, JournalExecutor owner, LogListener listener) throws IOException;
}
