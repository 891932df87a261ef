package dev.natsbroker.spring.object;

import dev.natsbroker.spring.NatsException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when the name for a renamed object or a link is already in use.
 *
 * @since 0.1.0
 */
public class ObjectExistsException extends NatsException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception for the name that is in use. */
    public ObjectExistsException(String bucket, String objectName, @Nullable Throwable cause) {
        super(
                "Object store '" + bucket + "' has an object '" + objectName
                        + "' already; delete it first, or choose another name",
                cause);
    }
}
