package dev.natsbroker.broker.jetstream.engine.storage;

import dev.natsbroker.broker.jetstream.engine.log.StreamQuantum;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.ConsumerStore;
import dev.natsbroker.broker.jetstream.store.DurableState;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.stream.core.StreamServices;
import dev.natsbroker.broker.runtime.ServerLog;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The storage of a stream: its store, and the lane and log that it shares with other streams. Called on that lane, except for {@link #lane}. */
public interface StreamStorage {
    /** The stream's lane. */
    LaneResources lane();

    /** The services that the stream shares with others. */
    StreamServices shared();

    /** The messages. */
    StreamStore store();

    /** Applies the store settings of a new or recovered stream's configuration; the stream is in use from now on. */
    void begin(StreamConfig config);

    /** The definition that was saved last. */
    StreamDefinition definition();

    /** Whether other servers hold replicas. */
    default boolean isReplicated() {
        return false;
    }

    /** See {@link dev.natsbroker.broker.jetstream.stream.core.StreamHost#claimLease}. */
    default boolean claimLease(Runnable retry) {
        return true;
    }

    /** A share of the log for the stream; null unless the log is replicated. */
    default @Nullable StreamQuantum newShare() {
        return null;
    }

    /** The position after the last entry of the log; 0 without one. */
    default long logPosition() {
        return 0;
    }

    /** The consumers that the store persists. */
    default List<StoppedConsumer> consumers() {
        return List.of();
    }

    /** Logs a changed stream definition and applies its store settings. */
    void save(StreamDefinition definition);

    /** Makes those who wait for the changes so far wait until a power cut cannot undo them, even with a sync interval. */
    default void requireSync() {}

    /** Creates the store of a new consumer. */
    ConsumerStore consumerStore(ConsumerDefinition definition, DurableState state);

    /** Releases memory if the stream is idle, and reports damage. Called every few seconds. */
    void tick(String account, ServerLog log);

    /** Deletes everything that is stored. */
    void delete();
}
