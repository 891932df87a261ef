package dev.natsbroker.broker.jetstream.stream.batch;

import dev.natsbroker.broker.jetstream.stream.core.BatchIntake;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;

/** The batches of a stream: atomic ones and fast ones. Owned by the lane. */
public final class StreamBatches implements BatchIntake {
    private final StreamContext stream;
    private final AtomicBatches atomicBatches;
    private final FastBatches fastBatches;

    /** Batches of {@code stream}; to be installed before it starts. */
    public StreamBatches(StreamContext stream, BatchQuota quota) {
        this.stream = stream;
        this.atomicBatches = new AtomicBatches(stream, quota);
        this.fastBatches = new FastBatches(stream, quota);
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
        if (!stream.config().allowAtomic()) {
            atomicBatches.clear();
        }
        if (!stream.config().allowBatched()) {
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
