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
public final class MoveDecisions {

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

    private final MetaContext meta;
    private final Catalog catalog;

    /** Decisions about the streams of this catalog. */
    public MoveDecisions(MetaContext meta) {
        this.meta = meta;
        this.catalog = meta.catalog();
    }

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
        return meta.group().decide(change -> {
            StreamRecord stream = catalog.require(key);
            StreamPlacer placer = placerOf.apply(stream);
            change.streams()
                    .add(
                            placer.fits(stream.assignment().servers())
                                    ? stream.moving(null)
                                    : meta.moving(stream, placer, change));
        });
    }

    /** Moves a stream that was adopted to where a new one would go, in {@code cluster} if it fits there. */
    public CompletableFuture<Long> placeAdopted(StreamKey key, String cluster) {
        return meta.group().decide(change -> {
            StreamRecord stream = catalog.require(key);
            StreamRecord moving =
                    meta.moving(stream, meta.placerAnywhere(stream, stream.config(), cluster, Set.of()), change);
            boolean isThere =
                    moveOf(moving).target().servers().equals(stream.assignment().servers());
            change.streams().add(isThere ? stream.moving(null) : moving);
        });
    }

    /** Moves all streams off a server. One that finds no other place keeps its replica there until {@link MetaMaintenance} finds one. */
    public CompletableFuture<?> evacuate(String server) {
        List<StreamKey> keys = new ArrayList<>();
        return meta.group()
                .decide(change -> {
                    for (StreamRecord stream : catalog.streams()) {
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
        for (StreamRecord stream : catalog.streams()) {
            if (stream.move() != null && stream.assignment().servers().equals(List.of(server))) {
                restarts.add(meta.group().decide(change -> restart(catalog.require(stream.key()), change)));
            }
        }
        return CompletableFuture.allOf(restarts.toArray(CompletableFuture[]::new))
                .thenCompose(done -> meta.group().decide(change -> {}));
    }

    private static void restart(StreamRecord stream, CatalogChange change) {
        change.streams().add(stream.moving(moveOf(stream).restarted(change.revision())));
    }

    /** Starts a move again, as one that copies everything. */
    public CompletableFuture<Long> restart(Stage stage) {
        return meta.group().decide(change -> restart(requireAt(stage), change));
    }

    /** Freezes a moving stream, so that the servers that keep it can export it to the target. */
    public CompletableFuture<Long> beginExport(Stage stage) {
        return changeMove(stage, Move::exporting);
    }

    /** Lets a stream run again whose target has imported it. */
    public CompletableFuture<Long> endExport(Export export) {
        return changeMove(export.stage, (move, revision) -> move.exported(export.position));
    }

    private CompletableFuture<Long> changeMove(Stage stage, BiFunction<Move, Long, Move> changed) {
        return meta.group().decide(change -> {
            StreamRecord stream = requireAt(stage);
            change.streams().add(stream.moving(changed.apply(moveOf(stream), change.revision())));
        });
    }

    /** Advances a move whose target has fetched everything for this stage: a running stream is frozen, a frozen one continues at the target. */
    public CompletableFuture<Long> advance(Stage stage) {
        return meta.group().decide(change -> {
            StreamRecord stream = requireAt(stage);
            Move move = moveOf(stream);
            change.streams()
                    .add(
                            move.frozenAt() == 0
                                    ? stream.moving(move.freeze(change.revision()))
                                    : stream.arrivedAt(move.target()));
        });
    }

    /** Lets a frozen stream run again where it is; a move in place ends, one that was exporting starts again, and any other continues. */
    public CompletableFuture<Long> unfreeze(Stage stage) {
        return meta.group().decide(change -> {
            StreamRecord stream = requireAt(stage);
            Move move = moveOf(stream);
            if (move.inPlace()) {
                change.streams().add(stream.moving(null));
            } else if (move.isExporting()) {
                restart(stream, change);
            } else {
                change.streams().add(stream.moving(move.freeze(0)));
            }
        });
    }

    /** Cancels a move, restoring the stream's previous replicas and placement. */
    public CompletableFuture<Long> cancel(StreamKey key) {
        return meta.group().decide(change -> {
            StreamRecord stream = catalog.require(key);
            boolean waitsForServers =
                    stream.move() == null && !stream.evacuated().isEmpty();
            StreamConfig origin =
                    waitsForServers ? stream.config() : moveOf(stream).origin();
            StreamConfig config = stream.config().toBuilder()
                    .numReplicas(origin.numReplicas())
                    .placement(origin.placement())
                    .build();
            change.streams().add(stream.moving(null).leaving(List.of()).with(config));
        });
    }

    private StreamRecord requireAt(Stage stage) {
        StreamRecord stream = catalog.require(stage.key);
        if (!stage.equals(Stage.of(stream))) {
            throw JetStreamError.STREAM_RECONFIGURE_NOT_IN_PROGRESS.toException();
        }
        return stream;
    }

    private static Move moveOf(StreamRecord stream) {
        Move move = stream.move();
        if (move == null) {
            throw JetStreamError.STREAM_RECONFIGURE_NOT_IN_PROGRESS.toException();
        }
        return move;
    }
}
