package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.meta.Move;
import dev.natsbroker.broker.jetstream.meta.MoveDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.operation.OperationState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The stage in which a frozen stream reaches the target of its move through the exports of the servers that keep it. That is all of a
 * {@linkplain Move#inPlace move in place}, which logs the import only when a majority has exported, so that any leader which finds the store may
 * complete it. Any other move continues with a {@link CopyStage}. The deadline is kept by the meta leader, which ends a freeze that takes too
 * long. Owned by the control lane.
 */
final class ExportStage extends MoveStage<ExportStage.Step> {

    /** The states, and in {@link #successors} all transitions. */
    enum Step implements OperationState<Step> {
        /** The old leader stops the stream. */
        STOPPING,
        /** The servers that keep the stream export it. */
        EXPORTING,
        /** This server opens the new store, and logs that. */
        IMPORTING,
        /** The import is in the log, perhaps from an earlier leader. */
        COMMITTING,
        /** The meta leader lets the stream run: here after a move in place, and otherwise where it was. */
        ADVANCING,
        /** The meta leader lets the stream run where it was, without the exports. */
        ABANDONING,
        ENDED;

        @Override
        public Set<Step> successors() {
            return switch (this) {
                case STOPPING -> Set.of(EXPORTING, COMMITTING, ABANDONING, ENDED);
                case EXPORTING -> Set.of(IMPORTING, ABANDONING, ENDED);
                case IMPORTING -> Set.of(COMMITTING, ABANDONING, ENDED);
                case COMMITTING -> Set.of(ADVANCING, COMMITTING, ENDED);
                case ADVANCING, ABANDONING -> Set.of(this, ENDED);
                case ENDED -> Set.of();
            };
        }
    }

    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(4);

    /** How long enough exports wait for the others. A server that is later has to fetch what it lacks. */
    private static final Duration STRAGGLER_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration RETRY = Duration.ofMillis(250);

    private final ReplicatedStreamOwner owner;
    private final Consumer<StreamKey> review;
    private final Set<String> exporting = new TreeSet<>();
    private final List<String> exported = new ArrayList<>();
    private long position;

    /** @param review deletes a store that was imported for a stage that has ended */
    ExportStage(ClusterContext cluster, Place place, Consumer<StreamKey> review, Runnable onEnd) {
        super(cluster, place, Step.STOPPING, Step.ENDED, onEnd);
        this.owner = (ReplicatedStreamOwner) place.owner();
        this.review = review;
    }

    @Override
    CompletableFuture<Step> proceed(Step step) {
        return switch (step) {
            case STOPPING -> move.inPlace() && target() != null ? next(Step.COMMITTING) : stop();
            case EXPORTING -> export();
            case IMPORTING -> importStore();
            case COMMITTING ->
                then(
                        Objects.requireNonNull(target())
                                .committed(cluster.catalog().revision()),
                        Step.ADVANCING);
            case ADVANCING ->
                await(
                        move.inPlace()
                                ? cluster.askMetaLeader(MoveCalls.ADVANCE, stage)
                                : cluster.askMetaLeader(
                                        MoveCalls.END_EXPORT, new MoveDecisions.Export(stage, position)));
            case ABANDONING -> await(cluster.askMetaLeader(MoveCalls.UNFREEZE, stage));
            case ENDED -> throw new IllegalStateException(step + " is final");
        };
    }

    @Override
    CompletableFuture<Step> retryOrGiveUp(Step step, Throwable cause) {
        if (step.successors().contains(step)) {
            return after(RETRY, step);
        }
        String outcome = move.inPlace()
                ? "this server cannot take over stream " + key + ", which keeps its leader"
                : "the servers that keep stream " + key + " cannot export it for its move, and copy it instead";
        cluster.log()
                .warn("JetStream: " + outcome + "; check that its servers are healthy and have free space: "
                        + cause.getMessage());
        return next(Step.ABANDONING);
    }

    @Override
    protected String awaited(Step step) {
        return switch (step) {
            case STOPPING -> "the leader of the stream";
            case EXPORTING -> "the exports of " + exporting;
            case IMPORTING -> "this server's disk";
            case COMMITTING -> "a quorum of " + move.target().servers();
            case ADVANCING, ABANDONING, ENDED -> "the meta leader";
        };
    }

    private CompletableFuture<Step> stop() {
        return insist(REQUEST_TIMEOUT, () -> askSource(MoveCalls.FREEZE, stage)).thenApply(stoppedAt -> {
            position = stoppedAt;
            return target() == null ? Step.EXPORTING : Step.COMMITTING;
        });
    }

    private CompletableFuture<Step> export() {
        CompletableFuture<Step> result = new CompletableFuture<>();
        MoveDecisions.Export request = new MoveDecisions.Export(stage, position);
        List<String> servers = stayingServers();
        exporting.addAll(servers);
        for (String server : servers) {
            insist(REQUEST_TIMEOUT, () -> cluster.askToWrite(server, MoveCalls.EXPORT, request))
                    .whenComplete((done, failure) -> {
                        exporting.remove(server);
                        if (failure == null) {
                            exported.add(server);
                        } else if (server.equals(cluster.self())) {
                            result.completeExceptionally(failure);
                        }
                        countExports(result);
                    });
        }
        countExports(result);
        return result;
    }

    /** One export is enough for a move that continues: its old replicas stay until the new ones are complete. */
    private void countExports(CompletableFuture<Step> result) {
        int required = move.inPlace() ? move.target().servers().size() / 2 + 1 : 1;
        boolean areEnough = exported.size() >= required && !exporting.contains(cluster.self());
        if (areEnough && exporting.isEmpty()) {
            result.complete(Step.IMPORTING);
        } else if (areEnough) {
            after(cluster.clusterClock().scaled(cluster.forWrites(STRAGGLER_TIMEOUT)), Step.IMPORTING)
                    .thenAccept(result::complete);
        } else if (exporting.isEmpty()) {
            result.completeExceptionally(
                    new IOException("fewer than " + required + " of its servers have exported it"));
        }
    }

    private CompletableFuture<Step> importStore() {
        if (exported.contains(cluster.self())) {
            return importStore(null);
        }
        return cluster.ask(exported.get(0), MoveCalls.DESCRIPTION, move.target())
                .thenCompose(description -> isCurrent() ? importStore(description) : Retries.unavailable());
    }

    private CompletableFuture<Step> importStore(byte @Nullable [] description) {
        return owner.importStore(cluster.catalog().revision(), stage.copy(), description)
                .thenApply(copy -> {
                    owner.add(copy);
                    review.accept(key);
                    return Step.COMMITTING;
                });
    }
}
