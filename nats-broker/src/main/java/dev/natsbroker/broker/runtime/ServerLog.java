package dev.natsbroker.broker.runtime;

import dev.natsbroker.broker.log.Severity;
import dev.natsbroker.broker.refusal.Refusal;
import org.apiguardian.api.API;

/**
 * The broker's operational log. Messages match those that operators' tools know from nats-server; the line format is up to the implementation.
 * Implementations are thread-safe and never throw.
 */
@API(status = API.Status.STABLE)
public interface ServerLog {
    /** The level of a line, with the label that nats-server prints for it. */
    enum Level {
        /** Normal operation. */
        INFO(Severity.INFO),
        /** Something an operator should look at. */
        WARN(Severity.WARN),
        /** An operation failed; the server continues. */
        ERROR(Severity.ERROR),
        /** The server cannot continue. */
        FATAL(Severity.FATAL),
        /** Connections and decisions, with {@code -D}. */
        DEBUG(Severity.DEBUG),
        /** The protocol itself, with {@code -V}. */
        TRACE(Severity.TRACE);

        private final Severity severity;

        Level(Severity severity) {
            this.severity = severity;
        }

        /** The three letters in a log line. */
        public String label() {
            return severity.label();
        }

        Severity severity() {
            return severity;
        }
    }

    /** Writes one line if the level is enabled. */
    void write(Level level, String text);

    /** Whether this level is enabled; callers check it before building expensive messages. */
    boolean isEnabled(Level level);

    /**
     * Reports what the server has refused, dropped or failed to do. The log of a running broker counts it, and throttles its lines.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default void refused(Level level, Refusal refusal) {
        if (isEnabled(level)) {
            write(level, refusal.line());
        }
    }

    /**
     * Takes note of a failure that is not passed on, and writes nothing. The log of a running broker tells the health check if memory ran out.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default void caught(Throwable failure) {}

    /** Writes a line of level {@link Level#INFO}. */
    default void info(String text) {
        write(Level.INFO, text);
    }

    /** Writes a line of level {@link Level#WARN}. */
    default void warn(String text) {
        write(Level.WARN, text);
    }

    /** Writes a line of level {@link Level#ERROR}. */
    default void error(String text) {
        write(Level.ERROR, text);
    }

    /** Writes a line of level {@link Level#FATAL}. */
    default void fatal(String text) {
        write(Level.FATAL, text);
    }

    /** Writes a line of level {@link Level#DEBUG}. */
    default void debug(String text) {
        write(Level.DEBUG, text);
    }

    /** Writes a line of level {@link Level#TRACE}. */
    default void trace(String text) {
        write(Level.TRACE, text);
    }
}
