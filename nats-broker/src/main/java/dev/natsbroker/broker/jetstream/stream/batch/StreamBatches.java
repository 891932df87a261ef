package dev.natsbroker.broker.jetstream.stream.batch;

import dev.natsbroker.broker.jetstream.stream.core.BatchIntake;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;

/** The batches of a stream: atomic ones and fast ones. Owned by the lane. */
public final class StreamBatches implements BatchIntake {
    private final StreamContext context;
    private final AtomicBatches atomicBatches;
    private final FastBatches fastBatches;

    /** Batches of {@code stream}; to be installed before it starts. */
    public StreamBatches(StreamContext context, BatchQuota quota) {
        this.context = context;
        this.atomicBatches = new AtomicBatches(context, quota);
        this.fastBatches = new FastBatches(context, quota);
    }

    @Override
    public void atomic(IncomingMessage message) {
        atomicBatches.take(message);
    }

    @Override
    public void fast(IncomingMessage message) {
        fastBatches.take(message);
    }

    @Override
    public void recover() {
        fastBatches.recover();
    }

    @Override
    public void streamUpdated() {
        if (!context.config().allowAtomic()) {
            atomicBatches.clear();
        }
        if (!context.config().allowBatched()) {
            fastBatches.clear();
        }
    }

    @Override
    public void close() {
        atomicBatches.clear();
        fastBatches.close();
    }

    int open() {
        return atomicBatches.size() + fastBatches.size();
    }
}
