package dev.natsbroker.spring.config;

import dev.natsbroker.spring.listener.jetstream.ConsumerSettings;
import dev.natsbroker.spring.listener.jetstream.DeliveryMode;
import dev.natsbroker.spring.listener.jetstream.run.StreamListenerContainer;
import dev.natsbroker.spring.topology.OtherListeners;
import dev.natsbroker.spring.topology.SubjectFilters;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares a listener with the others of its application, which may name the same consumer as they would name one group in Kafka. */
record SharedConsumers(StreamListenerContainer own, Collection<StreamListenerContainer> all) implements OtherListeners {
    private static final Logger log = LoggerFactory.getLogger(SharedConsumers.class);

    @Override
    public void check() {
        onItsStream(true).filter(StreamListenerContainer::isReceiving).forEach(this::report);
    }

    @Override
    public boolean willConflict() {
        return onItsStream(true)
                .anyMatch(other -> other.isAutoStartup() && !subjectsOf(other).isSameAs(subjectsOf(own)));
    }

    @Override
    public List<String> subjectsOfOtherConsumers() {
        return onItsStream(false)
                .flatMap(other -> subjectsOf(other).subjects().stream())
                .toList();
    }

    private Stream<StreamListenerContainer> onItsStream(boolean withItsConsumer) {
        ConsumerSettings consumer = own.getConsumerSettings();
        return all.stream()
                .filter(other -> other != own && streamOf(other).equals(streamOf(own)))
                .filter(other -> consumer.mode() != DeliveryMode.ORDERED
                        && other.getConsumerSettings().mode() != DeliveryMode.ORDERED)
                .filter(other -> withItsConsumer == other.getSources().equals(own.getSources()));
    }

    private static List<Object> streamOf(StreamListenerContainer listener) {
        String api = listener.getListenerSettings().jetStreamOptions().getPrefix();
        return List.of(listener.getConnectionFactory(), api, listener.getConsumerSettings().stream());
    }

    private static SubjectFilters subjectsOf(StreamListenerContainer listener) {
        return SubjectFilters.of(listener.getConsumerSettings().filterSubjects());
    }

    private void report(StreamListenerContainer other) {
        String sharing = "Listeners '" + other.getId() + "' and '" + own.getId() + "' both use consumer '"
                + own.getConsumerSettings().consumer() + "' of stream '" + own.getConsumerSettings().stream() + "'";
        if (!subjectsOf(other).isSameAs(subjectsOf(own))) {
            throw new IllegalArgumentException(
                    sharing + ", for the subjects " + subjectsOf(other) + " and " + subjectsOf(own)
                            + ", but a consumer has one set of subjects. Give each listener a consumer of its own, or make their methods the @JetStreamHandler methods of one class");
        }
        log.warn(
                "{}, so each message goes to only one of them; if both need it, give each a consumer of its own",
                sharing);
    }
}
