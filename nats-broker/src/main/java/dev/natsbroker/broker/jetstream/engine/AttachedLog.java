package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.engine.log.LaneLog;
import dev.natsbroker.broker.jetstream.engine.log.LogScheduler;
import dev.natsbroker.broker.jetstream.engine.storage.FileStorage;
import dev.natsbroker.broker.jetstream.engine.storage.LaneResources;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.journal.SharedLog;
import dev.natsbroker.broker.jetstream.store.file.FileStreamStore;
import dev.natsbroker.broker.jetstream.store.file.segment.UnwrittenTails;
import dev.natsbroker.broker.jetstream.stream.core.CommitQueue;

/** A replicated log on a lane, with the responses that wait for its commits. Owned by the lane. */
public final class AttachedLog {

    /** How much the streams of the log may hold in memory only. */
    private static final long UNWRITTEN_BYTES_MAX = 4 << 20;

    private final LaneStores stores;
    private final LaneResources lane;
    private final LaneLog log;
    private final LogScheduler shares;

    AttachedLog(LaneStores stores, LaneResources lane, LaneLog log, SharedLog opened, LogScheduler shares) {
        this.stores = stores;
        this.lane = lane;
        this.log = log;
        this.shares = shares;
        log.divide(shares);
        // A commit takes long enough for the leader to write its streams' files meanwhile.
        log.opened(
                opened,
                new UnwrittenTails(UNWRITTEN_BYTES_MAX, () -> !log.commits().isEmpty()));
        lane.add(log);
    }

    /** The responses that wait for a commit. */
    public CommitQueue commits() {
        return log.commits();
    }

    /** The stream in a store that writes to this log. */
    public StreamReplica copyOf(FileStreamStore store, StreamDefinition definition) {
        FileStorage storage = new FileStorage(lane, log, store);
        storage.begin(definition.config());
        return new StreamReplica(stores, storage, definition);
    }

    /** Passes the messages that wait for their turn to their streams, which have stopped. */
    public void closeBacklogs() {
        shares.close();
    }

    /** Detaches the log from the lane after its streams have stopped. */
    public void detach() {
        closeBacklogs();
        lane.remove(log);
    }
}
