package dev.natsbroker.broker.jetstream.journal;

import java.io.IOException;

/** Recovers and opens the logs of the lanes. Thread-safe. */
public interface LogSource {
    /** Creates the recovery of all logs, before the lanes run. */
    LogRecovery recovery();

    /** Creates the recovery of one lane's log, which has failed and is closed. */
    LogRecovery recovery(int lane);

    /**
     * Opens a lane's log after its recovery. Blocks on disk I/O.
     *
     * @param startPosition the result of {@link LogRecovery#startPosition}
     */
    SharedLog open(int lane, long startPosition, JournalExecutor owner, LogListener listener) throws IOException;
}
