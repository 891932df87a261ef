package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.stream.core.ReadableStream;
import dev.natsbroker.broker.jetstream.stream.core.StreamHost;
import dev.natsbroker.broker.jetstream.stream.core.StreamLane;
import dev.natsbroker.broker.jetstream.stream.read.DirectGet;
import dev.natsbroker.broker.message.Subscription;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Answers direct gets from the store of a follower, which holds only what is committed. Owned by the lane. */
public final class ReplicaReader implements ReadableStream {

    private final StreamLane lane;
    private final StreamHost host;
    private final StreamConfig config;
    private final StreamStore store;
    private final List<Subscription> subscriptions = new ArrayList<>();

    /** Begins to answer. */
    public ReplicaReader(StreamLane lane, StreamHost host, StreamConfig config, StreamStore store) {
        this.lane = lane;
        this.host = host;
        this.config = config;
        this.store = store;
        DirectGet gets = new DirectGet(this);
        String subject = StreamSubscriptions.DIRECT_PREFIX + config.name();
        subscriptions.add(host.subscribe(subject, StreamSubscriptions.DIRECT_QUEUE, gets.requests()));
        subscriptions.add(host.subscribe(subject + ".>", StreamSubscriptions.DIRECT_QUEUE, gets.lastBySubject()));
    }

    /** Answers no more. */
    public void close() {
        subscriptions.forEach(host::unsubscribe);
        subscriptions.clear();
    }

    @Override
    public StreamConfig config() {
        return config;
    }

    @Override
    public StreamLane lane() {
        return lane;
    }

    @Override
    public StreamHost host() {
        return host;
    }

    @Override
    public StreamStore store() {
        return store;
    }

    @Override
    public boolean isActive() {
        return !subscriptions.isEmpty();
    }

    @Override
    public long committed() {
        return store.lastSequence();
    }

    @Override
    public boolean isCommitted() {
        return true;
    }

    @Override
    public boolean isCommitted(long sequence) {
        return true;
    }

    @Override
    public void whenDurable(Runnable answer, Consumer<ApiError> onFailure) {
        answer.run();
    }
}
