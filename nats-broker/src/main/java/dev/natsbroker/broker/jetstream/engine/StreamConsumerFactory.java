package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.events.Advisory;
import dev.natsbroker.broker.events.AdvisoryPublisher;
import dev.natsbroker.broker.jetstream.consumer.AckScope;
import dev.natsbroker.broker.jetstream.consumer.Consumer;
import dev.natsbroker.broker.jetstream.engine.legacy.UncheckedKeys;
import dev.natsbroker.broker.jetstream.engine.storage.ConsumerDefinition;
import dev.natsbroker.broker.jetstream.engine.storage.StoppedConsumer;
import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.Nuid;
import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.ConsumerStore;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.message.Publisher;
import java.time.Instant;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Creates the consumers of this server's streams. Called on the stream's lane.
 *
 * @param stores creates their stores
 * @param ackScope decides the form of acknowledgement subjects
 */
public record StreamConsumerFactory(StreamStores stores, AckScope ackScope) {
    /**
     * Creates a consumer with its store, logs its creation and starts it.
     *
     * @param whenIdle runs on the stream's lane when the consumer has been inactive for its inactive threshold
     */
    public ConsumerEntry create(Stream stream, ConsumerConfig config, String name, Instant created, Runnable whenIdle) {
        Consumer.requireReadableStart(stream, config);
        ConsumerState state = new ConsumerState();
        ConsumerDefinition definition = new ConsumerDefinition(name, created, config);
        Consumer consumer = begin(stream, definition, state, whenIdle);
        consumer.create();
        if (config.isDurable() && stream.host().isReplicated()) {
            adviseLeader(stream, name);
        }
        return new ConsumerEntry(consumer);
    }

    /** The stream's leader is the first leader of its consumers. */
    private static void adviseLeader(Stream stream, String consumer) {
        ClusterInfo servers = stream.host().cluster();
        if (servers != null) {
            ClusterAdvisory elected =
                    ClusterAdvisory.leaderElected(stream.config().name(), consumer, servers);
            publish(stream, stream.host().publisher(), elected);
            publish(
                    stream,
                    stream.host().systemPublisher(),
                    elected.ofAccount(stream.host().account()));
        }
    }

    private static void publish(Stream stream, @Nullable Publisher to, Advisory advisory) {
        if (to != null) {
            Supplier<String> ids = () -> new Nuid(stream.services().random()).next();
            new AdvisoryPublisher(
                            to,
                            stream.host().outbound(),
                            stream.services().clock(),
                            ids,
                            stream.host().domain())
                    .publish(advisory);
        }
    }

    /** After a crash, the consumer exists either with its start position or not at all. */
    private Consumer begin(Stream stream, ConsumerDefinition definition, ConsumerState state, Runnable whenIdle) {
        stream.store().beginGroup();
        try {
            Consumer consumer =
                    consumer(stream, definition, state, stores.consumerStore(stream, definition, state), whenIdle);
            consumer.begin();
            return consumer;
        } finally {
            stream.store().endGroup();
        }
    }

    /** Creates a consumer that resumes from its stored state; {@code whenIdle} as for a new one. */
    ConsumerEntry resume(Stream stream, StoppedConsumer kept, Runnable whenIdle) {
        ConsumerDefinition checked = UncheckedKeys.suspend(stream.config(), kept);
        Consumer consumer = consumer(stream, checked, kept.state(), kept.store(), whenIdle);
        consumer.resume();
        return new ConsumerEntry(consumer);
    }

    private Consumer consumer(
            Stream stream, ConsumerDefinition definition, ConsumerState state, ConsumerStore store, Runnable whenIdle) {
        return new Consumer(
                stream,
                definition.name(),
                definition.config(),
                definition.created(),
                state,
                store,
                ackScope,
                idle -> whenIdle.run());
    }
}
