package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.consumer.RedriveOffer;
import dev.natsbroker.broker.jetstream.consumer.RedriveOutcome;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Retries;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Takes the offers of a redrive to the leader of the stream that the dead letters came from. Owned by the control lane. */
public final class RedriveCalls {
    private record Offers(StreamKey stream, List<RedriveOffer> offers) {}

    private record Outcomes(List<RedriveOutcome> outcomes) {}

    /** Release 0.3.0 has a call named {@code redrive}. Either release finds the other unavailable, and waits for its upgrade. */
    private static final Call<Offers, Outcomes> OFFER = new Call<>("redrive-offer", Offers.class, Outcomes.class);

    private final ClusterContext cluster;

    RedriveCalls(ClusterContext cluster) {
        this.cluster = cluster;
    }

    void start() {
        cluster.answer(OFFER, this::take);
    }

    private CompletableFuture<Outcomes> take(Offers asked) {
        JetStreamAccount account = cluster.engine().account(asked.stream.account());
        StreamEntry stream = account == null ? null : account.find(asked.stream.name());
        return stream == null
                ? Retries.unavailable()
                : stream.submit(consumers -> consumers.offer(asked.offers))
                        .thenApply(Outcomes::new);
    }

    /** See {@link dev.natsbroker.broker.jetstream.redrive.DeadLetterOrigins#offer}. */
    public CompletableFuture<List<RedriveOutcome>> send(StreamKey stream, List<RedriveOffer> offers) {
        String leader = cluster.catalog().require(stream).assignment().leaderIn(cluster.livePeers());
        return cluster.ask(leader, OFFER, new Offers(stream, offers)).thenApply(Outcomes::outcomes);
    }
}
