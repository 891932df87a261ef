package dev.natsbroker.spring.listener.jetstream.failed;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.spring.core.NatsTimeoutException;
import dev.natsbroker.spring.listener.jetstream.answer.FailedMessage;
import io.nats.client.Connection;
import io.nats.client.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;

/** Sends naks or terminations to the ack subjects of failed messages, and waits for the server to confirm them. */
record ConfirmedAnswers(Connection connection, Duration timeout) {
    private static final int AT_A_TIME = 256;

    /**
     * Sends an answer for each message.
     *
     * @param answer gives the payload for the ack subject; if it throws, the answers that were sent before are still awaited
     * @throws NatsTimeoutException if one is not confirmed; later messages may have got none
     */
    void send(List<FailedMessage> messages, Function<FailedMessage, String> answer, Consumer<FailedMessage> onConfirmed)
            throws InterruptedException {
        for (int from = 0; from < messages.size(); from += AT_A_TIME) {
            List<FailedMessage> some = messages.subList(from, Math.min(messages.size(), from + AT_A_TIME));
            List<Future<Message>> sent = new ArrayList<>();
            try {
                for (FailedMessage each : some) {
                    byte[] payload = answer.apply(each).getBytes(UTF_8);
                    sent.add(connection.requestWithTimeout(each.ackSubject(), payload, timeout));
                }
            } catch (RuntimeException e) {
                await(some, sent, onConfirmed);
                throw e;
            }
            await(some, sent, onConfirmed);
        }
    }

    private void await(List<FailedMessage> messages, List<Future<Message>> sent, Consumer<FailedMessage> onConfirmed)
            throws InterruptedException {
        NatsTimeoutException failure = null;
        for (int i = 0; i < sent.size(); i++) {
            try {
                // They were sent together, so after one timeout the others have had theirs too.
                sent.get(i).get(failure == null ? timeout.toNanos() : 0, TimeUnit.NANOSECONDS);
                onConfirmed.accept(messages.get(i));
            } catch (ExecutionException | TimeoutException | CancellationException e) {
                failure = new NatsTimeoutException(
                        "The server has not confirmed the action for " + messages.get(i) + " within " + timeout
                                + ", so it may or may not have taken effect",
                        e);
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
