package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.events.AssetAction;
import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.group.Completeness;
import dev.natsbroker.broker.jetstream.group.StoreExports;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.move.MessagePage;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.PageWindow;
import dev.natsbroker.broker.jetstream.peer.ReadAhead;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.operation.OperationState;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A stage in which the target of a move copies what it lacks from the stream's leader. The first one ends with the stream frozen, the second
 * with the stream here. Where an {@link ExportStage} saves copying, the first one requests that instead, and the next one waits until the new
 * servers have fetched the exported messages. It has no deadline: a move waits for its servers until it is canceled, and the meta leader ends a
 * freeze that takes too long. Owned by the control lane.
 */
final class CopyStage extends MoveStage<CopyStage.Step> {
    /** The states, and in {@link #successors} all transitions. */
    enum Step implements OperationState<Step> {
        /** Other streams move first. */
        QUEUED,
        /** The stream's leader says whether exports would save copying. */
        SURVEYING,
        /** The meta leader freezes the stream for exports. */
        REQUESTING_EXPORT,
        /** The servers without an export fetch the stream from the others. */
        REPAIRING,
        /** The stream's leader confirms that it has erased nothing in the files that it shares with the target. */
        VERIFYING,
        COPYING_MESSAGES,
        COPYING_DELETIONS,
        COPYING_CONSUMERS,
        /** The meta leader freezes the stream, or lets a frozen one run here. */
        ADVANCING,
        /** The meta leader starts the move again, without the exports. */
        RESTARTING,
        /** A step has failed, and other streams get the turn. */
        RETRYING,
        ENDED;

        @Override
        public Set<Step> successors() {
            return switch (this) {
                case QUEUED -> Set.of(SURVEYING, REPAIRING, VERIFYING, COPYING_MESSAGES, ENDED);
                case SURVEYING -> Set.of(REQUESTING_EXPORT, COPYING_MESSAGES, RETRYING, ENDED);
                case REPAIRING -> Set.of(REPAIRING, COPYING_MESSAGES, RESTARTING, RETRYING, ENDED);
                case VERIFYING -> Set.of(COPYING_MESSAGES, RESTARTING, RETRYING, ENDED);
                case COPYING_MESSAGES -> Set.of(COPYING_MESSAGES, COPYING_DELETIONS, RETRYING, ENDED);
                case COPYING_DELETIONS -> Set.of(COPYING_DELETIONS, COPYING_CONSUMERS, ADVANCING, RETRYING, ENDED);
                case COPYING_CONSUMERS -> Set.of(ADVANCING, RETRYING, ENDED);
                case REQUESTING_EXPORT, ADVANCING, RESTARTING -> Set.of(RETRYING, ENDED);
                case RETRYING -> Set.of(QUEUED, ENDED);
                case ENDED -> Set.of();
            };
        }
    }

    private static final Duration RETRY = Duration.ofMillis(500);
    private static final Duration REPAIR_POLL = Duration.ofMillis(100);

    /** The pages that have arrived are committed together, because a commit may also take a long round trip. */
    private static final int COMMIT_BYTES_MAX = 4 << 20;

    private final Turns turns;
    private final PageWindow window;
    private @Nullable ReadAhead pages;
    private final List<String> newServers;

    /** The page of messages that is fetched while the one before it is committed. */
    private @Nullable CompletableFuture<byte[]> nextPage;

    /** The servers that were not complete when they were last asked. */
    private List<String> incomplete;

    private long missingMessages = Long.MAX_VALUE;
    private long nextGap;
    private Step failed = Step.QUEUED;

    CopyStage(ClusterContext cluster, Place place, Turns turns, Runnable onEnd) {
        super(cluster, place, Step.QUEUED, Step.ENDED, onEnd);
        this.turns = turns;
        this.window = new PageWindow(cluster.clusterClock(), MessagePage.BYTES);
        this.incomplete = move.target().servers();
        this.newServers = incomplete.stream()
                .filter(server -> !stream.assignment().servers().contains(server))
                .toList();
    }

    @Override
    CompletableFuture<Step> proceed(Step step) {
        return switch (step) {
            case QUEUED -> turns.take(key, isFrozen() || hasExports()).thenApply(turn -> firstStep());
            case SURVEYING ->
                survey().thenApply(
                                source -> source.hasSealedSegments() ? Step.REQUESTING_EXPORT : Step.COPYING_MESSAGES);
            case REQUESTING_EXPORT -> await(cluster.askMetaLeader(MoveCalls.BEGIN_EXPORT, stage));
            case REPAIRING -> askReplicas().thenCompose(this::judgeRepair);
            case VERIFYING ->
                survey().thenApply(source -> source.erasedAt() > move.exportedAt()
                        ? restart("messages were erased meanwhile")
                        : Step.COPYING_MESSAGES);
            case COPYING_MESSAGES -> copyMessages();
            case COPYING_DELETIONS -> copyDeletions();
            case COPYING_CONSUMERS -> copyConsumers();
            case ADVANCING ->
                await(cluster.askMetaLeader(MoveCalls.ADVANCE, stage)).thenApply(this::announceArrival);
            case RESTARTING -> await(cluster.askMetaLeader(MoveCalls.RESTART, stage));
            case RETRYING -> after(RETRY, Step.QUEUED);
            case ENDED -> throw new IllegalStateException(step + " is final");
        };
    }

    @Override
    CompletableFuture<Step> retryOrGiveUp(Step step, Throwable cause) {
        failed = step;
        dropPages();
        nextGap = 0;
        turns.release(key);
        return next(Step.RETRYING);
    }

    @Override
    protected String awaited(Step step) {
        return switch (step) {
            case QUEUED -> "the moves of other streams";
            case REPAIRING -> "complete replicas on " + incomplete;
            case SURVEYING, VERIFYING -> "the leader of the stream";
            case COPYING_MESSAGES, COPYING_DELETIONS, COPYING_CONSUMERS ->
                "the leader of the stream, and a quorum of " + move.target().servers();
            case REQUESTING_EXPORT, ADVANCING, RESTARTING, ENDED -> "the meta leader";
            case RETRYING -> awaited(failed);
        };
    }

    @Override
    protected boolean isWatched() {
        return state() != Step.QUEUED;
    }

    private boolean isFrozen() {
        return stage.frozenAt() != 0;
    }

    private boolean hasExports() {
        return move.exportedAt() != 0;
    }

    private Step firstStep() {
        if (hasExports()) {
            return isFrozen() ? Step.VERIFYING : Step.REPAIRING;
        }
        return !isFrozen() && mayExport() ? Step.SURVEYING : Step.COPYING_MESSAGES;
    }

    /** A move with exports would wait for a new server that is offline; one without them needs only a quorum. */
    private boolean mayExport() {
        return !move.copiesAll()
                && stream.assignment().isReplicated()
                && move.target().isReplicated()
                && !stayingServers().isEmpty()
                && areNewServersOnline();
    }

    private CompletableFuture<StoreExports.Survey> survey() {
        return insist(RETRY, () -> askSource(MoveCalls.SURVEY, stage));
    }

    private boolean areNewServersOnline() {
        return newServers.stream().allMatch(cluster.livePeers()::isOnline);
    }

    /** The answers of the target's servers that are online; never fails. */
    private CompletableFuture<Map<String, Completeness>> askReplicas() {
        Map<String, Completeness> answers = new HashMap<>();
        return Retries.gather(
                answers,
                move.target().servers().stream()
                        .filter(cluster.livePeers()::isOnline)
                        .map(server -> cluster.ask(server, MoveCalls.COMPLETENESS, move.target())
                                .thenAccept(answer -> answers.put(server, answer))));
    }

    /** A majority has to be complete, and so has each new server. */
    private CompletableFuture<Step> judgeRepair(Map<String, Completeness> answers) {
        List<String> servers = move.target().servers();
        long missingBefore = missingMessages;
        missingMessages = answers.values().stream()
                .mapToLong(Completeness::missingMessages)
                .sum();
        incomplete = servers.stream()
                .filter(server -> Optional.ofNullable(answers.get(server))
                        .filter(Completeness::isComplete)
                        .isEmpty())
                .toList();
        if (answers.values().stream().anyMatch(Completeness::hasLost)) { // the old servers may still have them
            return next(restart("the exports lack messages"));
        }
        if (2 * incomplete.size() < servers.size() && newServers.stream().noneMatch(incomplete::contains)) {
            return next(Step.COPYING_MESSAGES);
        }
        if (!areNewServersOnline()) {
            return CompletableFuture.failedFuture(
                    new IOException("a new server is offline: start it, remove it, or cancel the move"));
        }
        return after(REPAIR_POLL, missingMessages < missingBefore ? again(Step.REPAIRING) : Step.REPAIRING);
    }

    private Step restart(String reason) {
        cluster.log()
                .info("JetStream: the move of stream " + key + " starts again and copies all of it, because " + reason);
        return Step.RESTARTING;
    }

    private CompletableFuture<Step> copyMessages() {
        if (pages != null && nextPage != null) {
            return writeFrom(pages, nextPage);
        }
        return write(copy -> copy.store().lastSequence() + 1).thenCompose(from -> {
            if (hasEnded()) {
                return Retries.unavailable();
            }
            pages = new ReadAhead(new Source(), window, cluster.replicas().readAhead(), from);
            return writeFrom(pages, pages.next());
        });
    }

    private CompletableFuture<Step> writeFrom(ReadAhead fetched, CompletableFuture<byte[]> first) {
        return first.thenCompose(page -> {
            List<byte[]> arrived = new ArrayList<>(List.of(page));
            byte[] latest = page;
            for (long bytes = page.length;
                    !isLast(latest) && bytes < COMMIT_BYTES_MAX && fetched.isNextReady();
                    bytes += latest.length) {
                latest = fetched.next().join();
                arrived.add(latest);
            }
            boolean isComplete = isLast(latest);
            if (isComplete) {
                dropPages();
            } else {
                nextPage = fetched.next();
            }
            return write(copy -> {
                        arrived.forEach(each -> MessagePage.apply(each, copy.store()));
                        return isComplete;
                    })
                    .thenApply(written -> isComplete ? Step.COPYING_DELETIONS : again(Step.COPYING_MESSAGES));
        });
    }

    private static boolean isLast(byte[] page) {
        return MessagePage.endOf(page) == MessagePage.lastSequenceOf(page);
    }

    @Override
    void dropPages() {
        if (pages != null) {
            pages.close();
        }
        pages = null;
        nextPage = null;
    }

    /** A copy that shares files with the source must not overwrite them. Its move starts again after an erasure. */
    private CompletableFuture<Step> copyDeletions() {
        return fetch(MoveCalls.GAPS, nextGap)
                .thenCompose(page -> write(copy -> page.apply(copy.store(), !hasExports())))
                .thenApply(next -> {
                    nextGap = next;
                    if (next != 0) {
                        return again(Step.COPYING_DELETIONS);
                    }
                    return isFrozen() ? Step.COPYING_CONSUMERS : Step.ADVANCING;
                });
    }

    private CompletableFuture<Step> copyConsumers() {
        return fetch(MoveCalls.LAST, 0)
                .thenCompose(page -> write(copy -> {
                    page.apply(copy);
                    return Step.ADVANCING;
                }));
    }

    private Step again(Step step) {
        progressed();
        return step;
    }

    private <P> CompletableFuture<P> fetch(Call<MoveCalls.PageRequest, P> call, long from) {
        return insist(RETRY, () -> askSource(call, new MoveCalls.PageRequest(stage, from, 0, 0)));
    }

    /** An earlier leader may have ended the move meanwhile: then the stream runs here, and must not be touched. */
    private <T> CompletableFuture<T> write(Function<StreamReplica, T> change) {
        StreamOwners.Held target = isCurrent() ? target() : null;
        if (target == null) {
            return Retries.unavailable();
        }
        return cluster.onControl(target.streamOwner()
                .act(
                        cluster.catalog().revision(),
                        () -> target.copy().ask(() -> {
                            target.copy().requireComplete();
                            return change.apply(target.copy());
                        })));
    }

    /** A move caused by an update was already announced with the update. */
    private Step announceArrival(Step next) {
        StreamRecord now = cluster.catalog().find(key);
        boolean onlyChangesServers = move.origin().equals(stream.config())
                && move.target().isReplicated() == stream.assignment().isReplicated();
        if (onlyChangesServers && now != null && now.assignment().equals(move.target())) {
            cluster.advisories().publish(key.account(), AssetAction.ofStream(key.name(), AssetAction.Action.MODIFY));
        }
        return next;
    }

    /** The stream's leader. */
    private final class Source implements ReadAhead.Source {

        @Override
        public CompletableFuture<byte[]> ask(ReadAhead.Range range) {
            var request = new MoveCalls.PageRequest(stage, range.from(), range.to(), range.reservedBytes());
            return range.reservedBytes() == 0
                    ? insist(RETRY, () -> askSource(MoveCalls.MESSAGES, request))
                    : askSource(MoveCalls.MESSAGES, request);
        }

        @Override
        public long endOf(byte[] page) {
            return MessagePage.endOf(page);
        }

        @Override
        public long lastAfter(byte[] page) {
            return MessagePage.lastSequenceOf(page);
        }
    }

    /** Limits how many streams move to this server at a time. A stream keeps its turn from one stage to the next. Owned by the control lane. */
    static final class Turns {
        private static final int STREAMS_AT_ONCE = 4;

        private final Set<StreamKey> moving = new HashSet<>();
        private final Map<StreamKey, CompletableFuture<Boolean>> waiting = new LinkedHashMap<>();

        /** Completes when it is the stream's turn, and at once for an urgent one. */
        CompletableFuture<Boolean> take(StreamKey key, boolean isUrgent) {
            if (isUrgent || moving.contains(key) || moving.size() < STREAMS_AT_ONCE) {
                waiting.remove(key);
                moving.add(key);
                return CompletableFuture.completedFuture(true);
            }
            return waiting.computeIfAbsent(key, any -> new CompletableFuture<>());
        }

        /** Ends a stream's turn, or its wait for one. */
        void release(StreamKey key) {
            waiting.remove(key);
            moving.remove(key);
            while (moving.size() < STREAMS_AT_ONCE && !waiting.isEmpty()) {
                StreamKey next = waiting.keySet().iterator().next();
                moving.add(next);
                Objects.requireNonNull(waiting.remove(next)).complete(true);
            }
        }
    }
}
