package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.group.Completeness;
import dev.natsbroker.broker.jetstream.group.StoreExports;
import dev.natsbroker.broker.jetstream.meta.Assignment;
import dev.natsbroker.broker.jetstream.meta.MoveDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Retries;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Answers what the leader of a move's target asks each of its replicas. Used on the control lane. */
record MoveReplica(ClusterContext cluster, Groups groups) {

    static final Call<MoveDecisions.Export, Boolean> EXPORT =
            new Call<>("move-export", MoveDecisions.Export.class, Boolean.class);
    static final Call<Assignment, byte[]> DESCRIPTION =
            new Call<>("move-export-description", Assignment.class, byte[].class);
    static final Call<Assignment, Completeness> COMPLETENESS =
            new Call<>("move-completeness", Assignment.class, Completeness.class);

    void start() {
        cluster.answer(EXPORT, this::export);
        cluster.answer(DESCRIPTION, target -> groups.require(target).streams().describeExport(target.copy()));
        cluster.answer(COMPLETENESS, target -> groups.require(target).streams().completenessOf(target.copy()));
    }

    private CompletableFuture<Boolean> export(MoveDecisions.Export request) {
        StreamRecord stream = cluster.requireAt(request.stage());
        Assignment target = Objects.requireNonNull(stream.move()).target();
        Groups.Joined to = groups.require(target);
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
        return groups.require(stream.assignment())
                .streams()
                .exports()
                .export(order, to.streams())
                .thenApply(done -> true);
    }
}
