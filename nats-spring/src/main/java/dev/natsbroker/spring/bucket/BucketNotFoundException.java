package dev.natsbroker.spring.bucket;

import dev.natsbroker.spring.NatsException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a bucket does not exist.
 *
 * @since 0.1.0
 */
public class BucketNotFoundException extends NatsException {
    private static final long serialVersionUID = 1L;

    private final String bucket;

    /** Creates an exception for the missing bucket of the given kind. */
    public BucketNotFoundException(String kind, String bucket, @Nullable Throwable cause) {
        super(
                "There is no " + kind + " '" + bucket
                        + "'; create it first with createOrUpdate(..), or correct the name",
                cause);
        this.bucket = bucket;
    }

    /** Name of the bucket. */
    public String getBucket() {
        return bucket;
    }
}
