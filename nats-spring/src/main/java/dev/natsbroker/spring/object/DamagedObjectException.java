package dev.natsbroker.spring.object;

import java.io.IOException;

/**
 * Thrown when the content read differs from the stored object: chunks are missing or the digest does not match.
 *
 * @since 0.1.0
 */
public class DamagedObjectException extends IOException {
    private static final long serialVersionUID = 1L;

    /** Creates an exception; {@code message} describes the damage. */
    public DamagedObjectException(String bucket, String objectName, String message) {
        super("Object '" + objectName + "' in object store '" + bucket + "' cannot be read: " + message
                + "; it was replaced or deleted meanwhile, or is damaged: read it again, or put it again");
    }
}
