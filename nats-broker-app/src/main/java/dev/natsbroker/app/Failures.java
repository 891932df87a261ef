package dev.natsbroker.app;

import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.core.NestedExceptionUtils;

/** Shortens the nested exceptions of Spring to one line for the operator. */
final class Failures {
    private Failures() {}

    /** The first cause, and the property that led to it. */
    static String explain(Throwable failure) {
        Throwable root = NestedExceptionUtils.getMostSpecificCause(failure);
        String reason = String.valueOf(root.getMessage() == null ? root : root.getMessage())
                .replaceAll("\\s+", " ");
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof BindException binding) {
                return binding.getName() + ": " + reason;
            }
        }
        return reason;
    }
}
