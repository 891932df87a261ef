package dev.natsbroker.broker.jetstream.engine.storage;

import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.ConsumerStore;
import dev.natsbroker.broker.jetstream.store.DurableState;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.stream.core.StreamServices;
import dev.natsbroker.broker.runtime.ServerLog;

/** The storage of a memory stream, which does not survive a restart. */
public final class MemoryStorage implements StreamStorage {

    private final LaneResources lane;
    private final StreamStore store;
    private StreamDefinition definition;

    public MemoryStorage(LaneResources lane, StreamStore store, StreamDefinition definition) {
        this.lane = lane;
        this.store = store;
        this.definition = definition;
    }

    @Override
    public LaneResources lane() {
        return lane;
    }

    @Override
    public StreamServices shared() {
        return lane.shared();
    }

    @Override
    public StreamStore store() {
        return store;
    }

    @Override
    public void begin(StreamConfig config) {}

    @Override
    public StreamDefinition definition() {
        return definition;
    }

    @Override
    public void save(StreamDefinition changed) {
        definition = changed;
    }

    @Override
    public ConsumerStore consumerStore(ConsumerDefinition consumer, DurableState state) {
        return ConsumerStore.NONE;
    }

    @Override
    public void tick(String account, ServerLog log) {}

    @Override
    public void delete() {
        store.delete();
    }
}
