package dev.natsbroker.broker.log;

import java.io.Closeable;
import java.io.IOException;

/** Where the lines of a log go. All methods are called under the log's lock. */
public interface LogDestination extends Closeable {
    /** Writes one line as a whole; it is out of this process when the method returns. */
    void write(Severity level, String text) throws IOException;
}
