package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import dev.natsbroker.spring.support.OutboundMessage;
import dev.natsbroker.spring.support.PublishInstructions;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.impl.NatsJetStreamMetaData;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes the return values of handler methods with a message id derived from the source message's position, so that a stream stores only
 * one result if that message is redelivered. Calls block. Thread-safe.
 */
final class ResultPublisher {
    private static final Logger log = LoggerFactory.getLogger(ResultPublisher.class);

    private final PayloadConverters converters;
    private final List<SubjectPattern> targets;
    private final ConfirmedPublisher publisher;

    ResultPublisher(PayloadConverters converters, List<SubjectPattern> targets, ConfirmedPublisher publisher) {
        this.converters = converters;
        this.targets = targets;
        this.publisher = publisher;
    }

    void publish(Message source, @Nullable SubjectPattern pattern, Object value) {
        if (targets.isEmpty()) {
            log.debug("The value returned for a message on '{}' is discarded: no @SendTo", source.getSubject());
            return;
        }
        OutboundMessage result = OutboundMessage.of(value, null, converters);
        PublishInstructions.removeCopied(result.headers(), source.getHeaders());
        NatsJetStreamMetaData about = source.metaData();
        for (int i = 0; i < targets.size(); i++) {
            String id = about.getStream() + "." + about.getConsumer() + "." + about.streamSequence() + "." + i;
            publish(source.getConnection(), subject(targets.get(i), pattern, source), result, id);
        }
    }

    private void publish(Connection connection, String subject, OutboundMessage result, String id) {
        try {
            publisher.publish(connection, subject, result.headers(), result.body(), id);
        } catch (NatsException e) {
            throw JetStreamFailures.isTemporary(e) ? new RetryLaterException(String.valueOf(e.getMessage()), e) : e;
        }
    }

    private static String subject(SubjectPattern target, @Nullable SubjectPattern pattern, Message source) {
        return target.hasVariables() && pattern != null
                ? target.expand(pattern.variablesOf(source.getSubject()))
                : target.subject();
    }
}
