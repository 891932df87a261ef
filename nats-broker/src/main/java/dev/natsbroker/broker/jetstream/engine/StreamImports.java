package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.engine.disk.StoreRoot;
import dev.natsbroker.broker.jetstream.engine.storage.LaneResources;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.journal.CommandLog;
import dev.natsbroker.broker.jetstream.store.file.FileStoreContext;
import dev.natsbroker.broker.jetstream.store.file.FileStreamStore;
import dev.natsbroker.broker.jetstream.store.file.metadata.ConsumerStates;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Objects;

/**
 * Adds file streams that are written outside of the store, without a journal. All their log positions are 0, so that every entry of a lane's journal
 * is new to them. Thread-safe; blocks on disk I/O.
 */
public final class StreamImports {
    private static final CommandLog NO_LOG = new CommandLog() {
        @Override
        public long append(long asset, byte type, byte[] bytes, int offset, int length) {
            return 0;
        }

        @Override
        public long position() {
            return 0;
        }
    };

    private final JetStreamSetup setup;
    private final StoreRoot root;
    private final LaneStores stores;
    private final StreamActivation activation;

    StreamImports(JetStreamSetup setup, StoreRoot root, LaneStores stores, StreamActivation activation) {
        this.setup = setup;
        this.root = root;
        this.stores = stores;
        this.activation = activation;
    }

    /** Creates a store in {@code directory}, or opens the one that is there. Only its checkpoints are durable. */
    public FileStreamStore stage(Path directory, StreamDefinition definition) throws IOException {
        if (setup.disk().exists(directory)) {
            FileStreamStore store = open(directory, stores.stagingContext(NO_LOG));
            store.asset().secure();
            return store;
        }
        long asset = setup.random().nextLong() & Long.MAX_VALUE;
        return FileStreamStore.create(
                stores.stagingContext(NO_LOG),
                directory,
                asset,
                definition.config().name(),
                definition.toBytes());
    }

    private static FileStreamStore open(Path directory, FileStoreContext context) throws IOException {
        FileStreamStore store = FileStreamStore.open(context, directory, ConsumerStates.USUAL, true);
        store.asset().endReplay(false, 0, false);
        return store;
    }

    /** Moves a closed store into the store of a standalone server, which serves it when its account is enabled. */
    public void install(Path staged, String account, String stream) throws IOException {
        activation.add(move(staged, account, stream));
    }

    /** Moves a closed store into the store of a cluster member, for the cluster to adopt. */
    public StreamReplica installReplica(Path staged, String account, String stream) throws IOException {
        return StreamReplica.ofRecovered(stores, move(staged, account, stream));
    }

    private JetStreamRecovery.Recovered move(Path staged, String account, String stream) throws IOException {
        Path directory = root.stream(account, stream);
        root.makeAccount(account);
        setup.disk().move(staged, directory);
        setup.disk().syncDirectory(Objects.requireNonNull(directory.getParent()));
        setup.disk().syncDirectory(Objects.requireNonNull(staged.getParent()));
        LaneResources lane = stores.leastLoaded();
        FileStreamStore store = open(directory, stores.fileContext(lane.local().commands()));
        lane.streams().incrementAndGet();
        return new JetStreamRecovery.Recovered(directory, store, StreamDefinition.fromBytes(store.meta()), lane);
    }
}
