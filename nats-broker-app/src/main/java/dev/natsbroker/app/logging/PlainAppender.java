package dev.natsbroker.app.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.ThrowableProxy;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import dev.natsbroker.broker.runtime.ServerLog;

/** Writes Logback's events in the format of nats-server, those of libraries as {@link LibraryLogger} does. Thread-safe. */
public final class PlainAppender extends UnsynchronizedAppenderBase<ILoggingEvent> {
    /** The logger of the broker's own lines, as in an application that embeds it. */
    public static final String BROKER = "dev.natsbroker.broker";

    private final ServerLog log;

    /** Creates a started appender. */
    public PlainAppender(ServerLog log) {
        this.log = log;
        start();
    }

    @Override
    protected void append(ILoggingEvent event) {
        String name = event.getLoggerName();
        Throwable failure = event.getThrowableProxy() instanceof ThrowableProxy proxy ? proxy.getThrowable() : null;
        log.write(
                LibraryLogger.isForDebugging(name) ? ServerLog.Level.DEBUG : levelOf(event),
                name.equals(BROKER)
                        ? event.getFormattedMessage()
                        : LibraryLogger.line(name, event.getFormattedMessage(), failure));
    }

    private static ServerLog.Level levelOf(ILoggingEvent event) {
        return switch (event.getLevel().toInt()) {
            case Level.ERROR_INT -> ServerLog.Level.ERROR;
            case Level.WARN_INT -> ServerLog.Level.WARN;
            case Level.INFO_INT -> ServerLog.Level.INFO;
            case Level.DEBUG_INT -> ServerLog.Level.DEBUG;
            default -> ServerLog.Level.TRACE;
        };
    }
}
