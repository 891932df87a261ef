package dev.natsbroker.broker.jetstream.store;

/**
 * The messages and metadata of one stream, with their lifecycle. A store knows no limits and no policies: the stream decides what is appended
 * and removed. Owned by the stream's lane, on which every method is called.
 *
 * <p>Code that does not own the store takes {@link ReadableStore}, {@link WritableStore} or {@link MetadataStore}.
 */
public interface StreamStore extends WritableStore, MetadataStore, AutoCloseable {
    /** Sets the listener for removed messages. */
    void onRemoval(RemovalListener listener);

    /** Whether the store lacks nothing that other replicas may have; callable from any thread. An incomplete store must not be served. */
    default boolean isComplete() {
        return true;
    }

    /** Announces the deletion of the stream: a crash may undo any change from now until then. */
    default void beginDelete() {}

    /** Deletes everything; the store must not be used afterwards. */
    void delete();

    /** Releases files and memory; stored messages are retained. */
    @Override
    void close();
}
