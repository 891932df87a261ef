package dev.natsbroker.broker.jetstream.stream.batch;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.stream.batch.AtomicBatch.Abandoned;
import dev.natsbroker.broker.jetstream.stream.core.StreamCommit;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeaders;
import dev.natsbroker.broker.jetstream.stream.message.StagedMessage;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Atomic batches (ADR-50): copies of the messages are staged until the commit message arrives; then all of them are checked and stored, or
 * none. Owned by the lane, whose timers abandon idle batches.
 */
final class AtomicBatches {
    private static final int ID_MAX = 64;
    private static final byte[] COMMIT = "1".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] COMMIT_BEFORE = "eob".getBytes(StandardCharsets.US_ASCII);

    private final StreamContext context;
    private final BatchCommit writer;
    private final StreamCommit commit;
    private final BatchQuota quota;
    private final BatchAdvisories advisories;
    private final Map<String, AtomicBatch> open = new HashMap<>();

    AtomicBatches(StreamContext context, BatchCommit writer, StreamCommit commit, BatchQuota quota) {
        this.context = context;
        this.writer = writer;
        this.commit = commit;
        this.quota = quota;
        this.advisories = new BatchAdvisories(context);
    }

    /** Handles a message with {@code Nats-Batch-Id}. */
    void take(IncomingMessage incoming) {
        ApiError rejection = writer.space(incoming);
        if (rejection == null) {
            rejection = shape(incoming.headers());
        }
        if (rejection != null) {
            commit.refused(rejection, incoming);
            return;
        }
        AtomicBatch batch = find(incoming);
        if (batch != null) {
            continueWith(batch, incoming);
        }
    }

    private @Nullable ApiError shape(PublishHeaders headers) {
        if (!context.config().allowAtomic()) {
            return JetStreamError.ATOMIC_PUBLISH_DISABLED.toError();
        }
        if (headers.length(PublishHeader.BATCH_ID) > ID_MAX) {
            return JetStreamError.ATOMIC_PUBLISH_INVALID_BATCH_ID.toError();
        }
        return headers.number(PublishHeader.BATCH_SEQUENCE) < 0
                ? JetStreamError.ATOMIC_PUBLISH_MISSING_SEQ.toError()
                : null;
    }

    private static boolean endsBefore(PublishHeaders headers) {
        return headers.is(PublishHeader.BATCH_COMMIT, COMMIT_BEFORE);
    }

    private boolean isTooLarge(PublishHeaders headers) {
        long sequence = headers.number(PublishHeader.BATCH_SEQUENCE);
        return (endsBefore(headers) ? sequence - 1 : sequence) > quota.maxMessages();
    }

    private ApiError tooLarge() {
        return JetStreamError.ATOMIC_PUBLISH_TOO_LARGE_BATCH.with(quota.maxMessages());
    }

    /** The batch that the message belongs to; the first message opens it. Null if it was rejected. */
    private @Nullable AtomicBatch find(IncomingMessage incoming) {
        PublishHeaders headers = incoming.headers();
        String id = headers.text(PublishHeader.BATCH_ID);
        AtomicBatch batch = open.get(id);
        if (batch != null) {
            return batch;
        }
        if (headers.number(PublishHeader.BATCH_SEQUENCE) != 1) {
            commit.refused(
                    isTooLarge(headers) ? tooLarge() : JetStreamError.ATOMIC_PUBLISH_INCOMPLETE_BATCH.toError(),
                    incoming);
            return null;
        }
        if (!quota.openAtomic(open.size())) {
            commit.refused(JetStreamError.ATOMIC_PUBLISH_TOO_MANY_INFLIGHT.toError(), incoming);
            return null;
        }
        batch = new AtomicBatch(id);
        open.put(id, batch);
        batch.activeNanos = context.services().clock().nanoTime();
        arm(batch, quota.timeoutNanos());
        return batch;
    }

    private void continueWith(AtomicBatch batch, IncomingMessage incoming) {
        PublishHeaders headers = incoming.headers();
        boolean ends = headers.has(PublishHeader.BATCH_COMMIT);
        boolean endsBefore = endsBefore(headers);
        if (ends && !endsBefore && !headers.is(PublishHeader.BATCH_COMMIT, COMMIT)) {
            end(batch);
            commit.refused(JetStreamError.ATOMIC_PUBLISH_INVALID_BATCH_COMMIT.toError(), incoming);
            return;
        }
        if (headers.hasValue(PublishHeader.REQUIRED_API_LEVEL)) {
            if (BatchCommit.needsHigherLevel(headers)) {
                abandon(batch, Abandoned.UNSUPPORTED);
                commit.refused(JetStreamError.REQUIRED_API_LEVEL.toError(), incoming);
                return;
            }
            incoming.rewrite(incoming.edit().remove(PublishHeader.REQUIRED_API_LEVEL.guard()));
        }
        batch.activeNanos = context.services().clock().nanoTime();
        batch.sequence++;
        long sequence = headers.number(PublishHeader.BATCH_SEQUENCE);
        if (sequence != batch.sequence || sequence == 1 && endsBefore) {
            abandon(batch, Abandoned.INCOMPLETE);
            commit.refused(JetStreamError.ATOMIC_PUBLISH_INCOMPLETE_BATCH.toError(), incoming);
        } else if (isTooLarge(headers)) {
            abandon(batch, Abandoned.LARGE);
            commit.refused(tooLarge(), incoming);
        } else if (endsBefore || stage(batch, incoming)) {
            staged(batch, incoming, ends, endsBefore);
        }
    }

    private boolean stage(AtomicBatch batch, IncomingMessage incoming) {
        StagedMessage message = new StagedMessage(incoming);
        if (!quota.reserve(message.bytes())) {
            abandon(batch, Abandoned.INCOMPLETE);
            commit.refused(JetStreamError.ATOMIC_PUBLISH_TOO_MANY_INFLIGHT.toError(), incoming);
            return false;
        }
        batch.bytes += message.bytes();
        batch.messages.add(message);
        return true;
    }

    private void staged(AtomicBatch batch, IncomingMessage incoming, boolean ends, boolean endsBefore) {
        if (!ends) {
            commit.taken(incoming.reply(), incoming.replyOffset(), incoming.replyLength());
            return;
        }
        end(batch);
        if (endsBefore) {
            batch.messages.get(batch.messages.size() - 1).add(PublishHeader.BATCH_COMMIT, "1");
        }
        writer.commit(batch, incoming);
    }

    private void arm(AtomicBatch batch, long delayNanos) {
        batch.timer = context.services().lane().timers().after(delayNanos, () -> checkIdle(batch));
    }

    /** The timer is not reset for each message; when it fires, it checks how long the batch has been idle. */
    private void checkIdle(AtomicBatch batch) {
        long idle = context.services().clock().nanoTime() - batch.activeNanos;
        long left = quota.timeoutNanos() - idle;
        if (left > 0) {
            arm(batch, left);
        } else {
            abandon(batch, Abandoned.TIMEOUT);
        }
    }

    private void abandon(AtomicBatch batch, Abandoned reason) {
        end(batch);
        advisories.abandoned(batch.id, reason);
    }

    private void end(AtomicBatch batch) {
        if (open.remove(batch.id, batch)) {
            context.services().lane().timers().cancel(batch.timer);
            quota.release(batch.bytes);
            quota.closeAtomic();
        }
    }

    /** Drops all open batches. */
    void clear() {
        List.copyOf(open.values()).forEach(this::end);
    }
}
