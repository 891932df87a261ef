package dev.natsbroker.spring.kv;

import dev.natsbroker.spring.NatsException;
import org.jspecify.annotations.Nullable;

/**
 * Thrown on an attempt to create a key that already has a value.
 *
 * @since 0.1.0
 */
public class KeyExistsException extends NatsException {
    private static final long serialVersionUID = 1L;

    private final String bucket;
    private final String key;

    /** Creates an exception for the given bucket and key. */
    public KeyExistsException(String bucket, String key, @Nullable Throwable cause) {
        super(
                "Key '" + key + "' exists in bucket '" + bucket
                        + "' and cannot be created; put(..) replaces it, update(..) changes it",
                cause);
        this.bucket = bucket;
        this.key = key;
    }

    /** Name of the bucket. */
    public String getBucket() {
        return bucket;
    }

    /** The key. */
    public String getKey() {
        return key;
    }
}
