package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.events.AssetAction;
import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.meta.Assignment;
import dev.natsbroker.broker.jetstream.meta.Move;
import dev.natsbroker.broker.jetstream.meta.MoveDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.move.MessagePage;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Retries;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import java.util.function.Function;

/**
 * Fetches the streams that move to a stream owner on this server. A pass copies the messages, then the deletions that happened meanwhile, and
 * requests the next stage from the meta leader: the first pass ends with the stream frozen, the second with the stream here. Any leader can
 * resume the work of any other. Owned by the control lane.
 */
final class MoveTarget {

    static final Call<MoveDecisions.Stage, Long> ADVANCE =
            new Call<>("move-advance", MoveDecisions.Stage.class, Long.class);

    private static final int STREAMS_AT_ONCE = 4;
    private static final Duration TIMEOUT = Duration.ofMillis(500);

    private final ClusterContext cluster;
    private final StreamOwners streamOwners;
    private final Set<StreamKey> waiting = new LinkedHashSet<>();
    private final Set<StreamKey> running = new HashSet<>();

    MoveTarget(ClusterContext cluster, StreamOwners streamOwners) {
        this.cluster = cluster;
        this.streamOwners = streamOwners;
    }

    /** Fetches a stream if it moves here. One that is frozen does not wait for its turn. */
    void consider(StreamKey key) {
        StreamRecord stream = cluster.catalog().find(key);
        Move move = stream == null ? null : stream.move();
        StreamOwners.Held target = move == null ? null : streamOwners.find(key, move.target());
        if (stream == null
                || target == null
                || target.streamOwner().isOnHold()
                || stream.movesInPlace()
                || running.contains(key)) {
            return;
        }
        if (running.size() >= STREAMS_AT_ONCE && stream.frozenAt() == 0) {
            waiting.add(key);
            return;
        }
        running.add(key);
        new Pass(Objects.requireNonNull(MoveDecisions.Stage.of(stream)), stream.assignment(), target)
                .run()
                .thenRun(() -> announceArrival(stream))
                .exceptionallyCompose(failure -> cluster.clusterClock().pause(TIMEOUT, cluster.control()))
                .thenRunAsync(() -> ended(key), cluster.control());
    }

    /** A move caused by an update was already announced with the update. */
    private void announceArrival(StreamRecord before) {
        Move move = Objects.requireNonNull(before.move());
        StreamRecord now = cluster.catalog().find(before.key());
        boolean onlyChangesServers = move.origin().equals(before.config())
                && move.target().isReplicated() == before.assignment().isReplicated();
        if (onlyChangesServers && now != null && now.assignment().equals(move.target())) {
            cluster.parts()
                    .advisories()
                    .publish(
                            before.account(),
                            AssetAction.ofStream(before.config().name(), AssetAction.Action.MODIFY));
        }
    }

    private void ended(StreamKey key) {
        running.remove(key);
        while (running.size() < STREAMS_AT_ONCE && !waiting.isEmpty()) {
            StreamKey next = waiting.iterator().next();
            waiting.remove(next);
            consider(next);
        }
        consider(key);
    }

    private final class Pass {

        private final MoveDecisions.Stage stage;
        private final Assignment source;
        private final StreamOwners.Held target;

        Pass(MoveDecisions.Stage stage, Assignment source, StreamOwners.Held target) {
            this.stage = stage;
            this.source = source;
            this.target = target;
        }

        CompletableFuture<Void> run() {
            return write(copy -> copy.store().lastSequence() + 1)
                    .thenCompose(from -> messages(fetch(MoveSource.MESSAGES, from)))
                    .thenCompose(done -> pages(MoveSource.GAPS, 0, (page, copy) -> page.apply(copy.store())))
                    .thenCompose(done -> stage.frozenAt() == 0 ? CompletableFuture.completedFuture(true) : lastPage())
                    .thenCompose(done -> cluster.askMetaLeader(ADVANCE, stage))
                    .thenCompose(revision -> cluster.attempts()
                            .await(TIMEOUT, () -> cluster.catalog().revision() >= revision))
                    .thenAccept(isKnown -> {});
        }

        /** The next page is fetched while the current one is committed. */
        private CompletableFuture<Boolean> messages(CompletableFuture<byte[]> asked) {
            return asked.thenCompose(page -> {
                long next = MessagePage.nextSequence(page);
                CompletableFuture<byte[]> following = next == 0 ? null : fetch(MoveSource.MESSAGES, next);
                CompletableFuture<Boolean> written = write(copy -> MessagePage.apply(page, copy.store()));
                return following == null ? written : written.thenCompose(isLast -> messages(following));
            });
        }

        private CompletableFuture<Boolean> lastPage() {
            return pages(MoveSource.LAST, 0, (page, copy) -> {
                page.apply(copy);
                return 0L;
            });
        }

        /** @param apply returns where the next page begins, 0 after the last one */
        private <P> CompletableFuture<Boolean> pages(
                Call<MoveSource.PageRequest, P> call, long from, BiFunction<P, StreamReplica, Long> apply) {
            return fetch(call, from)
                    .thenCompose(page -> write(copy -> apply.apply(page, copy)))
                    .thenCompose(
                            next -> next == 0 ? CompletableFuture.completedFuture(true) : pages(call, next, apply));
        }

        private <P> CompletableFuture<P> fetch(Call<MoveSource.PageRequest, P> call, long from) {
            return cluster.attempts()
                    .repeat(
                            TIMEOUT,
                            () -> cluster.ask(
                                    source.leaderIn(cluster.livePeers()),
                                    call,
                                    new MoveSource.PageRequest(stage, from)));
        }

        /** An earlier leader's pass may have ended the move meanwhile: then the stream runs here, and must not be touched. */
        private <T> CompletableFuture<T> write(Function<StreamReplica, T> change) {
            long revision = cluster.catalog().revision();
            if (!stage.equals(MoveDecisions.Stage.of(cluster.catalog().find(stage.key())))
                    || !target.streamOwner().accepts(revision)) {
                return Retries.unavailable();
            }
            return cluster.onControl(target.streamOwner()
                    .act(
                            revision,
                            () -> target.copy().ask(() -> {
                                target.copy().requireComplete();
                                return change.apply(target.copy());
                            })));
        }
    }
}
