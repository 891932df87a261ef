package dev.natsbroker.spring.listener.jetstream.run;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.listener.jetstream.answer.Counters;
import dev.natsbroker.spring.listener.jetstream.deadletter.DeadLetter;
import dev.natsbroker.spring.listener.jetstream.deadletter.DeadLetterSender;
import dev.natsbroker.spring.listener.jetstream.deadletter.ServerDeadLetters;
import dev.natsbroker.spring.listener.jetstream.source.Inbound;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.api.MessageInfo;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamInfo;
import io.nats.client.support.JsonParseException;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.concurrent.CountDownLatch;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Dead-letters messages that have reached max deliver, which the server reports with an advisory. Only one of the instances that share a
 * consumer handles it. An advisory without a subscriber is lost; the message then stays in its stream. Where the server stores dead
 * letters, they are only counted and logged.
 *
 * <p>Runs on its own dispatcher thread.
 */
public final class MaxDeliveriesWatch {
    private static final Logger log = OneLineLogger.of(MaxDeliveriesWatch.class);
    private static final String SUBJECT = "$JS.EVENT.ADVISORY.CONSUMER.MAX_DELIVERIES.";

    private final Connection connection;
    private final String stream;
    private final String consumer;
    private final JetStreamOptions options;
    private final Duration retryInterval;
    private final NatsClock clock;
    private final Function<String, Throwable> cause;
    private final DeadLetterSender deadLetters;
    private final ServerDeadLetters server;
    private final Counters counters;
    private final CountDownLatch closed = new CountDownLatch(1);
    private final Inbound inbound;

    /** @param cause makes the exception that a dead letter names, from its text */
    public record Settings(
            String stream,
            String consumer,
            JetStreamOptions jetStreamOptions,
            Duration retryInterval,
            NatsClock clock,
            Function<String, Throwable> cause) {}

    public MaxDeliveriesWatch(
            Connection connection,
            Settings settings,
            DeadLetterSender deadLetters,
            ServerDeadLetters server,
            Counters counters) {
        this.connection = connection;
        this.stream = settings.stream();
        this.consumer = settings.consumer();
        this.clock = settings.clock();
        this.cause = settings.cause();
        this.options = settings.jetStreamOptions();
        this.retryInterval = settings.retryInterval();
        this.deadLetters = deadLetters;
        this.server = server;
        this.counters = counters;
        this.inbound = new Inbound(connection, this::onAdvisory);
    }

    public void open() {
        // Listeners for consumers of the same names in two domains must not take each other's advisories.
        String scope =
                options.isDefaultPrefix() ? "" : "-" + options.getPrefix().replace('.', '/');
        inbound.subscribe(SUBJECT + stream + "." + consumer, "dead-letters" + scope);
    }

    public void close() {
        closed.countDown();
        inbound.close();
    }

    private void onAdvisory(Message advisory) throws InterruptedException {
        JsonValue fields;
        try {
            fields = JsonParser.parse(advisory.getData());
        } catch (JsonParseException e) {
            log.warn("Advisory on '{}' is not JSON: {}", advisory.getSubject(), text(advisory), e);
            return;
        }
        long sequence = JsonValueUtils.readLong(fields, "stream_seq", 0);
        long deliveries = JsonValueUtils.readLong(fields, "deliveries", 0);
        ZonedDateTime sent = JsonValueUtils.readDate(fields, "timestamp");
        String domain = JsonValueUtils.readString(fields, "domain", "");
        while (!isDone(domain, sequence, deliveries, sent)
                && !clock.awaitUntil(clock.deadlineAfter(retryInterval), closed::await)) {
            log.debug("Retrying the dead letter for message {} of stream '{}'", sequence, stream);
        }
    }

    private static String text(Message advisory) {
        return new String(advisory.getData(), StandardCharsets.UTF_8);
    }

    private boolean isDone(String domain, long sequence, long deliveries, @Nullable ZonedDateTime sent) {
        try {
            JetStreamManagement jsm = connection.jetStreamManagement(options);
            StreamInfo current = jsm.getStreamInfo(stream);
            if (!domain.equals(DeadLetterSender.domainOf(current))) {
                // Advisories cross leaf node connections, and this one is about a consumer of the same names there.
                return true;
            }
            if (server.areInForce()) {
                counters.deadLettered.increment();
                log.error(
                        "The server dead-letters message {} of stream '{}' after {} deliveries to '{}'",
                        sequence,
                        stream,
                        deliveries,
                        consumer);
                return true;
            }
            MessageInfo message = jsm.getMessage(stream, sequence);
            if (sent != null && current.getCreateTime().isAfter(sent)) {
                log.info("Stream '{}' was replaced; its former message {} cannot be dead-lettered", stream, sequence);
                return true;
            }
            DeadLetter letter = DeadLetter.of(message, stream, consumer, deliveries, cause);
            deadLetters.publish(connection, letter);
            counters.deadLettered.increment();
            log.error(
                    "The server gave up on {} after {} deliveries to '{}'; it was dead-lettered",
                    letter,
                    deliveries,
                    consumer);
            removeFromWorkQueue(jsm, current, sequence);
            return true;
        } catch (JetStreamApiException e) {
            if (e.getApiErrorCode() == ErrorCodes.NO_MESSAGE) {
                log.info("Message {} of stream '{}' is gone; it cannot be dead-lettered", sequence, stream);
                return true;
            }
            return failed(sequence, e);
        } catch (IOException | NatsException | IllegalStateException e) {
            return failed(sequence, e);
        }
    }

    /** The message can no longer be acknowledged, and a work queue would retain it forever. */
    private void removeFromWorkQueue(JetStreamManagement jsm, StreamInfo info, long sequence)
            throws IOException, JetStreamApiException {
        if (info.getConfiguration().getRetentionPolicy() == RetentionPolicy.WorkQueue) {
            jsm.deleteMessage(stream, sequence, false);
        }
    }

    private boolean failed(long sequence, Exception e) {
        log.error(
                "Dead letter for message {} of stream '{}', which the server gave up on, could not be published; again in {}",
                sequence,
                stream,
                retryInterval,
                e);
        return false;
    }
}
