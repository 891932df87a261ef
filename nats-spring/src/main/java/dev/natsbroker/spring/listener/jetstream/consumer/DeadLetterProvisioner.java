package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.client.StreamLookup;
import dev.natsbroker.spring.topology.BrokerMetadata;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the server to store a listener's dead letters. A refusal is no failure, because the listener then publishes them itself. Immutable; calls
 * block.
 */
final class DeadLetterProvisioner {
    private static final Logger log = LoggerFactory.getLogger(DeadLetterProvisioner.class);
    private static final BrokerMetadata KEY = BrokerMetadata.DEAD_LETTER;
    private static final String NONE = "none";

    private final ListenerConsumer consumer;
    private final String subject;
    private final StreamLookup lookup;

    DeadLetterProvisioner(ListenerConsumer consumer, String template, StreamLookup lookup) {
        this.lookup = lookup;
        this.consumer = consumer;
        this.subject = template.replace("{stream}", consumer.stream())
                .replace("{consumer}", String.valueOf(consumer.consumer()));
    }

    /** Creates the consumer, with the server's dead letters if possible. */
    ConsumerInfo create(JetStreamManagement jetStream, ConsumerConfiguration configuration)
            throws IOException, JetStreamApiException {
        if (keepsHeaders(configuration) && hasSuitableStream(jetStream)) {
            try {
                return jetStream.createConsumer(consumer.stream(), with(configuration, subject));
            } catch (JetStreamApiException e) {
                logRefusal(subject, e);
            }
        }
        return jetStream.createConsumer(consumer.stream(), configuration);
    }

    /** Makes an existing consumer follow the listener's subject, as far as the provisioning mode allows. */
    ConsumerInfo align(JetStreamManagement jetStream, ConsumerInfo existing) {
        ConsumerInfo info = existing;
        boolean mayUpdate = mayUpdate(info);
        if (mayUpdate && !subject.equals(KEY.configured(metadata(info))) && hasSuitableStream(jetStream)) {
            info = update(jetStream, info, subject);
        }
        if (mayUpdate && goElsewhere(info)) {
            info = update(jetStream, info, NONE);
        }
        if (goElsewhere(info)) {
            log.warn(
                    "The server stores the dead letters of {} on '{}', not on the listener's '{}'; change {} or the listener",
                    consumer.describe(),
                    KEY.inForce(metadata(info)),
                    subject,
                    KEY.key());
        }
        return info;
    }

    private boolean mayUpdate(ConsumerInfo info) {
        return switch (consumer.provision()) {
            case UPDATE, OVERWRITE -> goElsewhere(info) || keepsHeaders(info.getConsumerConfiguration());
            case CREATE -> goElsewhere(info);
            case VALIDATE, NONE -> false;
        };
    }

    /** At max deliver the server writes a cause of its own, where applications expect {@code DeliveriesExhaustedException}. */
    private static boolean keepsHeaders(ConsumerConfiguration configuration) {
        return configuration.getMaxDeliver() <= 0;
    }

    private boolean goElsewhere(ConsumerInfo info) {
        String inForce = KEY.inForce(metadata(info));
        return inForce != null && !inForce.equals(subject);
    }

    /** The server would hold dead letters that only core subscribers want, or that must be split for their stream. */
    private boolean hasSuitableStream(JetStreamManagement jetStream) {
        if (subject.contains("{subject}") || subject.equals(NONE)) { // the server cannot express these
            return false;
        }
        // A denied request would hold up the start for its whole timeout.
        if (lookup.streamOf(subject).join().knowledge() == StreamLookup.Knowledge.UNDISCLOSED) {
            log.info("The server does not tell the stream for the dead letters of {}", consumer.describe());
            return false;
        }
        try {
            List<String> streams = jetStream.getStreamNames(subject);
            return streams.size() == 1
                    && jetStream
                                    .getStreamInfo(streams.get(0))
                                    .getConfiguration()
                                    .getMaximumMessageSize()
                            <= 0;
        } catch (IOException | JetStreamApiException e) {
            log.info("The stream for the dead letters of {} is not known: {}", consumer.describe(), e.getMessage());
            return false;
        }
    }

    private ConsumerInfo update(JetStreamManagement jetStream, ConsumerInfo info, String value) {
        try {
            return jetStream.updateConsumer(consumer.stream(), with(info.getConsumerConfiguration(), value));
        } catch (IOException | JetStreamApiException e) { // a request that the user may not send gets no response
            logRefusal(value, e);
            return info;
        }
    }

    private void logRefusal(String value, Exception e) {
        log.info(
                "The server did not accept {} with {} = '{}': {}",
                consumer.describe(),
                KEY.key(),
                value,
                e.getMessage());
    }

    private static ConsumerConfiguration with(ConsumerConfiguration configuration, String value) {
        return ConsumerConfiguration.builder(configuration)
                .metadata(KEY.with(configuration.getMetadata(), value))
                .build();
    }

    private static Map<String, String> metadata(ConsumerInfo info) {
        return info.getConsumerConfiguration().getMetadata();
    }
}
