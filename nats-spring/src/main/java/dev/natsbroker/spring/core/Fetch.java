package dev.natsbroker.spring.core;

import dev.natsbroker.spring.client.pull.SinglePull;
import io.nats.client.Connection;
import io.nats.client.JetStreamStatusCheckedException;
import io.nats.client.Message;
import io.nats.client.PullRequestOptions;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * One pull request, and the messages that answer it. Owned by one thread.
 *
 * @deprecated use {@link JetStreamOperations#fetch}
 * @hidden
 */
@API(status = API.Status.INTERNAL)
@Deprecated(since = "0.5.0")
public final class Fetch implements AutoCloseable {
    private final SinglePull pull;

    /** Sends the request. */
    public Fetch(Connection connection, String stream, String consumer, PullRequestOptions request) {
        this.pull = new SinglePull(connection, stream, consumer, request);
    }

    /**
     * Waits for the next message.
     *
     * @return null if the request has ended
     * @throws JetStreamStatusCheckedException if the consumer is deleted or cannot be pulled from
     */
    public @Nullable Message next() throws InterruptedException, JetStreamStatusCheckedException {
        return pull.next();
    }

    @Override
    public void close() {
        pull.close();
    }
}
