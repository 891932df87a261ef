package dev.natsbroker.spring.listener.jetstream.outbound;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.listener.ListenerObservation;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import dev.natsbroker.spring.support.SubjectOverlap;
import io.nats.client.Connection;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the results of a handler method with a message id derived from the source message's position, so that a stream stores only one
 * result if that message is redelivered. Calls block. Thread-safe.
 */
public final class ResultPublisher {
    /** By {@code @SendTo} subject, because each remembers whether its stream has answered. */
    private final Map<String, ConfirmedPublisher> streams = new ConcurrentHashMap<>();

    private final Function<String, ConfirmedPublisher> newStream;
    private final SubscriberPublisher subscribers;
    private final List<String> coreSubjects;
    private final ResultIds ids;
    private final ListenerObservation observation;

    /** @param coreSubjects filters for the results that are meant for subscribers; a stream must acknowledge all others */
    public ResultPublisher(
            JetStreamOptions options, Duration timeout, List<String> coreSubjects, ListenerObservation observation) {
        this.newStream = template -> new ConfirmedPublisher(options, timeout);
        this.subscribers = new SubscriberPublisher(timeout);
        this.coreSubjects = coreSubjects.stream()
                .map(subject -> SubjectPattern.parse(subject).subject())
                .toList();
        this.ids = new ResultIds(options);
        this.observation = observation;
    }

    public void use(ConsumerInfo consumer) {
        ids.use(consumer);
    }

    /** @throws UnsentResultException if a later attempt may succeed */
    public void publish(Message source, Result result) {
        try {
            observation.send(result.subject(), result.template(), result.headers(), () -> send(source, result));
        } catch (NatsException e) {
            if (!JetStreamFailures.isTemporary(e)) {
                throw e;
            }
            throw new UnsentResultException(
                    isCore(result)
                            ? ""
                            : ". If the result is meant for core subscribers, name its subject in the listener's coreResults",
                    e);
        }
    }

    private boolean isCore(Result result) {
        return !coreSubjects.isEmpty() && SubjectOverlap.any(result.subject(), coreSubjects);
    }

    private void send(Message source, Result result) {
        ids.publishOnce(source, result, id -> publish(source, result, id));
    }

    private @Nullable PublishAck publish(Message source, Result result, String id) {
        Connection connection = source.getConnection();
        String subject = result.subject();
        if (isCore(result)) {
            Headers headers = ConfirmedPublisher.withId(connection, subject, result.headers(), result.payload(), id);
            subscribers.publish(connection, subject, headers, result.payload());
            return null;
        }
        boolean isRepeat = source.metaData().deliveredCount() > 1;
        return streams.computeIfAbsent(result.template(), newStream)
                .publish(connection, subject, result.headers(), result.payload(), id, isRepeat);
    }
}
