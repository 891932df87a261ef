package dev.natsbroker.spring.config;

import dev.natsbroker.spring.listener.NatsListenerContainer;
import dev.natsbroker.spring.listener.jetstream.ConsumerSettings;
import dev.natsbroker.spring.listener.jetstream.DeliveryMode;
import dev.natsbroker.spring.listener.jetstream.JetStreamListenerContainer;
import dev.natsbroker.spring.topology.SubjectFilters;
import java.util.Collection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds the listeners of one application that name the same consumer, as they would name one group in Kafka. */
final class SharedConsumers {
    private static final Logger log = LoggerFactory.getLogger(SharedConsumers.class);

    private SharedConsumers() {}

    /**
     * Listeners that are started by hand may be alternatives, and are not compared.
     *
     * @throws IllegalArgumentException if one of {@code others} has the same consumer and other subjects
     */
    static void check(NatsListenerContainer added, Collection<NatsListenerContainer> others) {
        for (NatsListenerContainer other : others) {
            if (other instanceof JetStreamListenerContainer first
                    && added instanceof JetStreamListenerContainer second
                    && first.isAutoStartup()
                    && second.isAutoStartup()
                    && share(first, second)) {
                report(first, second);
            }
        }
    }

    private static boolean share(JetStreamListenerContainer first, JetStreamListenerContainer second) {
        return first.getConsumerSettings().mode() != DeliveryMode.ORDERED
                && second.getConsumerSettings().mode() != DeliveryMode.ORDERED
                && first.getSources().equals(second.getSources())
                && first.getConnectionFactory() == second.getConnectionFactory()
                && first.getListenerSettings()
                        .jetStreamOptions()
                        .getPrefix()
                        .equals(second.getListenerSettings().jetStreamOptions().getPrefix());
    }

    private static void report(JetStreamListenerContainer first, JetStreamListenerContainer second) {
        ConsumerSettings consumer = first.getConsumerSettings();
        SubjectFilters ofFirst = SubjectFilters.of(consumer.filterSubjects());
        SubjectFilters ofSecond = SubjectFilters.of(second.getConsumerSettings().filterSubjects());
        String sharing = "Listeners '" + first.getId() + "' and '" + second.getId() + "' both use consumer '"
                + consumer.consumer() + "' of stream '" + consumer.stream() + "'";
        if (!ofFirst.covers(ofSecond) || !ofSecond.covers(ofFirst)) {
            throw new IllegalArgumentException(
                    sharing + ", for the subjects " + ofFirst + " and " + ofSecond
                            + ", but a consumer has one set of subjects. Give each listener a consumer of its own, or make their methods the @JetStreamHandler methods of one class");
        }
        log.warn(
                "{}, so each message goes to only one of them; if both need it, give each a consumer of its own",
                sharing);
    }
}
