package dev.natsbroker.broker.jetstream.engine;

import com.fasterxml.jackson.annotation.JsonSetter;
import com.fasterxml.jackson.annotation.Nulls;
import dev.natsbroker.broker.jetstream.engine.storage.ConsumerArchive;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.model.StreamSource;
import dev.natsbroker.broker.jetstream.rules.ApiLevel;
import dev.natsbroker.broker.jetstream.rules.Extensions;
import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.ConsumerStateJson;
import dev.natsbroker.broker.jetstream.store.StoreFullException;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.stream.MigrationWriter;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.jetstream.stream.core.StreamNote;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import dev.natsbroker.broker.jetstream.stream.message.MessageCopy;
import dev.natsbroker.broker.jetstream.stream.origin.MigratedSources;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.GoJsonException;
import dev.natsbroker.broker.json.GoTime;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

/**
 * Applies the steps of a migration to the copy of a stream. They come from a client, so they pass the checks of a restore. Used on the stream's
 * lane.
 */
public final class MigrationTarget {

    private static final JsonMapper JSON = JsonMapper.builder()
            .changeDefaultNullHandling(usual -> JsonSetter.Value.construct(Nulls.FAIL, Nulls.FAIL))
            .build();

    /** Leaves room for the sequences of all future messages. */
    private static final long SEQUENCE_MAX = Long.MAX_VALUE / 2;

    /** A consumer that would go back further starts at the first message, which takes no search. */
    private static final int REWIND_MAX = 100_000;

    private final JetStreamAccount account;
    private final StreamConsumers consumers;
    private final Stream stream;
    private final StreamStore store;
    private final MigrationWriter writer;

    /** Fails unless the stream is being migrated. */
    public MigrationTarget(JetStreamAccount account, StreamConsumers consumers) {
        this.account = account;
        this.consumers = consumers;
        this.stream = consumers.stream();
        this.store = stream.store();
        this.writer = stream.migration();
    }

    /** Takes a part of a step, and applies the step with its last part. Completes on the lane with whether the step is done. */
    public CompletableFuture<Boolean> take(byte[] part, int offset, int total) {
        byte[] json = writer.assemble(part, offset, total);
        try {
            return json == null
                    ? CompletableFuture.completedFuture(false)
                    : apply(JSON.readValue(json, MigrationStep.class));
        } catch (JacksonException | GoJsonException | IllegalArgumentException e) {
            throw rejection("invalid step: " + e.getMessage());
        } catch (StoreFullException e) {
            throw JetStreamError.INSUFFICIENT_RESOURCES.toException();
        }
    }

    private CompletableFuture<Boolean> apply(@Nullable MigrationStep step) {
        switch (step) {
            case null -> throw rejection("invalid step: null");
            case MigrationStep.Remove removal -> {
                return remove(removal);
            }
            case MigrationStep.Begin begin ->
                StreamNote.of(store)
                        .withOriginal(GoJson.text(GoTime.parse(begin.created())))
                        .saveIn(store);
            case MigrationStep.Append range -> append(range);
            case MigrationStep.SetConsumers set -> replaceConsumers(set.consumers());
            case MigrationStep.SetSources set ->
                savePositions(StreamConfig.fromJson(bytes(set.config())).sources(), set.positions());
        }
        return CompletableFuture.completedFuture(true);
    }

    private void append(MigrationStep.Append range) {
        if (range.after() > store.lastSequence() || range.last() > SEQUENCE_MAX) {
            throw rejection("the range after " + range.after() + " up to " + range.last()
                    + " does not continue the copy, which ends at " + store.lastSequence());
        }
        IncomingMessage incoming = new IncomingMessage();
        for (MessageCopy message : range.messages()) {
            if (message.sequence() > range.last()) {
                throw rejection("message sequence " + message.sequence() + " is beyond its range");
            }
            if (message.sequence() > store.lastSequence()) {
                incoming.take(bytes(message.subject()), message.headers(), message.payload(), true);
                incoming.message().sequence = message.sequence();
                incoming.message().timeNanos = message.timeNanos();
                RestoreChecks.requireStorable(stream, incoming.message());
                writer.append(incoming);
            }
        }
        writer.skipTo(range.last(), range.lastTimeNanos());
    }

    private CompletableFuture<Boolean> remove(MigrationStep.Remove removal) {
        boolean isDone = writer.remove(removal.bounds());
        long first = Math.min(removal.first(), store.lastSequence() + 1);
        return first > store.firstSequence()
                ? stream.operations().purge("", first, 0).thenApply(purged -> isDone)
                : CompletableFuture.completedFuture(isDone);
    }

    private void replaceConsumers(List<MigrationStep.CopiedConsumer> copied) {
        Map<String, ConsumerArchive> archives = new LinkedHashMap<>();
        for (MigrationStep.CopiedConsumer consumer : copied) {
            ConsumerArchive archive = ConsumerArchive.fromBytes(bytes(consumer.archive()));
            if (Extensions.areUsedBy(archive.config()) || archive.state().isExtended()) {
                throw rejection(
                        "consumer " + archive.config().name()
                                + " has dead letters or order by key: remove its broker. keys, and set them after the migration");
            }
            archives.put(
                    archive.config().name(), consumer.rewind() > 0 ? rewound(archive, consumer.rewind()) : archive);
        }
        RestoreChecks.requireAllowed(archives, stream.config(), account);
        List.copyOf(consumers.all()).forEach(consumers::delete);
        archives.forEach((name, archive) ->
                consumers.restore(name, new ConsumerArchive(ApiLevel.stored(archive.config()), archive.state())));
    }

    private ConsumerArchive rewound(ConsumerArchive archive, long messages) {
        SubjectFilter filter = SubjectFilter.of(archive.config().filters());
        long position = messages > REWIND_MAX ? 0 : archive.state().toState().deliveredStream();
        for (long i = 0; i < messages && position > 0; i++) {
            position = Math.max(0, store.lastMatching(filter, position) - 1);
        }
        ConsumerState state = new ConsumerState();
        state.start(Math.max(position + 1, archive.config().optStartSeq()), 0);
        return new ConsumerArchive(archive.config(), ConsumerStateJson.of(state));
    }

    private void savePositions(List<StreamSource> sources, long[] positions) {
        if (positions.length != sources.size()) {
            throw rejection(positions.length + " positions for " + sources.size() + " sources");
        }
        String lines = IntStream.range(0, positions.length)
                .filter(i -> positions[i] >= 0)
                .mapToObj(i -> MigratedSources.position(sources.get(i), positions[i]))
                .collect(Collectors.joining("\n"));
        StreamNote.of(store).withSources(lines).saveIn(store);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static JetStreamException rejection(String reason) {
        return JetStreamError.STREAM_RESTORE.toException(reason);
    }
}
