package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.replication.ReplicatedLog;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The leader's response to a follower that wants to serve direct gets. A position alone is not enough: a stream that has moved stores messages
 * in another log, and the follower's catalog may not know that yet.
 *
 * @param position a follower that has applied the log up to here has all that was acknowledged before its request
 * @param verdicts one for each target of the request
 */
record ReadIndex(long position, List<Verdict> verdicts) {

    static final Call<Question, ReadIndex> CALL = new Call<>("read-index", Question.class, ReadIndex.class);

    /**
     * The target of direct gets.
     *
     * @param copy the number of the store that answers
     * @param name the stream that they name, which for a mirror may be its origin
     */
    record Target(long copy, String name) {}

    /** @param position how far the follower named {@code server} has applied the log */
    record Question(String server, long position, List<Target> targets) {}

    /** Whether the leader itself would answer for a target. */
    enum Verdict {
        YES,
        NO,
        /** The stream does not run at the moment: the term begins or ends, or the stream moves. */
        LATER
    }

    /** The leader's response; called on its lane. */
    static CompletableFuture<ReadIndex> of(GroupStores stores, ReplicatedLog log, Question question) {
        List<Verdict> verdicts = new ArrayList<>();
        long awaited = 0;
        for (Target target : question.targets) {
            StreamReplica copy = stores.copy(target.copy);
            Stream stream = copy == null ? null : copy.stream();
            if (stream == null) {
                verdicts.add(copy == null ? Verdict.NO : Verdict.LATER);
            } else {
                verdicts.add(stream.answersDirectGetsOf(target.name) ? Verdict.YES : Verdict.NO);
                awaited = Math.max(awaited, positionToAwait(stream));
            }
        }
        return stores.committed(awaited).thenApply(committed -> {
            long position = stores.log().durablePosition();
            if (question.position < position) {
                log.notifyCommitted(question.server);
            }
            return new ReadIndex(position, verdicts);
        });
    }

    /**
     * Nothing waits for the commit of an expiry, so a follower would otherwise show the message for a while. New messages get it committed
     * immediately; waiting for those would make each get as slow as a publish.
     */
    private static long positionToAwait(Stream stream) {
        return stream.committed() < stream.store().lastSequence()
                ? 0
                : stream.store().position();
    }
}
