package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Begins, advances and cancels moves of streams. Used by the meta leader, on the control lane; see {@link MetaGroup#decide}. */
public record MoveDecisions(MetaContext meta) {
    /**
     * The stage of a move as a requester has seen it. A request about it is rejected if the move is not in that state any more.
     *
     * @param key the stream
     * @param copy the number of the copy that it goes to
     * @param frozenAt see {@link Move#frozenAt}
     */
    public record Stage(StreamKey key, long copy, long frozenAt) {

        /** The current stage of a stream's move; null if there is none. */
        public static @Nullable Stage of(@Nullable StreamRecord stream) {
            Move move = stream == null ? null : stream.move();
            return stream == null || move == null
                    ? null
                    : new Stage(stream.key(), move.target().copy(), move.frozenAt());
        }
    }

    /**
     * The exports of a frozen stream.
     *
     * @param stage the stage that they belong to
     * @param position the stream has not changed after this position of its group's log
     */
    public record Export(Stage stage, long position) {}

    /**
     * Moves a stream to servers of its cluster that fit its configuration, unless its current servers do.
     *
     * @param avoid servers that it has to leave
     */
    public CompletableFuture<Long> withinCluster(StreamKey key, Set<String> avoid) {
        return begin(key, stream -> meta.placerInCluster(stream, stream.config(), withThoseLeft(avoid, stream)));
    }

    /**
     * Moves a stream off a server, to another cluster if its own has no suitable server.
     *
     * @param tags what the new servers must have besides the stream's own placement
     */
    public CompletableFuture<Long> offServer(StreamKey key, String server, List<String> tags) {
        return begin(key, stream -> meta.placerWithTags(stream, tags, withThoseLeft(Set.of(server), stream)));
    }

    private CompletableFuture<Long> begin(StreamKey key, Function<StreamRecord, StreamPlacer> placerOf) {
        return meta.change(key, (stream, change) -> meta.fitted(stream, placerOf.apply(stream), change));
    }

    /** Moves a stream that was adopted to where a new one would go, in {@code cluster} if it fits there. */
    public CompletableFuture<Long> placeAdopted(StreamKey key, String cluster) {
        return meta.change(key, (stream, change) -> {
            StreamRecord moving =
                    meta.moving(stream, meta.placerAnywhere(stream, stream.config(), cluster, Set.of()), change);
            boolean isThere =
                    moving.destination().servers().equals(stream.assignment().servers());
            return isThere ? stream.moving(null) : moving;
        });
    }

    /** Moves all streams off a server. One that finds no other place keeps its replica there until {@link MetaMaintenance} finds one. */
    public CompletableFuture<?> evacuate(String server) {
        List<StreamKey> keys = new ArrayList<>();
        return meta.group()
                .decide(change -> {
                    for (StreamRecord stream : meta.catalog().streams()) {
                        if (stream.assignments().stream()
                                .anyMatch(assignment -> assignment.servers().contains(server))) {
                            List<String> servers = new ArrayList<>(stream.evacuated());
                            servers.add(server);
                            change.streams().add(stream.leaving(servers));
                            keys.add(stream.key());
                        }
                    }
                })
                .thenCompose(revision -> CompletableFuture.allOf(keys.stream()
                        .map(key -> withinCluster(key, Set.of(server)).exceptionally(failure -> revision))
                        .toArray(CompletableFuture[]::new)));
    }

    /** A second server that is evacuated must not bring back the first one. */
    private static Set<String> withThoseLeft(Set<String> avoid, StreamRecord stream) {
        Set<String> all = new HashSet<>(avoid);
        Move move = stream.move();
        if (move != null && !avoid.isEmpty()) {
            stream.assignment().servers().stream()
                    .filter(server -> !move.target().servers().contains(server))
                    .forEach(all::add);
        }
        return all;
    }

    /**
     * Handles the start of a server. Its streams with one replica may have come back with less than their targets have copied, as memory
     * streams do, and would reuse those sequences for other messages: their moves restart.
     *
     * @return a revision that the server's earlier runs have not seen
     */
    public CompletableFuture<Long> serverStarted(String server) {
        List<CompletableFuture<?>> restarts = new ArrayList<>();
        for (StreamRecord stream : meta.catalog().streams()) {
            if (stream.move() != null && stream.assignment().servers().equals(List.of(server))) {
                restarts.add(meta.change(
                        stream.key(), (now, change) -> now.moving(moveOf(now).restarted(change.revision()))));
            }
        }
        return CompletableFuture.allOf(restarts.toArray(CompletableFuture[]::new))
                .thenCompose(done -> meta.group().decide(change -> {}));
    }

    /** Starts a move again, as one that copies everything. */
    public CompletableFuture<Long> restart(Stage stage) {
        return changeMove(stage, Move::restarted);
    }

    /** Freezes a moving stream, so that the servers that keep it can export it to the target. */
    public CompletableFuture<Long> beginExport(Stage stage) {
        return changeMove(stage, Move::exporting);
    }

    /** Lets a stream run again whose target has imported it. */
    public CompletableFuture<Long> endExport(Export export) {
        return changeMove(export.stage, (move, revision) -> move.exported(export.position));
    }

    /** @param changed gets the move and the new revision; null ends the move */
    private CompletableFuture<Long> changeMove(Stage stage, BiFunction<Move, Long, @Nullable Move> changed) {
        return meta.change(
                stage.key, (stream, change) -> stream.moving(changed.apply(moveAt(stage, stream), change.revision())));
    }

    /** Advances a move whose target has fetched everything for this stage: a running stream is frozen, a frozen one continues at the target. */
    public CompletableFuture<Long> advance(Stage stage) {
        return meta.change(stage.key, (stream, change) -> {
            Move move = moveAt(stage, stream);
            return move.frozenAt() == 0
                    ? stream.moving(move.freeze(change.revision()))
                    : stream.arrivedAt(move.target());
        });
    }

    /** Lets a frozen stream run again where it is; a move in place ends, one that was exporting starts again, and any other continues. */
    public CompletableFuture<Long> unfreeze(Stage stage) {
        return changeMove(
                stage,
                (move, revision) ->
                        move.inPlace() ? null : move.isExporting() ? move.restarted(revision) : move.freeze(0));
    }

    /** Cancels a move, restoring the stream's previous replicas and placement. */
    public CompletableFuture<Long> cancel(StreamKey key) {
        return meta.change(key, (stream, change) -> {
            boolean waitsForServers =
                    stream.move() == null && !stream.evacuated().isEmpty();
            StreamConfig origin =
                    waitsForServers ? stream.config() : moveOf(stream).origin();
            StreamConfig config = stream.config().toBuilder()
                    .numReplicas(origin.numReplicas())
                    .placement(origin.placement())
                    .build();
            return stream.moving(null).leaving(List.of()).with(config);
        });
    }

    private static Move moveAt(Stage stage, StreamRecord stream) {
        if (!stage.equals(Stage.of(stream))) {
            throw JetStreamError.STREAM_RECONFIGURE_NOT_IN_PROGRESS.toException();
        }
        return moveOf(stream);
    }

    private static Move moveOf(StreamRecord stream) {
        Move move = stream.move();
        if (move == null) {
            throw JetStreamError.STREAM_RECONFIGURE_NOT_IN_PROGRESS.toException();
        }
        return move;
    }
}
