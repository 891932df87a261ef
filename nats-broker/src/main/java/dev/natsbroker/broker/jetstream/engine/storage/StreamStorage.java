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

/** Where a stream lives: its store, and the lane and log it shares with others. Called on that lane, except for {@link #lane}. */
public interface StreamStorage {
    /** The stream's lane. */
    LaneResources lane();

    /** What the stream shares with others. */
    StreamServices shared();

    /** The messages. */
    StreamStore store();

    /** Puts what concerns the store of a new or recovered stream's configuration in force; the stream is used from now on. */
    void begin(StreamConfig config);

    /** What was saved last. */
    StreamDefinition definition();

    /** Whether other servers hold the same. */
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

    /** The consumers that the store keeps. */
    default List<StoppedConsumer> consumers() {
        return List.of();
    }

    /** Logs a changed definition of the stream and puts what concerns the store in force. */
    void save(StreamDefinition definition);

    /** Makes the store of a new consumer. */
    ConsumerStore consumerStore(ConsumerDefinition definition, DurableState state);

    /** Releases memory if nobody uses the stream, and reports damage. Called every few seconds. */
    void tick(String account, ServerLog log);

    /** Deletes everything that is stored. */
    void delete();
}
