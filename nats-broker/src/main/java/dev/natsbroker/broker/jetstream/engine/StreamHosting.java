package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.engine.log.BacklogSpace;
import dev.natsbroker.broker.jetstream.engine.log.LaneLog;
import dev.natsbroker.broker.jetstream.engine.log.LogScheduler;
import dev.natsbroker.broker.jetstream.engine.log.LogWindow;
import dev.natsbroker.broker.jetstream.engine.storage.FileStorage;
import dev.natsbroker.broker.jetstream.engine.storage.LaneResources;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.engine.storage.StreamStorage;
import dev.natsbroker.broker.jetstream.journal.CommandLog;
import dev.natsbroker.broker.jetstream.journal.SharedLog;
import dev.natsbroker.broker.jetstream.store.file.FileStoreContext;
import dev.natsbroker.broker.jetstream.store.file.FileStreamStore;
import dev.natsbroker.broker.jetstream.store.file.segment.UnwrittenTails;
import dev.natsbroker.broker.jetstream.stream.PublishHandover;
import dev.natsbroker.broker.jetstream.stream.core.CommitQueue;
import dev.natsbroker.broker.jetstream.stream.core.StreamServices;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.replication.ServerBudget;
import dev.natsbroker.broker.runtime.HeapPlan;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Collectors;

/** The engine's services for a cluster: lanes for its logs, and stores for streams with one replica. Thread-safe, except where noted. */
public final class StreamHosting {
    private final JetStreamSetup setup;
    private final LaneStores stores;
    private final List<LaneResources> lanes;
    private final Map<Lane, BacklogSpace> backlogs;
    private final List<JetStreamRecovery.Recovered> stored;
    private final Path directory;
    private final AtomicInteger turn = new AtomicInteger();
    private final ServerBudget unwritten = new ServerBudget(HeapPlan.fullRaftGroups());

    StreamHosting(
            JetStreamSetup setup,
            LaneStores stores,
            List<LaneResources> lanes,
            List<JetStreamRecovery.Recovered> stored,
            Path directory) {
        this.setup = setup;
        this.stores = stores;
        this.lanes = lanes;
        this.backlogs = lanes.stream()
                .collect(Collectors.toUnmodifiableMap(
                        LaneResources::lane, any -> setup.laneFactory().backlogSpace()));
        ServerBudget ofMessages = new ServerBudget(HeapPlan.fullRaftGroups());
        ServerBudget ofBuffers = new ServerBudget(HeapPlan.fullRaftGroups());
        backlogs.values().forEach(space -> space.shareWithLanes(ofMessages, ofBuffers));
        this.stored = stored;
        this.directory = directory;
    }

    /** The setup that the engine was started with. */
    public JetStreamSetup setup() {
        return setup;
    }

    /** The directory for the server's cluster data. */
    public Path directory() {
        return directory;
    }

    /** Sets what creates the coordinator for each start of a stream of the cluster, on the stream's lane. */
    public void coordinateHandoversBy(Function<StreamDefinition, PublishHandover.Coordinator> coordinators) {
        stores.coordinateHandoversBy(coordinators);
    }

    /** The lane for one more log. */
    public Lane nextLane() {
        return lanes.get(Math.floorMod(turn.getAndIncrement(), lanes.size())).lane();
    }

    /** Has {@code lane}, on which this is called, commit {@code log} at the end of each batch. */
    public AttachedLog attach(Lane lane, SharedLog log, LogWindow window) {
        LaneResources host =
                lanes.stream().filter(each -> each.lane() == lane).findFirst().orElseThrow();
        StreamServices shared = host.shared().withCommits(setup.laneFactory().commitsOf(lane));
        return new AttachedLog(
                stores,
                host,
                new LaneLog(host.number(), shared, setup.log()),
                log,
                new LogScheduler(lane, window, Objects.requireNonNull(backlogs.get(lane))),
                unwritten.newPart());
    }

    public int laneCount() {
        return lanes.size();
    }

    /** The context for a store that writes to {@code log}. */
    public FileStoreContext fileContext(CommandLog log) {
        return stores.fileContext(log);
    }

    /** The streams recovered from the local journals at startup; called once. */
    public List<StreamReplica> takeStored() {
        List<StreamReplica> copies = stored.stream()
                .map(each -> StreamReplica.ofRecovered(stores, each))
                .toList();
        stored.clear();

        return copies;
    }

    /** Creates an empty, unreplicated stream on this server. */
    public CompletableFuture<StreamReplica> create(StreamDefinition definition) {
        return stores.create(definition, storage -> {
            storage.begin(definition.config());
            return new StreamReplica(stores, storage, definition);
        });
    }

    /** Stops a stream that the registry has restored locally, to hand it to the cluster. Called on the control lane. */
    public CompletableFuture<StreamReplica> takeOver(StreamEntry restored) {
        return StreamReplica.ofStopped(stores, restored);
    }

    /** Deletes a stream that this server holds alone; {@code livesOn} if it has another copy. */
    public CompletableFuture<Boolean> delete(StreamReplica copy, boolean livesOn) {
        return copy.storage().lane().lane().ask(() -> {
            StreamStorage storage = copy.storage(); // a recovery may have replaced it meanwhile
            copy.close(true);
            storage.delete();
            if (livesOn) { // this journal would not learn of its erasures
                storage.lane().local().commands().eraseEntries();
            }
            storage.lane().streams().decrementAndGet();
            return true;
        });
    }

    /** A replicated log on a lane, with the responses that wait for its commits. Owned by the lane. */
    public static final class AttachedLog {
        /** How much the streams of the log may hold in memory only. A log keeps the part that it gets when it is attached. */
        private static final long UNWRITTEN_BYTES_MAX = 4 << 20;

        private final LaneStores stores;
        private final LaneResources lane;
        private final LaneLog log;
        private final LogScheduler shares;
        private final ServerBudget.Part unwritten;

        AttachedLog(
                LaneStores stores,
                LaneResources lane,
                LaneLog log,
                SharedLog opened,
                LogScheduler shares,
                ServerBudget.Part unwritten) {
            this.stores = stores;
            this.lane = lane;
            this.log = log;
            this.shares = shares;
            this.unwritten = unwritten;
            long unwrittenBytesMax = unwritten.limit(UNWRITTEN_BYTES_MAX);
            unwritten.hold(unwrittenBytesMax);
            log.divide(shares);
            log.countIn(stores.heapBudget());
            // A commit takes long enough for the leader to write its streams' files meanwhile.
            log.opened(opened, new UnwrittenTails(unwrittenBytesMax, log::isAwaited));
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
            unwritten.hold(0);
            log.readCache().clear();
        }
    }
}
