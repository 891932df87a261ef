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
 * A stream that comes back from an archive: it is written, but nobody sees it before everything is there. Owned by the control lane;
 * what is done with the stream runs on its lane, one step after the other.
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

    Map<String, ConsumerArchive> consumers() {
        return consumers;
    }

    CompletableFuture<Stream> opened() {
        return opened;
    }

    /** Everything that was begun. */
    CompletableFuture<Void> steps() {
        return steps;
    }

    /** Keeps a consumer for the end. Archives of version 0.2.0 also hold those of mirrors and sources, which make new ones. */
    public void add(String name, ConsumerArchive consumer) {
        if (!consumer.config().direct()) {
            consumers.put(name, consumer);
        }
    }

    /** Fails unless there is space for the bytes that the archive announces, before any of them is written. */
    public CompletableFuture<Void> requireSpaceFor(long bytes) {
        return run(stream -> RestoreChecks.requireSpaceFor(stream, bytes));
    }

    /** Does something with the stream on its lane, after what was begun before; completes when it is done. */
    public CompletableFuture<Void> run(Consumer<Stream> step) {
        steps = steps.thenCompose(before -> opened)
                .thenCompose(stream -> stream.services().lane().<Void>ask(() -> {
                    step.accept(stream);
                    return null;
                }));
        return steps;
    }

    /** Appends a message where it was, or fails if the stream may not store it. Called on the stream's lane. */
    public static void append(Stream stream, NewMessage message) {
        RestoreChecks.requireStorable(stream, message);
        if (message.sequence > stream.store().lastSequence() + 1) {
            stream.store().skipTo(message.sequence - 1, message.timeNanos);
        }
        stream.store().append(message);
        stream.usage().grown(); // restores that run at once share the limits
    }
}
