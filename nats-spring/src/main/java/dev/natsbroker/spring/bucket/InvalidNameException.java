package dev.natsbroker.spring.bucket;

import dev.natsbroker.spring.NatsException;

/**
 * Thrown when the name of a bucket, key or object is not valid in NATS. Nothing was sent to the server.
 *
 * @since 0.1.0
 */
public class InvalidNameException extends NatsException {
    private static final long serialVersionUID = 1L;

    private final String name;

    /** Creates an exception for the rejected name; {@code message} states what is allowed. */
    public InvalidNameException(String name, String message) {
        super(message);
        this.name = name;
    }

    /** The rejected name. */
    public String getName() {
        return name;
    }
}
