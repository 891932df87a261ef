package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.meta.MoveDecisions;
import dev.natsbroker.broker.jetstream.move.GapPage;
import dev.natsbroker.broker.jetstream.move.LastPage;
import dev.natsbroker.broker.jetstream.move.MessagePage;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Retries;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Serves the pages of a moving stream that this server leads to the move's target. Owned by the control lane. */
final class MoveSource {

    /** @param from the sequence that the page begins at */
    record PageRequest(MoveDecisions.Stage stage, long from) {}

    static final Call<PageRequest, byte[]> MESSAGES = new Call<>("move-messages", PageRequest.class, byte[].class);
    static final Call<PageRequest, GapPage> GAPS = new Call<>("move-gaps", PageRequest.class, GapPage.class);
    static final Call<PageRequest, LastPage> LAST = new Call<>("move-last", PageRequest.class, LastPage.class);

    private final ClusterContext cluster;
    private final StreamOwners streamOwners;

    MoveSource(ClusterContext cluster, StreamOwners streamOwners) {
        this.cluster = cluster;
        this.streamOwners = streamOwners;
    }

    void start() {
        cluster.answer(MESSAGES, request -> read(request.stage, copy -> MessagePage.read(copy.store(), request.from)));
        cluster.answer(GAPS, request -> read(request.stage, copy -> GapPage.read(copy.store(), request.from)));
        cluster.answer(LAST, request -> read(request.stage, LastPage::read));
    }

    /**
     * The first page of a frozen stream stops it. The response waits until the revision that has frozen it is in the log, so that no later
     * leader starts it again.
     */
    private <T> CompletableFuture<T> read(MoveDecisions.Stage stage, Function<StreamReplica, T> page) {
        if (!stage.equals(MoveDecisions.Stage.of(cluster.catalog().find(stage.key())))) {
            return Retries.unavailable();
        }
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
