package dev.natsbroker.broker.jetstream.api;

import dev.natsbroker.broker.config.JetStreamBatchOptions;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StreamStores;
import dev.natsbroker.broker.jetstream.engine.disk.ScratchSpace;
import dev.natsbroker.broker.jetstream.engine.storage.ConsumerDefinition;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.ConsumerStore;
import dev.natsbroker.broker.jetstream.store.DurableState;
import dev.natsbroker.broker.jetstream.store.memory.MemoryStreamStore;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.jetstream.stream.batch.BatchQuota;
import dev.natsbroker.broker.jetstream.stream.core.StreamHost;
import dev.natsbroker.broker.jetstream.stream.core.StreamServices;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** Stores that keep everything in memory, whatever the configuration says. Lanes take turns. */
final class MemoryStores implements StreamStores {
    private final List<StreamServices> lanes;
    private final BiFunction<StreamServices, JetStreamAccount, StreamHost> hosts;
    private int next;

    MemoryStores(List<StreamServices> lanes, BiFunction<StreamServices, JetStreamAccount, StreamHost> hosts) {
        this.lanes = lanes;
        this.hosts = hosts;
    }

    @Override
    public CompletableFuture<Stream> open(JetStreamAccount account, StreamDefinition definition) {
        StreamConfig config = definition.config();
        Instant created = definition.created();
        StreamServices services = lanes.get(next++ % lanes.size());
        return services.lane()
                .ask(() -> new Stream(
                        services,
                        hosts.apply(services, account),
                        config,
                        created,
                        new MemoryStreamStore(next),
                        new BatchQuota(JetStreamBatchOptions.defaults())));
    }

    @Override
    public void endRestore(Stream stream) {}

    @Override
    public void saveConfig(Stream stream, StreamConfig config) {}

    @Override
    public CompletableFuture<Void> delete(Stream stream) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public ConsumerStore consumerStore(Stream stream, ConsumerDefinition meta, DurableState state) {
        return ConsumerStore.NONE;
    }

    @Override
    public ScratchSpace scratch() {
        return new ScratchSpace(new SimulatedDisk(1), Path.of("/scratch"), Runnable::run);
    }
}
