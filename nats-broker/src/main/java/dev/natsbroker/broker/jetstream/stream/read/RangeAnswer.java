package dev.natsbroker.broker.jetstream.stream.read;

import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.stream.core.CommitState;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;

/** The response to a batch request for the messages from a sequence or a time on. Owned by the lane. */
final class RangeAnswer implements DirectGetBatch.Answer {
    private static final byte[] NOT_FOUND = DirectReply.statusOf("404 Message Not Found");

    private final ReadableStore store;
    private final CommitState commits;
    private final DirectReply replies;
    private final MessageGetRequest request;
    private final long end;
    private final byte[] reply;
    private final SubjectFilter filter;
    private final BatchStep batch;
    private final StoredMessage stored = new StoredMessage();
    private long next;
    private long pending;
    private long last;

    RangeAnswer(
            StreamContext context,
            CommitState commits,
            DirectReply replies,
            MessageGetRequest request,
            long end,
            byte[] reply) {
        this.store = context.store();
        this.commits = commits;
        this.replies = replies;
        this.request = request;
        this.end = end;
        this.reply = reply;
        this.filter = SubjectFilter.of(request.nextBySubject());
        this.batch = new BatchStep(context, request, request.batch(), reply);
        this.next = Math.max(1, DirectGet.startOf(store, request));
        this.pending = countUpToEnd();
    }

    private long countUpToEnd() {
        long all = store.countMatching(filter, next);
        return end >= store.lastSequence() ? all : all - store.countMatching(filter, Math.max(next, end + 1));
    }

    @Override
    public boolean step() {
        if (!batch.begin()) {
            return true;
        }
        while (!batch.isFull()) {
            if (batch.isOver()) {
                return false;
            }
            long sequence = store.nextMatching(filter, next);
            if (sequence == 0 || sequence > end) {
                break;
            }
            next = sequence + 1;
            if (store.read(sequence, stored)) {
                send(sequence);
            } else { // it is damaged
                pending = Math.max(0, pending - 1);
            }
        }
        finish();
        return true;
    }

    private void send(long sequence) {
        commits.requireServable(stored);
        if (request.isWithoutHeaders()) {
            // nats-server does not count this message, and we must match it.
            replies.payload(stored, reply, 0, reply.length);
        } else {
            pending = Math.max(0, pending - 1);
            replies.message(stored, pending, last, reply);
        }
        last = sequence;
        batch.sent(stored);
    }

    private void finish() {
        if (batch.messages() == 0) {
            replies.status(NOT_FOUND, reply, 0, reply.length);
        } else {
            replies.endOfBatch(pending, last, reply);
        }
    }
}
