package dev.natsbroker.broker.jetstream.takeover;

import dev.natsbroker.broker.jetstream.engine.JetStreamSetup;
import dev.natsbroker.broker.jetstream.engine.storage.ConsumerDefinition;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.journal.JournaledAsset;
import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import dev.natsbroker.broker.jetstream.model.StoreCompression;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.file.FileStreamStore;
import dev.natsbroker.broker.jetstream.stream.core.StreamNote;
import dev.natsbroker.broker.jetstream.stream.message.HeaderBlock;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeaders;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignConsumer;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignConsumerState;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignFolder;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignMessages;
import dev.natsbroker.broker.jetstream.takeover.format.ForeignStream;
import dev.natsbroker.broker.subject.SubjectIndex;
import dev.natsbroker.broker.subject.Subjects;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Copies one stream of nats-server into a staged store. Each checkpoint is written while the next messages are copied, and an interrupted conversion
 * continues after the last one. Used once, by a thread that may block.
 */
final class StreamConversion {
    private final ForeignStream source;
    private final FileStreamStore store;
    private final Executor background;
    private final long checkpointBytes;
    private final long nowNanos;
    private final Consumer<String> damage;
    private final PublishHeaders headers = new PublishHeaders();

    /** Without an index, the values that a limit had removed before their key was purged look live. */
    private boolean repeatsRollups;

    /** Likewise the earlier versions of a deleted MQTT session or retained message. */
    private boolean repeatsDeletions;

    private CompletableFuture<Runnable> writing = CompletableFuture.completedFuture(() -> {});

    /** @param damage receives a sentence for each loss */
    StreamConversion(ForeignStream source, FileStreamStore store, JetStreamSetup setup, Consumer<String> damage) {
        this.source = source;
        this.store = store;
        this.background = setup.storage().background();
        this.checkpointBytes = 4L * setup.storage().files().segmentBytes();
        this.nowNanos = setup.clock().epochNanos();
        this.damage = damage;
    }

    /** Converts the stream and closes the store, which is durable then; returns the cursor at its end. */
    ForeignMessages run(StreamDefinition definition, List<ForeignConsumer> consumers, TakeoverProgress progress)
            throws IOException {
        try {
            store.updateMeta(definition.toBytes());
            store.compress(definition.config().compression() == StoreCompression.S2);
            ForeignMessages messages = new ForeignMessages(source.folder(), damage);
            repeatsRollups = !messages.hasCurrentIndex() && hasAppliedAllRollups(source.config());
            repeatsDeletions = !messages.hasCurrentIndex() && isMqttState(source.config());
            // In a cluster, a consumer may come from a member that has seen more acks.
            boolean mayLackRemovals =
                    !messages.hasCurrentIndex() || definition.config().numReplicas() > 1;
            copy(
                    messages,
                    new AcknowledgedJobs(definition.config(), mayLackRemovals ? consumers : List.of()),
                    progress);
            if (source.config().allowAtomic() && store.lastSequence() == messages.lastSequence()) {
                completeBatch();
            }
            // A mirror fetches lost messages again. Other streams must not reuse their sequences.
            long unknown = source.config().mirror() == null ? messages.unknownSequences() : 0;
            store.skipTo(messages.lastSequence() + unknown, messages.lastTimeNanos());
            copySourcePositions();
            replaceConsumers(consumers);
            beginCheckpoint();
            awaitCheckpoint();
            return messages;
        } finally {
            writing.handle((done, failure) -> true).join();
            store.close();
        }
    }

    private void copy(ForeignMessages messages, AcknowledgedJobs acknowledged, TakeoverProgress progress)
            throws IOException {
        store.markAllIdsRead();
        long checkpointedBytes = store.bytes();
        for (NewMessage message = progress.next(messages); message != null; message = progress.next(messages)) {
            if (message.sequence > store.lastSequence()) {
                copy(message, messages.isLive() && !acknowledged.contains(message));
            }
            if (store.bytes() - checkpointedBytes >= checkpointBytes) {
                checkpointedBytes = store.bytes();
                beginCheckpoint();
            }
        }
    }

    /** An id stays in the duplicate window when its message is deleted. */
    private void copy(NewMessage message, boolean isLive) {
        if (isLive) {
            store.skipTo(message.sequence - 1, message.timeNanos);
            store.append(message);
        }
        headers.scan(message.headers, message.headersOffset, message.headersLength);
        if (headers.hasValue(PublishHeader.MSG_ID)
                && nowNanos - message.timeNanos < source.config().duplicateWindowNanos()) {
            store.ids()
                    .put(
                            headers.bytes(),
                            headers.start(PublishHeader.MSG_ID),
                            headers.length(PublishHeader.MSG_ID),
                            message.sequence,
                            message.timeNanos);
        }
        boolean endsSubject = repeatsDeletions
                && !isLive
                && Subjects.isLiteral(message.subject, message.subjectOffset, message.subjectLength);
        if (endsSubject || (repeatsRollups && headers.isIgnoringCase(PublishHeader.ROLLUP, "sub"))) {
            store.purge(
                    Arrays.copyOfRange(
                            message.subject, message.subjectOffset, message.subjectOffset + message.subjectLength),
                    message.sequence,
                    0);
        }
    }

    /** Appends the rest of an atomic batch if nats-server was killed while it committed it. */
    private void completeBatch() throws IOException {
        StoredMessage last = new StoredMessage();
        if (!store.read(store.lastSequence(), last)) {
            return;
        }
        headers.scan(last.buffer(), last.headersOffset(), last.headersLength());
        if (!headers.hasValue(PublishHeader.BATCH_ID) || headers.hasValue(PublishHeader.BATCH_COMMIT)) {
            return;
        }
        long stored = headers.number(PublishHeader.BATCH_SEQUENCE);
        ForeignFolder staged = source.stagedBatch(headers.text(PublishHeader.BATCH_ID));
        long end = lastOfBatch(new ForeignMessages(staged, damage));
        ForeignMessages batch = new ForeignMessages(staged, reportedAbove -> {});
        for (NewMessage message = batch.next(); message != null && message.sequence <= end; message = batch.next()) {
            if (message.sequence > stored) {
                appendOfBatch(message, message.sequence == end);
            }
        }
    }

    /** The number of the last message to store: an end-of-batch marker is not stored. 0 if the batch has no commit. */
    private long lastOfBatch(ForeignMessages batch) throws IOException {
        for (NewMessage message = batch.next(); message != null; message = batch.next()) {
            headers.scan(message.headers, message.headersOffset, message.headersLength);
            if (headers.hasValue(PublishHeader.BATCH_COMMIT)) {
                return message.sequence - (headers.isIgnoringCase(PublishHeader.BATCH_COMMIT, "eob") ? 1 : 0);
            }
        }
        return 0;
    }

    private void appendOfBatch(NewMessage message, boolean isLast) {
        if (isLast) {
            HeaderBlock block = new HeaderBlock()
                    .copy(message.headers, message.headersOffset, message.headersLength)
                    .replace("Nats-Batch-Commit", "1");
            message.headers(block.bytes(), 0, block.length());
        }
        message.sequence = store.lastSequence() + 1;
        message.timeNanos = store.lastTimeNanos();
        copy(message, true);
    }

    /** A stream rejects a rollup that it does not apply, unless it copies the message from another stream. */
    private static boolean hasAppliedAllRollups(StreamConfig config) {
        return config.allowRollup()
                && config.mirror() == null
                && config.sources().isEmpty();
    }

    /** These streams have always kept one message a subject; the limit of another may have been higher before. */
    private static boolean isMqttState(StreamConfig config) {
        return config.maxMsgsPerSubject() == 1
                && (config.name().equals("$MQTT_rmsgs") || config.name().equals("$MQTT_sess"));
    }

    private void copySourcePositions() throws IOException {
        String positions = source.sourcePositions(damage);
        if (!positions.isEmpty()) {
            StreamNote.of(store).withSources(positions).saveIn(store);
        }
    }

    private void replaceConsumers(List<ForeignConsumer> consumers) {
        store.recoveredConsumers().forEach(earlier -> earlier.store().delete());
        for (ForeignConsumer consumer : consumers) {
            ConsumerDefinition definition =
                    new ConsumerDefinition(consumer.name(), consumer.created(), consumer.config());
            store.createConsumer(
                    consumer.name(),
                    definition.toBytes(),
                    consumer.stateIn(store, nowNanos).toState());
        }
    }

    private void beginCheckpoint() throws IOException {
        awaitCheckpoint();
        store.tick();
        JournaledAsset.CheckpointWork work = store.asset().checkpoint(0);
        writing = CompletableFuture.supplyAsync(() -> write(work), background);
    }

    private static Runnable write(JournaledAsset.CheckpointWork work) {
        try {
            work.write();
            return work::done;
        } catch (IOException e) {
            throw new CompletionException(e);
        }
    }

    private void awaitCheckpoint() throws IOException {
        try {
            writing.join().run();
        } catch (CompletionException e) {
            if (e.getCause() instanceof IOException cause) {
                throw cause;
            }
            throw e;
        }
    }

    /**
     * Recognizes the messages of a work queue that their consumer has acknowledged. nats-server may stop before it has recorded their removal, and
     * repeats that at its next start. Not thread-safe.
     */
    private static final class AcknowledgedJobs {
        private record Worker(long delivered, Set<Long> unsettled) {}

        private final SubjectIndex<Worker> workers = new SubjectIndex<>();
        private final List<Worker> matching = new ArrayList<>();

        AcknowledgedJobs(StreamConfig stream, List<ForeignConsumer> consumers) {
            if (stream.retention() == RetentionPolicy.WORK_QUEUE) {
                consumers.forEach(this::add);
            }
        }

        private void add(ForeignConsumer consumer) {
            ConsumerConfig config = consumer.config();
            ForeignConsumerState state = consumer.state();
            // A message that has reached max_deliver stays in the queue, but may look acknowledged.
            if (state == null || config.maxDeliver() > 0 || config.sourcing()) {
                return;
            }
            Worker worker = new Worker(
                    state.deliveredStream(), new HashSet<>(state.redelivered().keySet()));
            state.pending().forEach(message -> worker.unsettled.add(message.sequence()));
            (config.filters().isEmpty() ? Stream.of(">") : config.filters().stream())
                    .filter(Subjects::isValid)
                    .forEach(filter -> workers.insert(filter.getBytes(StandardCharsets.UTF_8), null, worker));
        }

        boolean contains(NewMessage message) {
            matching.clear();
            workers.collectPlain(message.subject, message.subjectOffset, message.subjectLength, matching);
            return matching.size() == 1
                    && message.sequence <= matching.get(0).delivered
                    && !matching.get(0).unsettled.contains(message.sequence);
        }
    }
}
