package dev.natsbroker.broker.replication;

import java.lang.System.Logger.Level;

/** Receives log messages for operators. Thread-safe; never throws. */
@FunctionalInterface
public interface OperatorLog {

    /** Writes one line. */
    void write(Level level, String text);
}
