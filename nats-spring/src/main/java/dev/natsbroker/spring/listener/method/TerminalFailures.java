package dev.natsbroker.spring.listener.method;

import dev.natsbroker.spring.support.converter.PayloadConversionException;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Failures caused by the message itself, which a redelivery cannot fix.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class TerminalFailures {
    /** Argument resolution failures (unreadable payloads, invalid values, missing headers) and conversion failures. */
    public static final List<Class<? extends Throwable>> DEFAULT =
            List.of(InvalidMessageException.class, PayloadConversionException.class);

    private TerminalFailures() {}

    public static boolean contains(List<Class<? extends Throwable>> terminal, Throwable failure) {
        for (@Nullable Throwable cause = failure; cause != null; cause = cause.getCause()) {
            for (Class<? extends Throwable> type : terminal) {
                if (type.isInstance(cause)) {
                    return true;
                }
            }
        }
        return false;
    }
}
