package dev.natsbroker.autoconfigure.client;

import dev.natsbroker.spring.NatsException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the properties of a connection are invalid or contradict each other.
 *
 * @since 0.1.0
 */
public final class InvalidNatsPropertiesException extends NatsException {
    private static final long serialVersionUID = 1L;

    private final String property;

    InvalidNatsPropertiesException(String property, String value, String reason, @Nullable Throwable cause) {
        super("Property " + property + " of a NATS connection is " + withoutUsers(value) + ", but " + reason, cause);
        this.property = property;
    }

    /** URLs may contain a password or a token in front of the host. */
    private static String withoutUsers(String value) {
        return value.replaceAll("://[^\\s,\\]]*@", "://[REDACTED]@");
    }

    /** Name of the property below {@code nats}, e.g. {@code credentials-file}. */
    public String getProperty() {
        return property;
    }
}
