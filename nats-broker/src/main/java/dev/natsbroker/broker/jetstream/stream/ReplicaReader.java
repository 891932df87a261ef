package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.stream.core.StreamHost;
import dev.natsbroker.broker.jetstream.stream.core.StreamLane;
import java.util.Set;
import java.util.function.Consumer;

/** Answers direct gets from the store of a follower, which holds only what is committed. Owned by the lane. */
public final class ReplicaReader extends HostedStream {

    private final DirectSubscriptions direct;

    /** Begins to answer. */
    public ReplicaReader(StreamLane lane, StreamHost host, StreamConfig config, StreamStore store) {
        super(lane, host, config, store);
        this.direct = new DirectSubscriptions(this);
        direct.answerFor(Set.of(config.name()));
    }

    /** Answers no more. */
    public void close() {
        direct.answerFor(Set.of());
    }

    @Override
    public boolean isActive() {
        return direct.isAnswering();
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
