package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.group.StoreExports;
import dev.natsbroker.broker.jetstream.meta.Assignment;
import dev.natsbroker.broker.jetstream.meta.Move;
import dev.natsbroker.broker.jetstream.meta.MoveDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Retries;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The old group's part of a {@linkplain Move#inPlace move in place}: its leader stops the stream, and each replica exports it. Owned by the
 * control lane.
 */
final class InPlaceSource {
    /** @param position the response to {@link #FREEZE} */
    record ExportRequest(MoveDecisions.Stage stage, long position) {}

    static final Call<MoveDecisions.Stage, Long> FREEZE =
            new Call<>("move-freeze", MoveDecisions.Stage.class, Long.class);
    static final Call<ExportRequest, Boolean> EXPORT = new Call<>("move-export", ExportRequest.class, Boolean.class);

    private final ClusterContext cluster;
    private final StreamOwners streamOwners;
    private final Groups groups;
    private final Consumer<StreamKey> review;

    /** @param review starts a stream again if it may run */
    InPlaceSource(ClusterContext cluster, StreamOwners streamOwners, Groups groups, Consumer<StreamKey> review) {
        this.cluster = cluster;
        this.streamOwners = streamOwners;
        this.groups = groups;
        this.review = review;
    }

    void start() {
        cluster.answer(FREEZE, this::freeze);
        cluster.answer(EXPORT, this::export);
    }

    /** The move may be canceled before the stream has stopped. */
    private CompletableFuture<Long> freeze(MoveDecisions.Stage stage) {
        StreamRecord stream = requireAt(stage);
        return streamOwners.of(stream.assignment()) instanceof ReplicatedStreamOwner streamOwner
                ? streamOwner
                        .freeze(
                                cluster.catalog().revision(),
                                stream.assignment().copy())
                        .whenComplete((position, failure) -> review.accept(stage.key()))
                : Retries.unavailable();
    }

    /** An export of a stream that runs again is never used: its move has ended, and the next one has another number. */
    private CompletableFuture<Boolean> export(ExportRequest request) {
        StreamRecord stream = requireAt(request.stage);
        Assignment target = Objects.requireNonNull(stream.move()).target();
        Groups.Joined from = groups.joined().get(stream.assignment().group());
        Groups.Joined to = groups.joined().get(target.group());
        // A replica that is not open may be about to take over its predecessor's directory.
        if (from == null || to == null || !to.membership().isOpen()) {
            return Retries.unavailable();
        }
        StoreExports.Order order = new StoreExports.Order(
                stream.assignment().copy(),
                request.position,
                target.copy(),
                cluster.assignment(target),
                cluster.catalog().formerCopiesOf(target));
        return from.streams().exports().export(order, to.streams()).thenApply(done -> true);
    }

    private StreamRecord requireAt(MoveDecisions.Stage stage) {
        StreamRecord stream = cluster.catalog().find(stage.key());
        if (stream == null || !stage.equals(MoveDecisions.Stage.of(stream))) {
            throw JetStreamError.CLUSTER_NOT_AVAILABLE.toException();
        }
        return stream;
    }
}
