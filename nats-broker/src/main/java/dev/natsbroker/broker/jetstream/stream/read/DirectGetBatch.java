package dev.natsbroker.broker.jetstream.stream.read;

import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.stream.core.CommitState;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Direct gets of many messages. Their answers are sent in steps, in turn with those to others and with everything else that
 * the lane does, and not faster than the receivers take them. Owned by the lane.
 */
final class DirectGetBatch {
    static final byte[] TOO_MANY_REQUESTS = DirectReply.statusOf("429 Too Many Requests");

    /** So many answers may be under way. */
    private static final int ANSWERS_MAX = 1024;

    /** One answer on its way. */
    interface Answer {
        /** Sends some messages; returns whether that was all. */
        boolean step();
    }

    private record Pending(Answer answer, byte[] reply) {}

    private final StreamContext context;
    private final CommitState commits;
    private final DirectReply replies;
    private final Deque<Pending> answers = new ArrayDeque<>();
    private boolean isGoingOn;

    DirectGetBatch(StreamContext context, CommitState commits, DirectReply replies) {
        this.context = context;
        this.commits = commits;
        this.replies = replies;
    }

    /** Answers; messages after {@code end} are not shown: they may not be durable. */
    void answer(MessageGetRequest request, long end, byte[] reply) {
        if (answers.size() == ANSWERS_MAX) {
            replies.status(TOO_MANY_REQUESTS, reply, 0, reply.length);
            return;
        }
        try {
            Answer answer = request.multiLast().isEmpty()
                    ? new RangeAnswer(context, replies, request, end, reply)
                    : new LastMessagesAnswer(context, replies, request, end, reply);
            answers.add(new Pending(answer, reply));
        } catch (MissingMessageException e) {
            refuse(reply);
        }
        if (!isGoingOn) {
            step();
        }
    }

    private void step() {
        isGoingOn = false;
        if (!commits.isActive()) {
            if (context.host().isReplicated()) { // another replica can answer
                answers.forEach(pending -> refuse(pending.reply));
            }
            answers.clear();
            return;
        }
        Pending pending = answers.poll();
        if (pending != null && !step(pending)) {
            answers.add(pending);
        }
        if (!answers.isEmpty()) {
            goOn(context.host().publisher().takeStallNanos());
        }
    }

    /** Returns whether the answer has ended. */
    private boolean step(Pending pending) {
        try {
            return pending.answer.step();
        } catch (MissingMessageException e) {
            refuse(pending.reply);
            return true;
        }
    }

    private void refuse(byte[] reply) {
        replies.status(DirectGet.NO_RESPONDERS, reply, 0, reply.length);
    }

    private void goOn(long pauseNanos) {
        isGoingOn = true;
        if (pauseNanos > 0) {
            context.services().lane().timers().after(pauseNanos, this::step);
        } else {
            context.services().lane().executeNext(this::step);
        }
    }
}
