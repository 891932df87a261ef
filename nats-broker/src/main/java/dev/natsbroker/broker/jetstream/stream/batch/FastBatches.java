package dev.natsbroker.broker.jetstream.stream.batch;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.stream.core.StreamCommit;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeaders;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Fast batches: messages are stored as they arrive, and acknowledged in groups whose size the server chooses. The reply subjects carry the
 * protocol. Owned by the lane.
 */
final class FastBatches {
    private static final int ID_MAX = 64;

    private final StreamContext context;
    private final BatchChecks checks;
    private final BatchCommit writer;
    private final StreamCommit commit;
    private final BatchQuota quota;
    private final FastBatchReply reply = new FastBatchReply();
    private final Map<String, FastBatch> open = new HashMap<>();
    private final FastBatchNote note;

    FastBatches(StreamContext context, BatchChecks checks, BatchCommit writer, StreamCommit commit, BatchQuota quota) {
        this.context = context;
        this.checks = checks;
        this.writer = writer;
        this.commit = commit;
        this.quota = quota;
        this.note = new FastBatchNote(context, open.values());
    }

    /** Resumes the batches of the previous leader, and reports their progress to each publisher. */
    void recover() {
        for (FastBatch batch : note.recover()) {
            if (context.config().allowBatched() && quota.openFast(open.size())) {
                add(batch);
                byte[] subject = batch.reply();
                commit.send(flowText(batch, batch.last).getBytes(StandardCharsets.UTF_8), subject, 0, subject.length);
            }
        }
    }

    /** Handles a message whose reply subject ends with {@code .$FI}. */
    void take(IncomingMessage incoming) {
        ApiError rejection = writer.space(incoming);
        if (rejection == null) {
            rejection = shape(incoming);
        }
        FastBatch batch = null;
        if (rejection == null) {
            batch = open.get(reply.id());
            rejection = batch == null ? mayOpen() : null;
        }
        if (rejection != null) {
            commit.refused(rejection, incoming);
            return;
        }
        if (batch == null) {
            batch = add(new FastBatch(reply.id(), reply.isGapOk(), reply.flowMax(), open.size() + 1));
        }
        batch.answerTo(incoming.reply(), incoming.replyOffset(), incoming.replyLength());
        note.changed();
        continueWith(batch, incoming);
    }

    private @Nullable ApiError shape(IncomingMessage incoming) {
        if (!context.config().allowBatched()) {
            return JetStreamError.BATCH_PUBLISH_DISABLED.toError();
        }
        byte[] imported = incoming.importedBatchReply();
        boolean isWellFormed = imported == null
                ? reply.parse(incoming.reply(), incoming.replyOffset(), incoming.replyLength())
                : reply.parse(imported, 0, imported.length);
        if (!isWellFormed) {
            return JetStreamError.BATCH_PUBLISH_INVALID_PATTERN.toError();
        }
        return reply.idLength() > ID_MAX ? JetStreamError.BATCH_PUBLISH_INVALID_BATCH_ID.toError() : null;
    }

    private @Nullable ApiError mayOpen() {
        if (reply.number() != 1) {
            return JetStreamError.BATCH_PUBLISH_UNKNOWN_BATCH_ID.toError();
        }
        return quota.openFast(open.size()) ? null : JetStreamError.BATCH_PUBLISH_TOO_MANY_INFLIGHT.toError();
    }

    private FastBatch add(FastBatch batch) {
        open.put(batch.id, batch);
        batch.activeNanos = context.services().clock().nanoTime();
        arm(batch, quota.timeoutNanos());
        return batch;
    }

    private void continueWith(FastBatch batch, IncomingMessage incoming) {
        PublishHeaders headers = incoming.headers();
        if (headers.hasValue(PublishHeader.REQUIRED_API_LEVEL)) {
            if (BatchCommit.needsHigherLevel(headers)) {
                end(batch);
                commit.refused(JetStreamError.REQUIRED_API_LEVEL.toError(), incoming);
                return;
            }
            incoming.rewrite(incoming.edit().remove(PublishHeader.REQUIRED_API_LEVEL.guard()));
        }
        batch.activeNanos = context.services().clock().nanoTime();
        if (reply.isPing()) {
            ping(batch, incoming);
        } else if (follows(batch, incoming)) {
            if (reply.commitsBefore()) {
                batch.last--;
                commit(batch, incoming);
            } else {
                store(batch, incoming);
            }
        }
    }

    /** Handles a ping, in which a client that is missing acknowledgements reports its progress. */
    private void ping(FastBatch batch, IncomingMessage incoming) {
        long number = reply.number();
        if (Long.compareUnsigned(number, batch.last) > 0) {
            gap(batch.last + 1, number + 1, incoming);
            if (!batch.gapOk) {
                commit(batch, incoming);
                return;
            }
            batch.last = number;
            if (batch.advance(open.size())) {
                flow(batch, batch.acknowledged, incoming);
                return;
            }
        }
        flow(batch, batch.acknowledged, incoming);
    }

    /** Whether the message is the next in its batch, or the gap is tolerated; otherwise the batch ends with the messages stored so far. */
    private boolean follows(FastBatch batch, IncomingMessage incoming) {
        long number = reply.number();
        long next = batch.last + 1;
        boolean isAhead = Long.compareUnsigned(number, next) > 0;
        if (number != next) {
            gap(next, number, incoming);
        }
        if (number == next || isAhead && batch.gapOk) {
            batch.last = number;
            return true;
        }
        commit(batch, incoming);
        return false;
    }

    private void store(FastBatch batch, IncomingMessage incoming) {
        boolean commits = reply.commits();
        if (reply.number() == 1 && !commits && !context.config().noAck()) {
            flow(batch, 0, incoming);
        }
        checks.begin();
        ApiError rejection = checks.check(incoming);
        if (rejection != null) {
            refused(batch, incoming, rejection);
            return;
        }
        long sequence = writer.store(incoming);
        if (sequence == 0) {
            end(batch); // the disk is full; the publisher has received the error
            return;
        }
        batch.streamSequence = sequence;
        commit.advanced(sequence);
        if (commits) {
            commit(batch, incoming);
        } else if (batch.advance(open.size())) {
            flow(batch, batch.acknowledged, incoming);
        }
    }

    private void refused(FastBatch batch, IncomingMessage incoming, ApiError rejection) {
        boolean duplicate = rejection.is(JetStreamError.ATOMIC_PUBLISH_CONTAINS_DUPLICATE_MESSAGE);
        boolean commits = reply.commits();
        if (duplicate) {
            if (batch.advance(open.size())) {
                flow(batch, batch.acknowledged, incoming);
            }
            if (!commits) {
                return;
            }
        }
        if (!batch.gapOk && batch.last == 1) {
            end(batch);
            rejectFirst(batch, incoming, rejection, duplicate);
            return;
        }
        if (!duplicate) {
            commit.refusedInBatch(rejection, reply.number(), incoming);
            if (batch.gapOk && !commits) {
                return;
            }
            batch.last--;
        }
        commit(batch, incoming);
    }

    /** A batch whose first message fails gets the error response of an ordinary message. */
    private void rejectFirst(FastBatch batch, IncomingMessage incoming, ApiError rejection, boolean duplicate) {
        long original = checks.duplicateOf();
        if (duplicate && original > 0) {
            String fields = ",\"duplicate\": true" + BatchCommit.fields(batch.id, reply.number());
            acknowledge(original, fields, incoming);
        } else {
            commit.refused(rejection, incoming);
        }
    }

    /** Ends a batch with the messages stored so far. */
    private void commit(FastBatch batch, IncomingMessage incoming) {
        end(batch);
        acknowledge(batch.streamSequence, BatchCommit.fields(batch.id, batch.last), incoming);
    }

    private void acknowledge(long sequence, String fields, IncomingMessage incoming) {
        commit.answered(sequence, fields, incoming.reply(), incoming.replyOffset(), incoming.replyLength());
    }

    private void flow(FastBatch batch, long number, IncomingMessage incoming) {
        send(flowText(batch, number), incoming);
    }

    private static String flowText(FastBatch batch, long number) {
        return "{\"type\":\"ack\",\"seq\":" + Long.toUnsignedString(number) + ",\"msgs\":" + batch.flow() + '}';
    }

    private void gap(long expected, long number, IncomingMessage incoming) {
        send(
                "{\"type\":\"gap\",\"last_seq\":" + Long.toUnsignedString(expected) + ",\"seq\":"
                        + Long.toUnsignedString(number) + '}',
                incoming);
    }

    private void send(String payload, IncomingMessage incoming) {
        byte[] bytes = payload.getBytes(StandardCharsets.UTF_8);
        commit.send(bytes, incoming.reply(), incoming.replyOffset(), incoming.replyLength());
    }

    private void arm(FastBatch batch, long delayNanos) {
        batch.timer = context.services().lane().timers().after(delayNanos, () -> checkIdle(batch));
    }

    private void checkIdle(FastBatch batch) {
        long left = quota.timeoutNanos() - (context.services().clock().nanoTime() - batch.activeNanos);
        if (left > 0) {
            arm(batch, left);
        } else {
            end(batch);
        }
    }

    private void end(FastBatch batch) {
        if (open.remove(batch.id, batch)) {
            context.services().lane().timers().cancel(batch.timer);
            quota.closeFast();
            note.changed();
        }
    }

    /** Leaves the open batches to the next leader when the stream stops. */
    void close() {
        note.close();
        clear();
    }

    /** Drops all open batches; their stored messages remain. */
    void clear() {
        List.copyOf(open.values()).forEach(this::end);
    }
}
