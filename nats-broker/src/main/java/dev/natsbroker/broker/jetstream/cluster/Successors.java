package dev.natsbroker.broker.jetstream.cluster;

import static dev.natsbroker.broker.jetstream.cluster.HandoverCalls.ASK_FOR_MARKS;
import static dev.natsbroker.broker.jetstream.cluster.HandoverCalls.HAS_SUCCEEDED;
import static dev.natsbroker.broker.jetstream.cluster.HandoverCalls.INHERIT;
import static dev.natsbroker.broker.jetstream.cluster.HandoverCalls.INHERIT_LATE;
import static dev.natsbroker.broker.jetstream.cluster.HandoverCalls.INHERIT_PAGE;
import static dev.natsbroker.broker.jetstream.cluster.HandoverCalls.NO_TERM;
import static dev.natsbroker.broker.jetstream.cluster.HandoverCalls.ORDER_TIMEOUT;
import static dev.natsbroker.broker.jetstream.cluster.HandoverCalls.SLOW_TIMEOUT;
import static dev.natsbroker.broker.jetstream.cluster.HandoverCalls.SUCCEED;
import static dev.natsbroker.broker.jetstream.cluster.HandoverCalls.TIMEOUT;

import dev.natsbroker.broker.jetstream.cluster.HandoverCalls.Inheritance;
import dev.natsbroker.broker.jetstream.cluster.HandoverCalls.LateInheritance;
import dev.natsbroker.broker.jetstream.cluster.HandoverCalls.MarkRequest;
import dev.natsbroker.broker.jetstream.cluster.HandoverCalls.Start;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.peer.Heartbeat;
import dev.natsbroker.broker.jetstream.stream.PublishHandover;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The streams that have started on this server, and what they inherit in {@link Handovers}. Owned by the control lane. */
final class Successors {
    /** A leader that may still inherit, with the predecessors that have announced more. */
    private record Successor(PublishHandover handover, Set<String> predecessors) {}

    /** Outlasts a pause of two seconds together with the election, and stays below the two seconds that the Java client waits. */
    private static final Duration PREDECESSOR_TIMEOUT = Duration.ofMillis(1_600);

    private final ClusterContext cluster;
    private final StreamOwners streamOwners;
    private final Elections elections;
    private final HandoverCalls calls;
    private final Map<StreamKey, Start> running = new HashMap<>();
    private final Map<Long, Successor> successors = new HashMap<>();

    /** The successors that have yet to store a publish. */
    private final Set<Long> inheriting = new HashSet<>();

    private long starts;

    Successors(ClusterContext cluster, StreamOwners streamOwners, Elections elections, HandoverCalls calls) {
        this.cluster = cluster;
        this.streamOwners = streamOwners;
        this.elections = elections;
        this.calls = calls;
        this.starts = cluster.clusterClock().nanoTime(); // not the numbers of an earlier run of this server
    }

    void start() {
        cluster.answer(ASK_FOR_MARKS, this::askForMarks);
        cluster.answer(INHERIT, this::inherit);
        cluster.answer(
                INHERIT_PAGE,
                page -> with(page.number(), successor -> successor.handover.inheritPage(page.publishes())));
        cluster.answer(INHERIT_LATE, this::inheritLate);
        cluster.answer(HAS_SUCCEEDED, this::hasSucceeded);
    }

    Start started(
            StreamKey key,
            StreamDefinition definition,
            long lastSequence,
            PublishHandover handover,
            CompletableFuture<Void> subscribed) {
        Start made = startOf(key, definition, lastSequence);
        running.put(key, made);
        if (streamOwners.acting().stream().anyMatch(owner -> owner.takeIfNew(key))) {
            handover.stopInheriting();
        } else {
            Successor successor = new Successor(handover, new HashSet<>());
            successors.put(made.number(), successor);
            inheriting.add(made.number());
            subscribed.whenCompleteAsync((done, failure) -> askPredecessors(made, successor), cluster.control());
        }
        return made;
    }

    void stopped(StreamKey key, @Nullable Start start) {
        running.remove(key, start);
    }

    @Nullable
    Start running(StreamKey key) {
        return running.get(key);
    }

    /** Whether it still waits for the first answer of its predecessors. */
    boolean isInheriting(Start start) {
        return inheriting.contains(start.number());
    }

    boolean mayInheritLate(Start start) {
        return successors.containsKey(start.number());
    }

    boolean isDeleted(Start start) {
        StreamRecord stream = cluster.catalog().find(start.stream());
        return stream == null || !stream.created().equals(start.created());
    }

    private Start startOf(StreamKey key, StreamDefinition definition, long lastSequence) {
        ReplicatedStreamOwner owner = streamOwners.led().values().stream()
                .filter(each -> each.copiesOf(key).stream()
                        .anyMatch(copy -> copy.assignment().equals(definition.assignment())))
                .findAny()
                .orElse(null);
        return new Start(
                key,
                definition.created(),
                definition.assignment(),
                owner == null ? NO_TERM : owner.term(),
                owner != null && owner.noteStartOf(key),
                lastSequence,
                cluster.self(),
                ++starts);
    }

    private void askPredecessors(Start start, Successor successor) {
        Map<String, CompletableFuture<Boolean>> asked = new TreeMap<>();
        elections.reachable().forEach(server -> asked.put(server, calls.ask(server, SUCCEED, start)));
        awaitAnswers(asked, PREDECESSOR_TIMEOUT, server -> !mayRespond(server, start))
                .thenCompose(over -> {
                    inheriting.remove(start.number());
                    successor.handover.openForRequest();
                    return awaitAnswers(asked, ORDER_TIMEOUT, elections::isGone);
                })
                .thenCompose(over -> {
                    successor.handover.open();
                    return awaitAnswers(asked, SLOW_TIMEOUT, elections::isGone);
                })
                .thenCompose(over -> cluster.attempts()
                        .watch(SLOW_TIMEOUT, () -> successor.predecessors.isEmpty() || isDeleted(start)))
                .thenRun(() -> {
                    successors.remove(start.number());
                    boolean hasInherited = asked.values().stream()
                            .anyMatch(answer ->
                                    answer.exceptionally(failure -> true).getNow(true));
                    cluster.after(
                            hasInherited ? cluster.clusterClock().scaled(TIMEOUT) : Duration.ZERO,
                            successor.handover::stopInheriting);
                });
    }

    /** Never fails. */
    private CompletableFuture<?> awaitAnswers(
            Map<String, CompletableFuture<Boolean>> asked, Duration timeout, Predicate<String> isExcused) {
        return CompletableFuture.allOf(asked.entrySet().stream()
                .map(each -> cluster.attempts().awaitEnd(timeout, each.getValue(), () -> isExcused.test(each.getKey())))
                .toArray(CompletableFuture[]::new));
    }

    /** A silent server is waited for only if it has led the stream: it may be paused, with publishes in its sockets. */
    private boolean mayRespond(String server, Start start) {
        Heartbeat last = cluster.livePeers().online().get(server);
        StreamRecord stream = cluster.catalog().find(start.stream());
        if (last == null || stream == null || elections.isDisconnected(server)) {
            return false;
        }
        return !elections.isSilent(server)
                || last.leads().containsKey(stream.assignment().group());
    }

    private CompletableFuture<Boolean> askForMarks(MarkRequest request) {
        return with(request.number(), successor -> successor.handover.askForMarks(request.group()));
    }

    private CompletableFuture<Boolean> inherit(Inheritance inheritance) {
        inheriting.remove(inheritance.number());
        return with(inheritance.number(), successor -> successor.handover.inherit(inheritance.publishes()));
    }

    private CompletableFuture<Boolean> inheritLate(LateInheritance late) {
        return with(late.number(), successor -> {
            if (late.isLast()) {
                successor.predecessors.remove(late.predecessor());
            } else {
                successor.predecessors.add(late.predecessor());
            }
            return successor.handover.inheritLate(late.publishes());
        });
    }

    /** Whether the stream runs here, and has asked its predecessors. */
    private CompletableFuture<Boolean> hasSucceeded(StreamKey key) {
        Start start = running.get(key);
        return CompletableFuture.completedFuture(start != null && !inheriting.contains(start.number()));
    }

    private CompletableFuture<Boolean> with(long number, Function<Successor, CompletableFuture<Boolean>> work) {
        Successor successor = successors.get(number);
        return successor == null ? CompletableFuture.completedFuture(false) : work.apply(successor);
    }
}
