package dev.natsbroker.spring;

import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.Level;
import org.slf4j.helpers.AbstractLogger;
import org.slf4j.helpers.LegacyAbstractLogger;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.spi.LocationAwareLogger;

/**
 * The logger for a class that logs what a sender can choose: a subject, a header, a key, a payload, or an exception that may quote one. It
 * {@linkplain OneLine escapes} each entry and its exception. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class OneLineLogger extends LegacyAbstractLogger {
    private static final long serialVersionUID = 1L;

    private final transient Logger target;

    private OneLineLogger(Logger target) {
        this.target = target;
        this.name = target.getName();
    }

    public static Logger of(Class<?> type) {
        return of(type.getName());
    }

    public static Logger of(String name) {
        return new OneLineLogger(LoggerFactory.getLogger(name));
    }

    @Override
    protected void handleNormalizedLoggingCall(
            Level level,
            @Nullable Marker marker,
            @Nullable String pattern,
            @Nullable Object @Nullable [] arguments,
            @Nullable Throwable failure) {
        String text = OneLine.of(String.valueOf(MessageFormatter.basicArrayFormat(pattern, arguments)));
        Throwable shown = failure == null ? null : OneLine.of(failure);
        if (target instanceof LocationAwareLogger located) {
            located.log(marker, getFullyQualifiedCallerName(), level.toInt(), text, null, shown);
        } else {
            target.atLevel(level).setCause(shown).log(text);
        }
    }

    /** An entry's location is the caller of this class. */
    @Override
    protected String getFullyQualifiedCallerName() {
        return AbstractLogger.class.getName();
    }

    @Override
    public boolean isTraceEnabled() {
        return target.isTraceEnabled();
    }

    @Override
    public boolean isDebugEnabled() {
        return target.isDebugEnabled();
    }

    @Override
    public boolean isInfoEnabled() {
        return target.isInfoEnabled();
    }

    @Override
    public boolean isWarnEnabled() {
        return target.isWarnEnabled();
    }

    @Override
    public boolean isErrorEnabled() {
        return target.isErrorEnabled();
    }
}
