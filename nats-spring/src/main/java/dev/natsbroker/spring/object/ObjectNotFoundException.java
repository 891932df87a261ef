package dev.natsbroker.spring.object;

import dev.natsbroker.spring.NatsException;

/**
 * Thrown when an object does not exist or was deleted.
 *
 * @since 0.1.0
 */
public class ObjectNotFoundException extends NatsException {
    private static final long serialVersionUID = 1L;

    private final String bucket;
    private final String objectName;

    /** Creates an exception for the missing object. */
    public ObjectNotFoundException(String bucket, String objectName) {
        super("There is no object '" + objectName + "' in object store '" + bucket + "'");
        this.bucket = bucket;
        this.objectName = objectName;
    }

    /** Name of the object store. */
    public String getBucket() {
        return bucket;
    }

    /** Name of the object. */
    public String getObjectName() {
        return objectName;
    }
}
