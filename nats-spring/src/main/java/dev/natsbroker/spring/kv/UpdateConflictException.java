package dev.natsbroker.spring.kv;

import dev.natsbroker.spring.NatsException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when every attempt of a function-based update conflicted with a concurrent write. Nothing was written.
 *
 * @since 0.1.0
 */
public class UpdateConflictException extends NatsException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception for the given key and number of attempts. */
    public UpdateConflictException(String bucket, String key, int attempts, @Nullable Throwable cause) {
        super(
                "Key '" + key + "' in bucket '" + bucket + "' was changed by others during each of " + attempts
                        + " attempts to update it; try later, allow more retries, or spread the load over several keys",
                cause);
    }
}
