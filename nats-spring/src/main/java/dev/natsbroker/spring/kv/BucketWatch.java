package dev.natsbroker.spring.kv;

import dev.natsbroker.spring.NatsException;
import org.jspecify.annotations.Nullable;

/**
 * A watch that runs until it is closed. It survives lost connections: missed changes are delivered after the reconnect.
 *
 * @since 0.1.0
 */
public interface BucketWatch extends AutoCloseable {
    /** Why the watch cannot resume, e.g. because its bucket was deleted; null if it is not interrupted. It keeps retrying. */
    default @Nullable NatsException getInterruption() {
        return null;
    }

    /** Stops the watch without waiting for a running callback. */
    @Override
    void close();
}
