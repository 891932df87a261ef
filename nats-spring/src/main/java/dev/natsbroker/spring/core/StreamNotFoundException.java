package dev.natsbroker.spring.core;

import dev.natsbroker.spring.client.ErrorCodes;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a required stream does not exist ({@code err_code} 10059).
 *
 * @since 0.1.0
 */
public class StreamNotFoundException extends JetStreamException {
    private static final long serialVersionUID = 1L;

    private final String stream;

    /** Creates an exception with the given message. */
    public StreamNotFoundException(String message, String stream, @Nullable Throwable cause) {
        super(message, ErrorCodes.STREAM_NOT_FOUND, cause);
        this.stream = stream;
    }

    /** Name of the stream. */
    public String getStream() {
        return stream;
    }
}
