package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.group.StoreExports;
import dev.natsbroker.broker.jetstream.meta.Assignment;
import dev.natsbroker.broker.jetstream.meta.MoveDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.move.GapPage;
import dev.natsbroker.broker.jetstream.move.LastPage;
import dev.natsbroker.broker.jetstream.move.MessagePage;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Retries;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/** Answers what the target of a move asks the leader of the stream. Owned by the control lane. */
final class MoveSource {

    /** @param from the sequence that the page begins at */
    record PageRequest(MoveDecisions.Stage stage, long from) {}

    static final Call<PageRequest, byte[]> MESSAGES = new Call<>("move-messages", PageRequest.class, byte[].class);
    static final Call<PageRequest, GapPage> GAPS = new Call<>("move-gaps", PageRequest.class, GapPage.class);
    static final Call<PageRequest, LastPage> LAST = new Call<>("move-last", PageRequest.class, LastPage.class);
    static final Call<MoveDecisions.Stage, Long> FREEZE =
            new Call<>("move-freeze", MoveDecisions.Stage.class, Long.class);
    static final Call<MoveDecisions.Stage, StoreExports.Survey> SURVEY =
            new Call<>("move-survey", MoveDecisions.Stage.class, StoreExports.Survey.class);

    private final ClusterContext cluster;
    private final StreamOwners streamOwners;
    private final Groups groups;
    private final Consumer<StreamKey> review;

    /** @param review starts a stream again if it may run */
    MoveSource(ClusterContext cluster, StreamOwners streamOwners, Groups groups, Consumer<StreamKey> review) {
        this.cluster = cluster;
        this.streamOwners = streamOwners;
        this.groups = groups;
        this.review = review;
    }

    void start() {
        cluster.answer(MESSAGES, request -> read(request.stage, copy -> MessagePage.read(copy.store(), request.from)));
        cluster.answer(GAPS, request -> read(request.stage, copy -> GapPage.read(copy.store(), request.from)));
        cluster.answer(LAST, request -> read(request.stage, LastPage::read));
        cluster.answer(FREEZE, this::freeze);
        cluster.answer(SURVEY, this::survey);
    }

    /** The move may be canceled before the stream has stopped. */
    private CompletableFuture<Long> freeze(MoveDecisions.Stage stage) {
        Assignment source = cluster.requireAt(stage).assignment();
        return streamOwners.of(source) instanceof ReplicatedStreamOwner streamOwner
                ? streamOwner
                        .freeze(cluster.catalog().revision(), source.copy())
                        .whenComplete((position, failure) -> review.accept(stage.key()))
                : Retries.unavailable();
    }

    private CompletableFuture<StoreExports.Survey> survey(MoveDecisions.Stage stage) {
        Assignment source = cluster.requireAt(stage).assignment();
        StoreExports exports = groups.require(source).streams().exports();
        return read(stage, copy -> exports.survey(source.copy()));
    }

    /**
     * The first page of a frozen stream stops it. The response waits until the revision that has frozen it is in the log, so that no later
     * leader starts it again.
     */
    private <T> CompletableFuture<T> read(MoveDecisions.Stage stage, Function<StreamReplica, T> page) {
        cluster.requireAt(stage);
        StreamOwners.Held held = streamOwners.require(stage.key());
        return held.streamOwner()
                .act(
                        cluster.catalog().revision(),
                        () -> held.copy().ask(() -> {
                            held.copy().requireComplete();
                            if (stage.frozenAt() != 0) {
                                held.copy().stop();
                            }
                            return page.apply(held.copy());
                        }));
    }
}
