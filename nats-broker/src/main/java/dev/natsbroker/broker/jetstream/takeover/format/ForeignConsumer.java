package dev.natsbroker.broker.jetstream.takeover.format;

import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.rules.DeadLetterRules;
import dev.natsbroker.broker.jetstream.store.ConsumerStateJson;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.text.NativeText;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * A consumer of nats-server.
 *
 * @param configJson its configuration
 * @param state null if nats-server has stored none, or it is damaged
 */
public record ForeignConsumer(
        String name,
        Instant created,
        String configJson,
        @Nullable ForeignConsumerState state) {

    /**
     * The consumers of a stream, without those of mirrors and sources, which create new ones. Blocks on disk I/O.
     *
     * @param damage receives a sentence for each loss
     */
    public static List<ForeignConsumer> allOf(ForeignFolder stream, Consumer<String> damage) throws IOException {
        List<ForeignConsumer> consumers = new ArrayList<>();
        for (Path path : ForeignStore.directoriesIn(stream.disk(), stream.path().resolve("obs"))) {
            String name = NativeText.fileName(path);
            try {
                consumers.add(read(
                        new ForeignFolder(
                                stream.disk(), path, stream.account(), stream.name() + '/' + name, stream.secrets()),
                        name,
                        damage));
            } catch (ForeignDamageException e) {
                damage.accept(e.getMessage() + ": the consumer is lost");
            }
        }
        return consumers.stream()
                .filter(consumer -> !consumer.config().direct())
                .toList();
    }

    private static ForeignConsumer read(ForeignFolder folder, String name, Consumer<String> damage) throws IOException {
        // Field names ignore case, so "Name" would become the "name" of the configuration.
        ForeignConsumer consumer = folder.readMeta(meta -> of(name, meta.path("Created"), meta.without("Name")));
        Path file = folder.path().resolve("o.dat");
        try {
            boolean hasState = folder.disk().exists(file) && folder.sizeOf(file) > 0;
            return hasState
                    ? consumer.with(ForeignConsumerState.read(new FieldReader(file, folder.readSealed(file))))
                    : consumer;
        } catch (ForeignDamageException e) {
            damage.accept(e.getMessage() + ": the consumer starts over, and redelivers acknowledged messages");
            return consumer;
        }
    }

    static ForeignConsumer of(String name, JsonNode created, JsonNode config) {
        return new ForeignConsumer(
                name,
                ForeignFolder.timeOf(created),
                GoJson.compactText(ConsumerConfig.fromJson(GoJson.compact(config))),
                null);
    }

    public ForeignConsumer with(@Nullable ForeignConsumerState other) {
        return new ForeignConsumer(name, created, configJson, other);
    }

    public ConsumerConfig config() {
        ConsumerConfig config = ConsumerConfig.fromJson(configJson.getBytes(StandardCharsets.UTF_8));
        return config.toBuilder()
                .metadata(DeadLetterRules.ofOtherServer(config.metadata()))
                .build();
    }

    /** The state to continue with, in a store that has the stream's messages. */
    public ConsumerStateJson stateIn(ReadableStore store, long nowNanos) {
        ConsumerConfig config = config();
        return (state != null ? state : ForeignConsumerState.startingAt(firstSequence(config, store)))
                .convert(config, nowNanos);
    }

    private long firstSequence(ConsumerConfig config, ReadableStore store) {
        Instant start = Objects.requireNonNullElse(config.optStartTime(), created);
        long atStart = store.firstAtOrAfter(TimeUnit.NANOSECONDS.convert(Duration.between(Instant.EPOCH, start)));
        return switch (config.deliverPolicy()) {
            case ALL, LAST_PER_SUBJECT -> store.firstSequence();
            case LAST -> store.lastMatching(SubjectFilter.of(config.filters()), atStart - 1);
            case NEW, BY_START_TIME -> atStart;
            case BY_START_SEQUENCE -> config.optStartSeq();
        };
    }
}
