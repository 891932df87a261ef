package dev.natsbroker.spring.client.pull;

import dev.natsbroker.spring.client.JetStreamApi;
import io.nats.client.Connection;
import io.nats.client.JetStreamStatusCheckedException;
import io.nats.client.JetStreamStatusException;
import io.nats.client.Message;
import io.nats.client.PullRequestOptions;
import io.nats.client.Subscription;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * One pull request, and the messages that answer it. Owned by one thread.
 *
 * <p>Design note: jnats' {@code FetchConsumer} counts a message before it queues it. A thread that looks in between takes the fetch for
 * complete, and the last message waits for its redelivery. This class counts what it has taken from the queue.
 */
public final class SinglePull implements AutoCloseable {
    /** How long after the request's expiry, and after a message, the server may stay silent. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private final Subscription inbox;
    /** In real time, as the server's timer for the request. */
    private long deadlineNanos;

    private long messagesLeft;
    private long bytesLeft;

    /** Sends the request, to the domain that the connection is {@linkplain JetStreamApi#bind bound} to. */
    public SinglePull(Connection connection, String stream, String consumer, PullRequestOptions request) {
        Duration expires = request.getExpiresIn();
        this.deadlineNanos = System.nanoTime() + (expires == null ? GRACE : expires.plus(GRACE)).toNanos();
        this.messagesLeft = request.getBatchSize();
        this.bytesLeft = request.getMaxBytes() > 0 ? request.getMaxBytes() : Long.MAX_VALUE;
        this.inbox = connection.subscribe(connection.createInbox());
        inbox.setPendingLimits(0, 0); // the request is the limit
        try {
            new PullRequests(connection, JetStreamApi.optionsOf(connection), stream, consumer)
                    .send(inbox.getSubject(), request);
        } catch (RuntimeException e) {
            close();
            throw e;
        }
    }

    /**
     * Waits for the next message.
     *
     * @return null if the request has ended
     * @throws JetStreamStatusCheckedException if the consumer is deleted or cannot be pulled from
     */
    public @Nullable Message next() throws InterruptedException, JetStreamStatusCheckedException {
        while (messagesLeft > 0 && bytesLeft > 0) {
            Message message = receive();
            PullStatus status = message == null ? null : PullStatus.of(message);
            if (message == null || (status != null && endsRequest(status))) {
                messagesLeft = 0;
            } else if (status == null) {
                messagesLeft--;
                bytesLeft -= message.consumeByteCount();
                deadlineNanos += Math.max(0, System.nanoTime() + GRACE.toNanos() - deadlineNanos);
                return message;
            }
        }
        return null;
    }

    private @Nullable Message receive() throws InterruptedException {
        long millis = Duration.ofNanos(deadlineNanos - System.nanoTime()).toMillis();
        try {
            // jnats takes a timeout of zero for none, and null for "do not wait".
            return inbox.nextMessage(millis > 0 ? Duration.ofMillis(millis) : null);
        } catch (IllegalStateException closed) {
            return null; // the caller keeps what has arrived
        }
    }

    /** A request that the server is too busy for, or stops with, lasts until its expiry, so that the caller does not repeat it at once. */
    private static boolean endsRequest(PullStatus status) throws JetStreamStatusCheckedException {
        return switch (status.kind()) {
            case HEARTBEAT, LIMIT_EXCEEDED, SERVER_SHUTDOWN -> false;
            case NO_MESSAGES, BATCH_COMPLETED, TOO_FEW_BYTES, LEADER_CHANGED, NOT_PINNED, NO_RESPONDERS -> true;
            case CONSUMER_GONE, OTHER_CONFLICT, REJECTED ->
                throw new JetStreamStatusCheckedException(new JetStreamStatusException(status.status()));
        };
    }

    @Override
    public void close() {
        try {
            inbox.unsubscribe();
        } catch (IllegalStateException closed) {
            // the connection has taken the subscription with it
        }
    }
}
