package dev.natsbroker.spring.listener.jetstream.outbound;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.core.NatsConnectionException;
import dev.natsbroker.spring.core.NoRespondersException;
import dev.natsbroker.spring.listener.RoundTrips;
import dev.natsbroker.spring.support.Secrets;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** Publishes a message that is meant for core subscribers, and makes sure that there is one. Calls block. Thread-safe. */
record SubscriberPublisher(Duration timeout) {

    /** Zero would wait for ever. */
    private static final Duration NO_WAIT = Duration.ofMillis(1);
    /**
     * The server sends "no responders" and a denial before it responds to the flush, so both are known when that returns.
     *
     * @throws NatsException if it has not reached a subscriber, or that is unknown
     */
    void publish(Connection connection, String subject, Headers headers, byte[] payload) {
        String what = "Message to '" + subject + "'";
        try {
            Subscription answers = connection.subscribe(connection.createInbox());
            try {
                String errorBefore = connection.getLastError();
                connection.publish(subject, answers.getSubject(), headers, payload);
                RoundTrips.flush(connection, timeout);
                requireNoDenial(what, errorBefore, connection.getLastError());
                requireReceiver(connection, subject, answers.nextMessage(NO_WAIT));
            } finally {
                answers.unsubscribe();
            }
        } catch (IllegalArgumentException e) {
            throw new NatsException(what + " cannot be sent: " + e.getMessage(), e);
        } catch (TimeoutException | IllegalStateException e) {
            throw new NatsConnectionException(what + " was not confirmed by the server within " + timeout, e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NatsConnectionException(
                    "Interrupted before the message to '" + subject + "' was confirmed by the server", e);
        }
    }

    /** A connection keeps only its last error, so one about another subject may hide this message's. */
    @SuppressWarnings("ReferenceEquality") // the same text in a new object is a new error
    private static void requireNoDenial(String what, @Nullable String before, @Nullable String after) {
        if (after != before && after != null && !after.isEmpty()) {
            throw new NatsConnectionException(
                    what + " may not have been delivered: the server reported " + Secrets.hide(after), null);
        }
    }

    private static void requireReceiver(Connection connection, String subject, @Nullable Message answer) {
        boolean refused =
                answer != null && answer.isStatusMessage() && answer.getStatus().isNoResponders();
        if (refused || connection.getOptions().isNoNoResponders()) {
            throw new NoRespondersException(
                    "There is no receiver for messages on '" + subject
                            + "': no stream and no subscriber; add a stream for it",
                    null);
        }
    }
}
