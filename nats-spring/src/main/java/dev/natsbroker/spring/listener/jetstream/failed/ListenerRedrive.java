package dev.natsbroker.spring.listener.jetstream.failed;

import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.core.Redrive;
import dev.natsbroker.spring.core.RedriveStatus;
import dev.natsbroker.spring.listener.jetstream.ConsumerSettings;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.consumer.DeadLetterSubject;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A redrive of the dead letters on a listener's subject.
 *
 * @param stream the stream that holds them
 * @param filter the subject that selects them
 */
public record ListenerRedrive(String stream, String filter, RedriveStatus status) {

    /** Finds a listener's dead letters. Calls block. */
    record Starter(NatsConnectionFactory connections, ConsumerSettings consumer, ListenerSettings settings) {

        /** @param consumed the listener's stream, or one of its partitions */
        ListenerRedrive start(
                String consumed, @Nullable String subject, @Nullable String stream, @Nullable Integer rate) {
            String api = settings.jetStreamOptions().getPrefix();
            if (!api.equals(connections.getJetStreamOptions().getPrefix())) {
                throw new IllegalArgumentException("Listener '" + settings.id() + "' has the API prefix " + api
                        + ", which its connection does not use; start the redrive on a connection that does");
            }
            JetStreamTemplate jetStream = new JetStreamTemplate(connections, new PayloadConverters());
            String filter = filterOf(subject == null ? ownSubject(jetStream, consumed) : subject);
            Redrive redrive = new Redrive(filter, null, null, rate, null);
            String holder = stream == null ? streamOf(jetStream, filter) : stream;
            return new ListenerRedrive(holder, filter, jetStream.redrive(holder, redrive));
        }

        private String ownSubject(JetStreamTemplate jetStream, String consumed) {
            if (settings.deadLetterSubject() != null) {
                return settings.deadLetterSubject();
            }
            String ofServer = jetStream.execute(connection -> DeadLetterSubject.of(
                    connection.jetStreamManagement().getConsumerInfo(consumed, consumer.consumer())));
            if (ofServer == null) {
                throw new IllegalArgumentException("Listener '" + settings.id()
                        + "' has no dead letter subject. Name the one that has its dead letters in \"subject\"");
            }
            return ofServer.replace(consumed, consumer.stream());
        }

        /** The template widens the name of a partitioned stream to its partitions. */
        private String filterOf(String subject) {
            return subject.replace("{stream}", consumer.stream())
                    .replace("{consumer}", String.valueOf(consumer.consumer()))
                    .replaceFirst("[^.]*\\{subject}.*", ">");
        }

        private static String streamOf(JetStreamTemplate jetStream, String filter) {
            List<String> names = jetStream.execute(connection -> {
                try {
                    return connection.jetStreamManagement().getStreamNames(filter);
                } catch (IOException e) {
                    throw new JetStreamException(
                            "The server has not told which stream captures '" + filter
                                    + "'; name it in \"stream\", or allow the user STREAM.NAMES",
                            0,
                            e);
                }
            });
            if (names.size() != 1) {
                throw new IllegalArgumentException("The streams that capture '" + filter + "' are " + names
                        + "; name the one that has the dead letters in \"stream\"");
            }
            return names.getFirst();
        }
    }
}
