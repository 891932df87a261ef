package dev.natsbroker.broker.replication;

import java.lang.System.Logger.Level;

/** Receives log messages for operators. Thread-safe; never throws. */
@FunctionalInterface
public interface OperatorLog {

    /** Writes one line. */
    void write(Level level, String text);

    /** Takes note of a failure that is not passed on, so that the health check learns if memory ran out. */
    default void caught(Throwable failure) {}
}
