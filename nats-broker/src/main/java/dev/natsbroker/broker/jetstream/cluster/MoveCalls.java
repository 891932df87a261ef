package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.group.Completeness;
import dev.natsbroker.broker.jetstream.group.StoreExports;
import dev.natsbroker.broker.jetstream.meta.Assignment;
import dev.natsbroker.broker.jetstream.meta.MoveDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.move.ErasureWatch;
import dev.natsbroker.broker.jetstream.move.GapPage;
import dev.natsbroker.broker.jetstream.move.LastPage;
import dev.natsbroker.broker.jetstream.move.MessagePage;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.ReadAhead;
import dev.natsbroker.broker.jetstream.peer.Retries;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * What the leader of a move's target asks the stream's leader, the replicas and the meta leader, with the answers. Owned by the control lane.
 *
 * @param review starts a stream again if it may run
 */
record MoveCalls(ClusterContext cluster, StreamOwners streamOwners, Groups groups, Consumer<StreamKey> review) {
    /**
     * @param from the sequence that the page begins at
     * @param to the last sequence that a page of messages may cover; 0 for any
     * @param reservedBytes see {@link ReadAhead.Range}
     */
    record PageRequest(MoveDecisions.Stage stage, long from, long to, int reservedBytes) {}

    static final Call<PageRequest, byte[]> MESSAGES = new Call<>("move-messages", PageRequest.class, byte[].class);
    static final Call<PageRequest, GapPage> GAPS = new Call<>("move-gaps", PageRequest.class, GapPage.class);
    static final Call<PageRequest, LastPage> LAST = new Call<>("move-last", PageRequest.class, LastPage.class);
    static final Call<MoveDecisions.Stage, Long> FREEZE =
            new Call<>("move-freeze", MoveDecisions.Stage.class, Long.class);
    static final Call<MoveDecisions.Stage, StoreExports.Survey> SURVEY =
            new Call<>("move-survey", MoveDecisions.Stage.class, StoreExports.Survey.class);

    static final Call<MoveDecisions.Export, Boolean> EXPORT =
            new Call<>("move-export", MoveDecisions.Export.class, Boolean.class);
    static final Call<Assignment, byte[]> DESCRIPTION =
            new Call<>("move-export-description", Assignment.class, byte[].class);
    static final Call<Assignment, Completeness> COMPLETENESS =
            new Call<>("move-completeness", Assignment.class, Completeness.class);

    static final Call<MoveDecisions.Stage, Long> ADVANCE =
            new Call<>("move-advance", MoveDecisions.Stage.class, Long.class);
    static final Call<MoveDecisions.Stage, Long> BEGIN_EXPORT =
            new Call<>("move-export-begin", MoveDecisions.Stage.class, Long.class);
    static final Call<MoveDecisions.Stage, Long> RESTART =
            new Call<>("move-restart", MoveDecisions.Stage.class, Long.class);
    static final Call<MoveDecisions.Export, Long> END_EXPORT =
            new Call<>("move-export-end", MoveDecisions.Export.class, Long.class);
    static final Call<MoveDecisions.Stage, Long> UNFREEZE =
            new Call<>("move-thaw", MoveDecisions.Stage.class, Long.class);

    void start(MoveDecisions decisions) {
        ErasureWatch erasures = new ErasureWatch();
        cluster.answer(MESSAGES, request -> readMessages(request, erasures));
        cluster.answer(GAPS, request -> readGaps(request, erasures));
        cluster.answer(LAST, request -> read(request.stage, LastPage::read));
        cluster.answer(FREEZE, this::freeze);
        cluster.answer(SURVEY, this::survey);
        cluster.answer(EXPORT, this::export);
        cluster.answer(
                DESCRIPTION, target -> groups.require(target.group()).streams().describeExport(target.copy()));
        cluster.answer(
                COMPLETENESS, target -> groups.require(target.group()).streams().completenessOf(target.copy()));
        cluster.answer(ADVANCE, decisions::advance);
        cluster.answer(BEGIN_EXPORT, decisions::beginExport);
        cluster.answer(RESTART, decisions::restart);
        cluster.answer(END_EXPORT, decisions::endExport);
        cluster.answer(UNFREEZE, decisions::unfreeze);
    }

    private CompletableFuture<byte[]> readMessages(PageRequest request, ErasureWatch erasures) {
        long target = targetOf(request.stage);
        return read(request.stage, copy -> {
                    erasures.reads(copy.store(), target, request.from);
                    return MessagePage.read(copy.store(), request.from, request.to == 0 ? Long.MAX_VALUE : request.to);
                })
                .thenCompose(page -> ReadAhead.Range.fits(page, request.reservedBytes)
                        ? CompletableFuture.completedFuture(page)
                        : Retries.unavailable());
    }

    private CompletableFuture<GapPage> readGaps(PageRequest request, ErasureWatch erasures) {
        long target = targetOf(request.stage);
        return read(
                request.stage,
                copy -> GapPage.read(copy.store(), request.from, erasures.mayHaveErased(copy.store(), target)));
    }

    private long targetOf(MoveDecisions.Stage stage) {
        return Objects.requireNonNull(cluster.requireAt(stage).move()).target().copy();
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
        StoreExports exports = groups.require(source.group()).streams().exports();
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

    private CompletableFuture<Boolean> export(MoveDecisions.Export request) {
        StreamRecord stream = cluster.requireAt(request.stage());
        Assignment target = Objects.requireNonNull(stream.move()).target();
        Groups.Joined to = groups.require(target.group());
        if (!to.membership().isOpen()) {
            return Retries.unavailable(); // it may be about to take over its predecessor's directory
        }
        // A stream that moves in place runs again only if the move has failed, and then its exports are never used.
        long revision =
                stream.movesInPlace() ? Long.MAX_VALUE : cluster.catalog().revision();
        StoreExports.Order order = new StoreExports.Order(
                stream.assignment().copy(),
                request.position(),
                revision,
                target.copy(),
                cluster.assignment(target),
                cluster.catalog().formerCopiesOf(target));
        return groups.require(stream.assignment().group())
                .streams()
                .exports()
                .export(order, to.streams())
                .thenApply(done -> true);
    }
}
