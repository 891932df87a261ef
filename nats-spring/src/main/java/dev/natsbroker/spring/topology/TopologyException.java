package dev.natsbroker.spring.topology;

import dev.natsbroker.spring.core.JetStreamException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Thrown when a stream or consumer is missing, does not match its declaration or listener, or was rejected by the server.
 *
 * @since 0.1.0
 */
public class TopologyException extends JetStreamException {
    private static final long serialVersionUID = 1L;

    private final String name;

    @SuppressWarnings("serial") // an immutable list of records of strings
    private final List<Difference> differences;

    /** Creates an exception for the stream or consumer {@code name}. */
    public TopologyException(
            String message, String name, List<Difference> differences, int errorCode, @Nullable Throwable cause) {
        super(message, errorCode, cause);
        this.name = name;
        this.differences = List.copyOf(differences);
    }

    /** The affected resource, e.g. {@code stream 'ORDERS'}. */
    public String getName() {
        return name;
    }

    /** The fields that differ; empty if the failure has another cause. */
    public List<Difference> getDifferences() {
        return differences;
    }
}
