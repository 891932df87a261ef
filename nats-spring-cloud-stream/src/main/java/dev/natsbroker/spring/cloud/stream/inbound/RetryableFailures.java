package dev.natsbroker.spring.cloud.stream.inbound;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.cloud.stream.binder.ConsumerProperties;
import org.springframework.messaging.converter.MessageConversionException;

/**
 * Determines which failures are retried, from the properties {@code retryable-exceptions} and {@code default-retryable}.
 *
 * @param exceptions whether to retry exceptions of these types and their subtypes
 * @param otherwise whether to retry all others
 */
record RetryableFailures(Map<Class<? extends Throwable>, Boolean> exceptions, boolean otherwise) {
    static RetryableFailures of(ConsumerProperties properties) {
        return new RetryableFailures(properties.getRetryableExceptions(), properties.isDefaultRetryable());
    }

    /** The first exception in the cause chain that the application lists determines the result. */
    boolean contains(Throwable failure) {
        for (@Nullable Throwable cause = failure; cause != null; cause = cause.getCause()) {
            Boolean said = ofType(cause.getClass());
            if (said != null) {
                return said;
            }
            if (cause instanceof MessageConversionException || cause instanceof FunctionEndedException) {
                // it would fail the same way again
                return false;
            }
        }
        return otherwise;
    }

    private @Nullable Boolean ofType(Class<?> type) {
        for (@Nullable Class<?> each = type; each != null; each = each.getSuperclass()) {
            Boolean said = exceptions.get(each);
            if (said != null) {
                return said;
            }
        }
        return null;
    }
}
