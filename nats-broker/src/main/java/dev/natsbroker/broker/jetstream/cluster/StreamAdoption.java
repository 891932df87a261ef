package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.meta.StreamDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.peer.Call;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Adds streams that the cluster has not placed to the catalog: those from this server's time as a standalone server, and restored ones. Owned
 * by the control lane.
 */
final class StreamAdoption {

    static final Call<StreamDecisions.UnplacedStream, Long> ADOPT =
            new Call<>("adopt", StreamDecisions.UnplacedStream.class, Long.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    private final ClusterContext cluster;
    private final LocalStreamOwner streamOwner;

    StreamAdoption(ClusterContext cluster, LocalStreamOwner streamOwner) {
        this.cluster = cluster;
        this.streamOwner = streamOwner;
    }

    /** @param known what the catalog has under the name of the copy */
    CompletableFuture<?> next(StreamReplica copy, @Nullable StreamRecord known) {
        if (known != null
                && streamOwner.holds(known.assignment())
                && known.created().equals(copy.created())) {
            return copy.change(() -> copy.assign(cluster.assignment(known.assignment())));
        }
        if (known != null) {
            return setAside(copy, "name");
        }
        return cluster.onControl(copy.ask(copy::definition)).thenCompose(definition -> {
            StreamConfig config = definition.config();
            if (cluster.catalog().find(StreamOwner.keyOf(copy)) != null) {
                // An earlier request may have been decided meanwhile: the next step finds out whose entry that is.
                return CompletableFuture.completedFuture(false);
            }
            if (!cluster.catalog()
                    .configsOf(copy.account())
                    .overlapping(config.subjects())
                    .isEmpty()) {
                return setAside(copy, "subjects");
            }
            return cluster.askMetaLeader(
                            ADOPT,
                            new StreamDecisions.UnplacedStream(cluster.self(), copy.account(), copy.created(), config))
                    .thenCompose(revision -> cluster.attempts()
                            .await(TIMEOUT, () -> cluster.catalog().revision() >= revision));
        });
    }

    /** A rescue has left a copy without an entry. One with a single replica is adopted; the others are kept unused. */
    CompletableFuture<?> afterRescue(StreamOwner holder, StreamReplica copy, @Nullable StreamRecord known) {
        if (copy.entry() != null) {
            return copy.change(copy::stop);
        }
        // An entry from before the rescue is another stream, or the source of a move that this copy was the target of.
        if (holder == streamOwner && (known == null || known.assignment().copy() > cluster.numberOf(copy))) {
            return next(copy, known);
        }
        holder.remove(copy);
        cluster.log()
                .warn(
                        "JetStream: copy " + cluster.numberOf(copy) + " of stream " + StreamOwner.keyOf(copy)
                                + " is not served, because the cluster was rescued without it. It may hold messages that are lost otherwise, so its files are kept in the store");
        return CompletableFuture.completedFuture(false);
    }

    private CompletableFuture<Boolean> setAside(StreamReplica copy, String what) {
        streamOwner.remove(copy);
        cluster.log()
                .warn("JetStream: stream " + StreamOwner.keyOf(copy)
                        + " of this server is not served, because another stream of the cluster has its " + what
                        + ". Its files are kept: delete the other stream and restart this server, or remove them");
        return CompletableFuture.completedFuture(false);
    }
}
