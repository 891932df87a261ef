package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.engine.disk.ScratchSpace;
import dev.natsbroker.broker.jetstream.engine.storage.ConsumerDefinition;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.ConsumerStore;
import dev.natsbroker.broker.jetstream.store.DurableState;
import dev.natsbroker.broker.jetstream.stream.Stream;
import java.util.concurrent.CompletableFuture;

/**
 * Creates and deletes the stores of streams and consumers, and places streams on lanes. {@link #open} and {@link #delete} are called on the
 * control lane; nothing here may block.
 */
public interface StreamStores {
    /**
     * Creates a new stream and its store, on a lane of its choice; the registry starts it. Completes once the stream's configuration is
     * durable. If the creation fails, fails with a {@link dev.natsbroker.broker.jetstream.model.JetStreamException} or any other exception,
     * and leaves nothing behind.
     */
    CompletableFuture<Stream> open(JetStreamAccount account, StreamDefinition definition);

    /** Lets a stream that was opened as {@link StreamDefinition#RESTORING} survive a restart. Called on its lane. */
    void endRestore(Stream stream);

    /** Saves a stream's new configuration; durable when the store's position is. Called on the stream's lane. */
    void saveConfig(Stream stream, StreamConfig config);

    /** Deletes a stopped stream with all its data; completes once a restart would no longer find it. */
    CompletableFuture<Void> delete(Stream stream);

    /** Creates the store of a new consumer; its creation counts as its first change ({@link ConsumerStore#position}). Called on the stream's lane. */
    ConsumerStore consumerStore(Stream stream, ConsumerDefinition meta, DurableState state);

    /** Where a restore unpacks files. Thread-safe. */
    ScratchSpace scratch();
}
