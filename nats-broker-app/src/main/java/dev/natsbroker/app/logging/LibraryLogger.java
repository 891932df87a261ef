package dev.natsbroker.app.logging;

import dev.natsbroker.broker.runtime.ServerLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;

/** The logger of a library. Logs only warnings and errors, since anything else is noise to an operator of the broker. */
final class LibraryLogger extends LegacyAbstractLogger {
    private static final long serialVersionUID = 1L;

    LibraryLogger(String name) {
        this.name = name;
    }

    @Override
    public boolean isTraceEnabled() {
        return false;
    }

    @Override
    public boolean isDebugEnabled() {
        return false;
    }

    @Override
    public boolean isInfoEnabled() {
        return false;
    }

    @Override
    public boolean isWarnEnabled() {
        return LibraryLog.current() != null;
    }

    @Override
    public boolean isErrorEnabled() {
        return LibraryLog.current() != null;
    }

    @Override
    protected @Nullable String getFullyQualifiedCallerName() {
        return null;
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level,
            @Nullable Marker marker,
            @Nullable String pattern,
            @Nullable Object @Nullable [] arguments,
            @Nullable Throwable throwable) {
        ServerLog log = LibraryLog.current();
        if (log == null) {
            return;
        }
        ServerLog.Level own = level == Level.ERROR ? ServerLog.Level.ERROR : ServerLog.Level.WARN;
        log.write(
                isForDebugging(name) ? ServerLog.Level.DEBUG : own,
                line(name, MessageFormatter.basicArrayFormat(pattern, arguments), throwable));
    }

    /** Ratis warns of events that are normal in a cluster. The broker itself logs what an operator needs to know. */
    static boolean isForDebugging(String logger) {
        return logger.startsWith("org.apache.ratis.");
    }

    static String line(String logger, @Nullable String message, @Nullable Throwable failure) {
        StringBuilder line = new StringBuilder(logger.substring(logger.lastIndexOf('.') + 1));
        line.append(": ").append(message);
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            line.append(": ").append(cause);
        }
        return line.toString();
    }
}
