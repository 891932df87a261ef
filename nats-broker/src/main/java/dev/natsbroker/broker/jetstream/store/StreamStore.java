package dev.natsbroker.broker.jetstream.store;

/**
 * The messages and metadata of one stream, with their life cycle. A store knows no limits and no policies: the stream decides what is
 * appended and removed. Owned by the stream's lane, on which every method is called.
 *
 * <p>Code that does not own the store takes {@link ReadableStore}, {@link WritableStore} or {@link MetadataStore}.
 */
public interface StreamStore extends WritableStore, MetadataStore, AutoCloseable {
    /** Sets the listener for removed messages. */
    void onRemoval(RemovalListener listener);

    /** Whether it lacks nothing that other replicas may have; any thread may ask. One that does must not be served. */
    default boolean isComplete() {
        return true;
    }

    /** The stream is about to be deleted: what happens to it until then, a crash may undo. */
    default void beginDelete() {}

    /** Deletes everything; the store is not used any more. */
    void delete();

    /** Releases files and memory; what was appended stays. */
    @Override
    void close();
}
