package dev.natsbroker.broker.jetstream.stream.batch;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.WritableStore;
import dev.natsbroker.broker.jetstream.stream.check.CounterTotals;
import dev.natsbroker.broker.jetstream.stream.check.PublishChecks;
import dev.natsbroker.broker.jetstream.stream.core.Intake;
import dev.natsbroker.broker.jetstream.stream.core.StreamCommit;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.core.StreamHost;
import dev.natsbroker.broker.jetstream.stream.core.UsageReport;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeaders;
import dev.natsbroker.broker.jetstream.stream.message.StagedMessage;
import dev.natsbroker.broker.json.GoJson;
import org.jspecify.annotations.Nullable;

/**
 * Commits a batch: validates all its messages, stores them as one atomic group of the store, and sends a single acknowledgement. Owned by the
 * lane.
 */
final class BatchCommit {
    private static final int API_LEVEL = 5;

    private final StreamContext context;
    private final WritableStore store;
    private final BatchChecks checks;
    private final Intake ingest;
    private final StreamCommit commit;
    private final UsageReport usage;
    private final CounterTotals counters;
    private final IncomingMessage current = new IncomingMessage();

    BatchCommit(StreamContext context, BatchChecks checks, Intake ingest, StreamCommit commit, UsageReport usage) {
        this.context = context;
        this.store = context.store();
        this.checks = checks;
        this.ingest = ingest;
        this.commit = commit;
        this.usage = usage;
        this.counters = new CounterTotals(context);
    }

    /** Checks for space, before all other checks, for each message of a batch. */
    @Nullable
    ApiError space(IncomingMessage incoming) {
        StreamConfig config = context.config();
        NewMessage message = incoming.message();
        if (config.sealed()) {
            return JetStreamError.STREAM_SEALED.toError();
        }
        long size = store.sizeOf(message.subjectLength, message.headersLength, message.payloadLength);
        StreamHost.Rejection noSpace = usage.spaceFor(size);
        if (noSpace != null) {
            return usage.refuse(noSpace).toError();
        }
        return config.maxMsgSize() >= 0 && incoming.size() > config.maxMsgSize()
                ? JetStreamError.STREAM_MESSAGE_EXCEEDS_MAXIMUM.toError()
                : null;
    }

    /** Whether the sender requires a higher API level; a malformed level counts as higher. */
    static boolean needsHigherLevel(PublishHeaders headers) {
        long level = headers.number(PublishHeader.REQUIRED_API_LEVEL);
        return level < 0 || level > API_LEVEL;
    }

    /** The additional fields in the acknowledgement of a batch. */
    static String fields(String id, long count) {
        return ",\"batch\":" + GoJson.compactText(id) + ",\"count\":" + Long.toUnsignedString(count);
    }

    /** Commits {@code batch}; the response goes to the publisher of {@code last}. */
    void commit(AtomicBatch batch, IncomingMessage last) {
        ApiError rejection = check(batch);
        if (rejection == null && store.isFull()) {
            rejection = commit.noSpace();
        }
        if (rejection != null) {
            commit.refused(rejection, last);
            return;
        }
        long sequence = store(batch);
        if (sequence == 0) {
            commit.refused(commit.noSpace(), last);
        } else {
            ingest.acknowledge(sequence, fields(batch.id, batch.messages.size()), last);
        }
    }

    private @Nullable ApiError check(AtomicBatch batch) {
        checks.begin();
        long bytes = 0;
        for (StagedMessage staged : batch.messages) {
            staged.show(current);
            if (current.headers().hasValue(PublishHeader.EXPECTED_LAST_MSG_ID)) {
                return JetStreamError.ATOMIC_PUBLISH_UNSUPPORTED_HEADER_BATCH.with(
                        PublishHeader.EXPECTED_LAST_MSG_ID.headerName());
            }
            ApiError rejection = checks.check(current);
            if (rejection != null) {
                return rejection;
            }
            staged.keepHeaders(current);
            NewMessage message = current.message();
            bytes += store.sizeOf(message.subjectLength, message.headersLength, message.payloadLength);
        }
        return spaceForAll(bytes);
    }

    /**
     * Checks the space for the whole batch, whose messages were checked individually on arrival. Together they grow the stream to its
     * {@code max_bytes} at most.
     */
    private @Nullable ApiError spaceForAll(long bytes) {
        long max = context.config().maxBytes();
        StreamHost.Rejection noSpace = usage.spaceFor(max > 0 ? Math.min(bytes, max - store.bytes()) : bytes);
        return noSpace == null ? null : usage.refuse(noSpace).toError();
    }

    /** Returns the last sequence, or 0 if the disk became full: the batch is then rolled back, and nothing else has changed. */
    private long store(AtomicBatch batch) {
        long before = store.lastSequence();
        store.beginGroup();
        try {
            if (!append(batch)) {
                for (long sequence = before + 1; sequence <= store.lastSequence(); sequence++) {
                    store.remove(sequence, false);
                }
                return 0;
            }
            ingest.applyEffects(batch.messages, this::showStored);
        } finally {
            store.endGroup();
        }
        commit.requireCompleteGroup();
        return store.lastSequence();
    }

    private IncomingMessage showStored(StagedMessage staged) {
        staged.showStored(current);
        takeOptions(current);
        return current;
    }

    private boolean append(AtomicBatch batch) {
        for (StagedMessage staged : batch.messages) {
            staged.show(current);
            takeOptions(current);
            count(current);
            if (ingest.append(current) == 0) {
                return false;
            }
            staged.keepStored(current);
        }
        return true;
    }

    /** Stores a message of a batch that was checked. Returns its sequence, 0 if there is no space on the disk. */
    long store(IncomingMessage message) {
        takeOptions(message);
        count(message);
        return ingest.store(message);
    }

    private void takeOptions(IncomingMessage message) {
        PublishHeaders headers = message.headers();
        message.rollup(IncomingMessage.Rollup.of(headers));
        if (headers.hasValue(PublishHeader.TTL)) {
            PublishChecks.takeTtl(message, context.config());
        }
    }

    private void count(IncomingMessage message) {
        if (context.config().allowMsgCounter() && counters.apply(message) != null) {
            throw new IllegalStateException("A counter that was checked cannot be applied");
        }
    }
}
