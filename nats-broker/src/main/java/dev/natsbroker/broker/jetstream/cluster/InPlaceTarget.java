package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.meta.Assignment;
import dev.natsbroker.broker.jetstream.meta.Move;
import dev.natsbroker.broker.jetstream.meta.MoveDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Retries;
import java.io.IOException;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The part of the new group's leader in a {@linkplain Move#inPlace move in place}. It logs the import only when a majority has exported, so
 * that any leader which finds the store may complete the move. Used on the control lane.
 */
record InPlaceTarget(ClusterContext cluster, StreamOwners streamOwners) {
    static final Call<MoveDecisions.Stage, Long> UNFREEZE =
            new Call<>("move-thaw", MoveDecisions.Stage.class, Long.class);

    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    /** How long the majority waits for the other servers. A server that is later has to fetch the whole stream. */
    private static final Duration STRAGGLER_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration CATALOG_TIMEOUT = Duration.ofMillis(500);

    /** Starts the next step of a stream's move; null if this server has nothing to do for it. */
    @Nullable
    CompletableFuture<?> next(StreamRecord stream) {
        Assignment target = Objects.requireNonNull(stream.move()).target();
        MoveDecisions.Stage stage = Objects.requireNonNull(MoveDecisions.Stage.of(stream));
        if (!(streamOwners.of(target) instanceof ReplicatedStreamOwner streamOwner)) {
            return null;
        }
        StreamOwners.Held held = streamOwners.find(stream.key(), target);
        return held == null ? bringOver(stream, stage, streamOwner) : arrive(stage, held);
    }

    private CompletableFuture<?> bringOver(
            StreamRecord stream, MoveDecisions.Stage stage, ReplicatedStreamOwner streamOwner) {
        return repeat(
                        stage,
                        () -> cluster.ask(
                                stream.assignment().leaderIn(cluster.livePeers()), InPlaceSource.FREEZE, stage))
                .thenCompose(position ->
                        export(stream.assignment().servers(), new InPlaceSource.ExportRequest(stage, position)))
                .thenCompose(exported -> isAt(stage)
                        ? streamOwner.importStore(cluster.catalog().revision(), stage.copy())
                        : Retries.unavailable())
                .thenAccept(streamOwner::add)
                .exceptionallyCompose(failure -> giveUp(stage, Retries.causeOf(failure)));
    }

    /** Completes when this server and a majority have exported, and the others have exported or timed out. */
    private CompletableFuture<?> export(List<String> servers, InPlaceSource.ExportRequest request) {
        Map<String, CompletableFuture<Boolean>> exports = new LinkedHashMap<>();
        for (String server : servers) {
            if (server.equals(cluster.self()) || cluster.livePeers().isOnline(server)) {
                exports.put(server, repeat(request.stage(), () -> cluster.ask(server, InPlaceSource.EXPORT, request)));
            }
        }
        CompletableFuture<Void> all = CompletableFuture.allOf(exports.values().toArray(CompletableFuture[]::new))
                .exceptionally(failure -> null);
        return Objects.requireNonNull(exports.get(cluster.self()))
                .thenCompose(own -> enough(exports.values(), servers.size() / 2 + 1, all))
                .thenCompose(majority -> CompletableFuture.anyOf(
                        all, cluster.clusterClock().pause(STRAGGLER_TIMEOUT, cluster.control())));
    }

    private CompletableFuture<Void> enough(
            Collection<CompletableFuture<Boolean>> exports, int count, CompletableFuture<Void> all) {
        CompletableFuture<Void> enough = new CompletableFuture<>();
        Runnable check = () -> {
            if (exports.stream()
                            .filter(each -> each.isDone() && !each.isCompletedExceptionally())
                            .count()
                    >= count) {
                enough.complete(null);
            } else if (all.isDone()) {
                enough.completeExceptionally(
                        new IOException("fewer than " + count + " of its servers have exported it"));
            }
        };
        exports.forEach(export -> export.thenRun(check));
        all.thenRun(check);
        return enough;
    }

    /** Retries a request for as long as the move lasts. */
    private <T> CompletableFuture<T> repeat(MoveDecisions.Stage stage, Supplier<CompletableFuture<T>> request) {
        return cluster.attempts()
                .repeat(
                        TIMEOUT,
                        () -> isAt(stage)
                                ? request.get().thenApply(Optional::of)
                                : CompletableFuture.completedFuture(Optional.<T>empty()))
                .thenCompose(
                        answer -> answer.map(CompletableFuture::completedFuture).orElseGet(Retries::unavailable));
    }

    private CompletableFuture<Void> giveUp(MoveDecisions.Stage stage, Throwable cause) {
        if (!isAt(stage)) {
            return CompletableFuture.completedFuture(null);
        }
        cluster.log()
                .warn("JetStream: this server cannot take over stream " + stage.key() + ", which keeps its leader;"
                        + " check that its servers are healthy and have free space: " + cause.getMessage());
        return decide(UNFREEZE, stage);
    }

    /** Called once the import is committed. */
    private CompletableFuture<?> arrive(MoveDecisions.Stage stage, StreamOwners.Held held) {
        return cluster.onControl(held.committed(cluster.catalog().revision()))
                .thenCompose(committed -> decide(MoveTarget.ADVANCE, stage));
    }

    /** A rejection means that the move has ended in another way, which the catalog is about to show. */
    private CompletableFuture<Void> decide(Call<MoveDecisions.Stage, Long> decision, MoveDecisions.Stage stage) {
        return cluster.askMetaLeader(decision, stage)
                .handle((revision, failure) -> cluster.attempts().await(CATALOG_TIMEOUT, () -> !isAt(stage)))
                .thenCompose(ended -> ended)
                .thenCompose(hasEnded -> hasEnded ? CompletableFuture.completedFuture(null) : Retries.unavailable());
    }

    private boolean isAt(MoveDecisions.Stage stage) {
        return stage.equals(MoveDecisions.Stage.of(cluster.catalog().find(stage.key())));
    }
}
