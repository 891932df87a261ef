package dev.natsbroker.spring.listener.jetstream.outbound;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.listener.ListenerObservation;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.api.ConsumerInfo;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * Publishes the results of a handler method with a message id derived from the source message's position, so that a stream stores only one
 * result if that message is redelivered. Calls block. Thread-safe.
 */
public final class ResultPublisher {
    private final Map<String, ResultTarget> targets = new ConcurrentHashMap<>();
    private final Function<String, ResultTarget> newTarget;
    private final ResultIds ids;
    private final ListenerObservation observation;

    /** @param declared the subjects of the streams that the application declares */
    public ResultPublisher(
            JetStreamOptions options, Duration timeout, List<String> declared, ListenerObservation observation) {
        this.newTarget =
                template -> new ResultTarget(SubjectPattern.parse(template).subject(), declared, options, timeout);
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
            throw JetStreamFailures.isTemporary(e) ? new UnsentResultException(e) : e;
        }
    }

    private void send(Message source, Result result) {
        ResultTarget target = targets.computeIfAbsent(result.template(), newTarget);
        ids.publishOnce(source, result, id -> target.publish(source, result, id));
    }
}
