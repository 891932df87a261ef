package dev.natsbroker.broker.log;

import java.io.Closeable;
import java.io.IOException;

/** The destination of log lines. All methods are called under the log's lock. */
public interface LogDestination extends Closeable {
    /** Writes one complete line, which has left this process when the method returns. */
    void write(Severity level, String text) throws IOException;
}
