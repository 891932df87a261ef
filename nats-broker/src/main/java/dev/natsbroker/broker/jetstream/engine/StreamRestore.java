package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.engine.storage.ConsumerArchive;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.stream.Stream;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A stream that is being restored from an archive: it is written, but stays invisible until it is complete. Owned by the control lane; the
 * steps run on the stream's lane, one at a time.
 */
public final class StreamRestore {
    private final StreamConfig config;
    private final Instant created;
    private final Map<String, ConsumerArchive> consumers = new LinkedHashMap<>();
    private final CompletableFuture<Stream> opened;
    private CompletableFuture<Void> steps;

    StreamRestore(StreamConfig config, Instant created, CompletableFuture<Stream> opened) {
        this.config = config;
        this.created = created;
        this.opened = opened;
        this.steps = opened.thenAccept(stream -> {});
    }

    StreamConfig config() {
        return config;
    }

    Instant created() {
        return created;
    }

    /** The consumers of the archive so far, by name. */
    public Map<String, ConsumerArchive> consumers() {
        return consumers;
    }

    CompletableFuture<Stream> opened() {
        return opened;
    }

    /** Completes when all steps started so far are done. */
    CompletableFuture<Void> steps() {
        return steps;
    }

    /**
     * Holds a consumer until the end of the restore. Archives of version 0.2.0 also contain the consumers of mirrors and sources, which create
     * new ones.
     */
    public void add(String name, ConsumerArchive consumer) {
        if (!consumer.config().direct()) {
            consumers.put(name, consumer);
        }
    }

    /** Fails unless there is space for the bytes that the archive announces, before any of them is written. */
    public CompletableFuture<Void> requireSpaceFor(long bytes) {
        return run(stream -> RestoreChecks.requireSpaceFor(stream, bytes));
    }

    /** Runs a step on the stream's lane, after all earlier steps; completes when it is done. */
    public CompletableFuture<Void> run(Consumer<Stream> step) {
        steps = steps.thenCompose(before -> opened)
                .thenCompose(stream -> stream.services().lane().<Void>ask(() -> {
                    step.accept(stream);
                    return null;
                }));
        return steps;
    }

    /** Like {@link #run}, and waits for the disk, so that a caller that no client paces does not outrun the journal. */
    public CompletableFuture<Void> runDurably(Consumer<Stream> step) {
        return run(step)
                .thenCompose(done -> opened)
                .thenCompose(stream -> stream.services()
                        .lane()
                        .submit(() -> stream.services()
                                .commits()
                                .future(stream.store().position(), true)))
                .thenAccept(durable -> {});
    }

    /** Appends a message at its original sequence, or fails if the stream may not store it. Called on the stream's lane. */
    public static void append(Stream stream, NewMessage message) {
        RestoreChecks.requireStorable(stream, message);
        if (message.sequence > stream.store().lastSequence() + 1) {
            stream.store().skipTo(message.sequence - 1, message.timeNanos);
        }
        stream.store().append(message);
        stream.usage().grown(); // concurrent restores share the limits
    }
}
