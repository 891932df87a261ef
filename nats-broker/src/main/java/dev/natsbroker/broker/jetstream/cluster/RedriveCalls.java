package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.consumer.DeadLetter;
import dev.natsbroker.broker.jetstream.consumer.Redrive;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Retries;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Takes dead letters to the leader of the stream that they came from. Owned by the control lane. */
public final class RedriveCalls {
    private record Letters(StreamKey stream, List<DeadLetter> letters) {}

    private record Outcomes(List<Redrive.Outcome> outcomes) {}

    private static final Call<Letters, Outcomes> REDRIVE = new Call<>("redrive", Letters.class, Outcomes.class);

    private final ClusterContext cluster;

    RedriveCalls(ClusterContext cluster) {
        this.cluster = cluster;
    }

    void start() {
        cluster.answer(REDRIVE, this::take);
    }

    private CompletableFuture<Outcomes> take(Letters asked) {
        JetStreamAccount account = cluster.engine().account(asked.stream.account());
        StreamEntry stream = account == null ? null : account.find(asked.stream.name());
        return stream == null
                ? Retries.unavailable()
                : stream.ask(consumers -> consumers.redrive(asked.letters))
                        .thenCompose(durable -> durable)
                        .thenApply(Outcomes::new);
    }

    /** See {@link dev.natsbroker.broker.jetstream.engine.StreamConsumers#redrive}. */
    public CompletableFuture<List<Redrive.Outcome>> send(StreamKey stream, List<DeadLetter> letters) {
        String leader = cluster.catalog().require(stream).assignment().leaderIn(cluster.livePeers());
        return cluster.ask(leader, REDRIVE, new Letters(stream, letters)).thenApply(Outcomes::outcomes);
    }
}
