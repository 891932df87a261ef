package dev.natsbroker.broker.jetstream.stream.read;

import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.stream.core.CommitState;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.message.AwaitedLinks;
import dev.natsbroker.broker.message.PausableSender;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Serves batched direct gets. Responses are sent in steps, interleaved with each other and with the lane's other work, and no faster than the
 * receivers read them. Owned by the lane.
 */
final class DirectGetBatch {
    static final byte[] TOO_MANY_REQUESTS = DirectReply.statusOf("429 Too Many Requests");

    /** The maximum number of responses in progress. */
    private static final int ANSWERS_MAX = 1024;

    /** A response in progress. */
    interface Answer {
        /** Sends some messages; returns whether the response is complete. */
        boolean step();
    }

    private record Pending(Answer answer, byte[] reply, AwaitedLinks links) {}

    private final StreamContext context;
    private final CommitState commits;
    private final DirectReply replies;
    private final Deque<Pending> answers = new ArrayDeque<>();
    private final Runnable onRoom;

    /** Whether the next step is scheduled. If not, all responses wait for room. */
    private boolean isGoingOn;

    private boolean isCheckSet;

    DirectGetBatch(StreamContext context, CommitState commits, DirectReply replies) {
        this.context = context;
        this.commits = commits;
        this.replies = replies;
        this.onRoom = () -> context.services().lane().execute(this::resume);
    }

    /** Starts the response. Messages after {@code end} are omitted, because they may not be durable. */
    void answer(MessageGetRequest request, long end, byte[] reply) {
        if (answers.size() == ANSWERS_MAX && !endOneThatWaits()) {
            replies.status(TOO_MANY_REQUESTS, reply, 0, reply.length);
            return;
        }
        try {
            Answer answer = context.store()
                    .query(() -> request.multiLast().isEmpty()
                            ? new RangeAnswer(context, commits, replies, request, end, reply)
                            : new LastMessagesAnswer(context, commits, replies, request, end, reply));
            answers.add(new Pending(answer, reply, new AwaitedLinks()));
        } catch (MissingMessageException e) {
            reject(reply);
        }
        resume();
    }

    /** A client that does not read must not keep all places from the others. */
    private boolean endOneThatWaits() {
        for (Iterator<Pending> newestFirst = answers.descendingIterator(); newestFirst.hasNext(); ) {
            Pending pending = newestFirst.next();
            if (isClientBehind(pending)) {
                newestFirst.remove();
                replies.status(TOO_MANY_REQUESTS, pending.reply, 0, pending.reply.length);
                return true;
            }
        }
        return false;
    }

    private void resume() {
        if (!isGoingOn) {
            step();
        }
    }

    private void step() {
        isGoingOn = false;
        if (!commits.isActive()) {
            if (context.host().isReplicated()) { // another replica can respond
                answers.forEach(pending -> reject(pending.reply));
            }
            answers.clear();
            return;
        }
        Pending pending = takeNextWithRoom();
        if (pending != null && !step(pending)) {
            answers.add(pending);
        }
        if (answers.isEmpty()) {
            return;
        }
        if (pending != null) {
            goOn(context.host().publisher().takeStallNanos());
        } else if (!isCheckSet) {
            isCheckSet = true;
            context.services().lane().timers().after(AwaitedLinks.CHECK_NANOS, this::check);
        }
    }

    private void check() {
        isCheckSet = false;
        resume();
    }

    private boolean isClientBehind(Pending pending) {
        return context.host().publisher().room(pending.reply, onRoom) <= 0;
    }

    /** Passes over the responses whose client is behind, or whose link to another server is full. */
    private @Nullable Pending takeNextWithRoom() {
        for (int left = answers.size(); left > 0; left--) {
            Pending pending = answers.remove();
            if (!pending.links.isWaiting() && !isClientBehind(pending)) {
                return pending;
            }
            answers.add(pending);
        }
        return null;
    }

    /** Returns whether the response is complete. */
    private boolean step(Pending pending) {
        PausableSender previous = context.host().publisher().sendFor(pending.links);
        try {
            return context.store().query(pending.answer::step);
        } catch (MissingMessageException e) {
            replies.status(DirectGet.statusOf(e), pending.reply, 0, pending.reply.length);
            return true;
        } finally {
            context.host().publisher().sendFor(previous);
        }
    }

    private void reject(byte[] reply) {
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
