package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.peer.Call;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/** What the leaders of a stream send each other in {@link Handovers}, and how long they wait. Used on the control lane. */
record HandoverCalls(ClusterContext cluster, Elections elections) {
    /**
     * The start of a stream on a leader.
     *
     * @param created distinguishes the stream from a deleted one of the same name
     * @param copy see {@link StreamDefinition#assignment}
     * @param term the term of the group, or {@link #NO_TERM}
     * @param isFirst whether the stream has not run in that term before
     * @param lastSequence where earlier leaders have left the stream
     * @param number identifies the start on its server
     */
    record Start(
            StreamKey stream,
            Instant created,
            String copy,
            long term,
            boolean isFirst,
            long lastSequence,
            String server,
            long number) {

        /** False if it is known not to be a later start of the same stream. */
        boolean mayFollow(Start other) {
            if (!created.equals(other.created)) {
                return false;
            }
            if (server.equals(other.server)) {
                return number > other.number;
            }
            return !copy.equals(other.copy) || term == NO_TERM || term >= other.term;
        }

        boolean directlyFollows(Start earlier) {
            return isFirst && earlier.term != NO_TERM && term == earlier.term + 1 && copy.equals(earlier.copy);
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // these records are never compared
    record Inheritance(long number, byte[] publishes) {}

    /** @param predecessor names its start; an empty inheritance announces it */
    @SuppressWarnings("ArrayRecordComponent") // these records are never compared
    record LateInheritance(long number, String predecessor, boolean isLast, byte[] publishes) {}

    record MarkRequest(long number, String group) {}

    static final Call<Start, Boolean> SUCCEED = new Call<>("succeed", Start.class, Boolean.class);
    static final Call<MarkRequest, Boolean> ASK_FOR_MARKS =
            new Call<>("ask-for-marks", MarkRequest.class, Boolean.class);
    static final Call<Inheritance, Boolean> INHERIT = new Call<>("inherit", Inheritance.class, Boolean.class);

    static final Call<Inheritance, Boolean> INHERIT_PAGE = new Call<>("inherit-page", Inheritance.class, Boolean.class);
    static final Call<LateInheritance, Boolean> INHERIT_LATE =
            new Call<>("inherit-late", LateInheritance.class, Boolean.class);

    static final Call<StreamKey, Boolean> HAS_SUCCEEDED = new Call<>("has-succeeded", StreamKey.class, Boolean.class);

    static final long NO_TERM = -1;

    /** How long publishes without a reply subject wait for a server that is connected, but slow. */
    static final Duration SLOW_TIMEOUT = Duration.ofMinutes(1);

    /** How long a successor holds such publishes back, so that they stay in order. */
    static final Duration ORDER_TIMEOUT = Duration.ofSeconds(8);

    /** How long a request waits for the successor. */
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Most calls are answered before this. */
    private static final Duration FIRST_CHECK = Duration.ofMillis(500);

    /** Calls a server, and waits for as long as that is connected. */
    <Q> CompletableFuture<Boolean> ask(String server, Call<Q, Boolean> call, Q question) {
        CompletableFuture<Boolean> answer =
                cluster.replicas().calls().askUntilCancelled(server, call, question, cluster.control());
        cluster.after(
                FIRST_CHECK,
                () -> cluster.attempts()
                        .awaitEnd(SLOW_TIMEOUT, answer, () -> elections.isGone(server))
                        .thenRun(() -> answer.cancel(false)));
        return answer;
    }
}
