package dev.natsbroker.broker.replication;

import java.lang.System.Logger.Level;

/** Takes the lines that an operator has to read. Thread-safe; never throws. */
@FunctionalInterface
public interface OperatorLog {

    /** Writes one line. */
    void write(Level level, String text);
}
