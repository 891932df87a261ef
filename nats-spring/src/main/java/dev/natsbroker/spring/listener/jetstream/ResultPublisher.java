package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.listener.ListenerObservation;
import dev.natsbroker.spring.listener.jetstream.outbound.ConfirmedPublisher;
import dev.natsbroker.spring.listener.jetstream.outbound.Result;
import dev.natsbroker.spring.listener.jetstream.outbound.ResultIds;
import io.nats.client.Message;
import io.nats.client.api.ConsumerInfo;

/**
 * Publishes the results of a handler method with a message id derived from the source message's position, so that a stream stores only one
 * result if that message is redelivered. Calls block. Thread-safe.
 */
final class ResultPublisher {
    private final ConfirmedPublisher publisher;
    private final ResultIds ids;
    private final ListenerObservation observation;

    ResultPublisher(ListenerSettings settings, ListenerObservation observation) {
        this.publisher = new ConfirmedPublisher(settings.jetStreamOptions(), settings.confirmTimeout());
        this.ids = new ResultIds(settings.jetStreamOptions());
        this.observation = observation;
    }

    void use(ConsumerInfo consumer) {
        ids.use(consumer);
    }

    void publish(Message source, Result result) {
        try {
            observation.send(result.subject(), result.template(), result.headers(), () -> send(source, result));
        } catch (NatsException e) {
            throw JetStreamFailures.isTemporary(e) ? new RetryLaterException(String.valueOf(e.getMessage()), e) : e;
        }
    }

    private void send(Message source, Result result) {
        ids.publishOnce(
                source,
                result,
                id -> publisher.publish(
                        source.getConnection(),
                        result.subject(),
                        result.headers(),
                        result.payload(),
                        id,
                        source.metaData().deliveredCount() > 1));
    }
}
