package dev.natsbroker.spring.support;

import dev.natsbroker.spring.NatsException;

/**
 * Thrown when a message exceeds the server's {@code max_payload}. Nothing was sent.
 *
 * @since 0.1.0
 */
public class PayloadTooLargeException extends NatsException {
    private static final long serialVersionUID = 1L;

    private final long size;
    private final long limit;

    /**
     * Creates an exception for a message of {@code size} bytes, including headers, that exceeds {@code limit}; {@code what} starts the
     * exception message.
     */
    public PayloadTooLargeException(String what, long size, long limit) {
        super(what + " has " + size + " bytes and the server accepts at most " + limit
                + " per message; send less, put it into an object store, or raise the server's max_payload");
        this.size = size;
        this.limit = limit;
    }

    /** Size of the payload and headers in bytes. */
    public long getSize() {
        return size;
    }

    /** Maximum size that the server accepts, in bytes. */
    public long getLimit() {
        return limit;
    }
}
