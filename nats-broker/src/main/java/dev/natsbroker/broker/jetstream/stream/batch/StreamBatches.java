package dev.natsbroker.broker.jetstream.stream.batch;

import dev.natsbroker.broker.jetstream.stream.check.PublishChecks;
import dev.natsbroker.broker.jetstream.stream.core.Intake;
import dev.natsbroker.broker.jetstream.stream.core.MessageIds;
import dev.natsbroker.broker.jetstream.stream.core.StreamCommit;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.UsageReport;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;

/** The atomic and the fast batches of a stream. Owned by the lane. */
public final class StreamBatches {
    private final StreamContext context;
    private final AtomicBatches atomicBatches;
    private final FastBatches fastBatches;

    /** Creates the batches of a stream, within the server's {@code quota}. */
    public StreamBatches(
            StreamContext context,
            BatchQuota quota,
            PublishChecks checks,
            MessageIds ids,
            Intake ingest,
            StreamCommit commit,
            UsageReport usage) {
        BatchChecks atomicChecks = new BatchChecks(context, checks, ids, false);
        BatchChecks fastChecks = new BatchChecks(context, checks, ids, true);
        BatchCommit writer = new BatchCommit(context, atomicChecks, ingest, commit, usage);
        this.context = context;
        this.atomicBatches = new AtomicBatches(context, writer, commit, quota);
        this.fastBatches = new FastBatches(context, fastChecks, writer, commit, quota);
    }

    /** Handles a message with {@code Nats-Batch-Id}. The message is valid during the call only. */
    public void atomic(IncomingMessage message) {
        atomicBatches.take(message);
    }

    /** Handles a message whose reply subject ends with {@code .$FI}. The message is valid during the call only. */
    public void fast(IncomingMessage message) {
        fastBatches.take(message);
    }

    /** Resumes the fast batches of the previous leader. */
    public void recover() {
        fastBatches.recover();
    }

    /** Drops the open batches that the configuration no longer allows. */
    public void updated() {
        if (!context.config().allowAtomic()) {
            atomicBatches.clear();
        }
        if (!context.config().allowBatched()) {
            fastBatches.clear();
        }
    }

    /** Drops open batches, or leaves them to the next leader. */
    public void close() {
        atomicBatches.clear();
        fastBatches.close();
    }
}
