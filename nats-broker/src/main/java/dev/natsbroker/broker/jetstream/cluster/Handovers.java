package dev.natsbroker.broker.jetstream.cluster;

import static dev.natsbroker.broker.jetstream.cluster.HandoverCalls.ASK_FOR_MARKS;
import static dev.natsbroker.broker.jetstream.cluster.HandoverCalls.HAS_SUCCEEDED;
import static dev.natsbroker.broker.jetstream.cluster.HandoverCalls.INHERIT;
import static dev.natsbroker.broker.jetstream.cluster.HandoverCalls.INHERIT_LATE;
import static dev.natsbroker.broker.jetstream.cluster.HandoverCalls.INHERIT_PAGE;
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
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.peer.ServerRecord;
import dev.natsbroker.broker.jetstream.stream.PublishHandover;
import dev.natsbroker.broker.jetstream.stream.PublishHandover.PublishPage;
import dev.natsbroker.broker.message.SuccessorMarks;
import dev.natsbroker.broker.runtime.HeapBudget;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Connects the {@link PublishHandover}s of a stream's consecutive leaders, and acts for those that have stopped here; {@link Successors} acts for
 * those that start. Owned by the control lane.
 *
 * <pre>
 *   successor                                  every server
 *   subscribes ──────────── SUCCEED ─────────► if it holds publishes:
 *   joins a group ◄──────── ASK_FOR_MARKS ──── leaves marked ones to the successor, and waits for those in flight
 *   stores them ◄────────── INHERIT ──────────
 *   stores its own ◄─── response to SUCCEED ──
 *   stores them ◄────────── INHERIT_LATE ───── until no unmarked one arrives; then it unsubscribes
 * </pre>
 */
final class Handovers {
    private record Leader(Start start, PublishHandover handover) {}

    /** Publishes that no server can mark, as from a nats-server, never stop arriving. */
    private static final int LATE_DRAINS_MAX = 20;

    private static final int DIGESTS_MAX = 100_000;
    private static final int PAGE_BYTES = 1 << 20;

    /** What may be held with any heap, and the one page for a successor that takes no late publishes. */
    private static final int HELD_BYTES_MIN = 16 << 20;

    private static final long HELD_BYTES_MAX = 512 << 20;
    private static final int HELD_PART_OF_HEAP = 4;

    /** For the publishes behind an echo: accounts use other connections, and leaf nodes are further away. */
    private static final Duration LATE_MARGIN = Duration.ofMillis(500);

    /** How long a handover waits for publishes in flight. Below the time for which a successor makes requests wait for its predecessor. */
    private static final Duration ORDER_DELAY = Duration.ofSeconds(1);

    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(1);

    /** The successor may have received a rejected publish too, and its acknowledgement is to arrive first. */
    private static final Duration REJECTION_DELAY = Duration.ofMillis(500);

    private final ClusterContext cluster;
    private final StreamOwners streamOwners;
    private final Elections elections;
    private final HandoverCalls calls;
    private final Successors successors;
    private final AtomicLong heldBytes = new AtomicLong();
    private final Semaphore digests = new Semaphore(DIGESTS_MAX);
    private final Map<StreamKey, Leader> holding = new LinkedHashMap<>();
    private final SharedWait drain;
    private final PublishDrain publishes;
    private final SharedWait publishDrain;
    private final SharedWait lateDrain;
    private final Set<PublishHandover> unended = new LinkedHashSet<>();
    private int handingOver;
    private volatile boolean isClosed;

    Handovers(ClusterContext cluster, StreamOwners streamOwners, Elections elections) {
        this.cluster = cluster;
        this.streamOwners = streamOwners;
        this.elections = elections;
        this.calls = new HandoverCalls(cluster, elections);
        this.successors = new Successors(cluster, streamOwners, elections, calls);
        RequestDrain requests = new RequestDrain(cluster);
        this.drain = new SharedWait(cluster.control(), requests::await);
        this.publishes = new PublishDrain(cluster, elections);
        this.publishDrain = new SharedWait(cluster.control(), publishes::await);
        this.lateDrain = new SharedWait(
                cluster.control(),
                () -> requests.awaitAll(elections, SLOW_TIMEOUT.dividedBy(2))
                        .thenCompose(echoed -> pause(LATE_MARGIN)));
    }

    void start() {
        cluster.hosting().coordinateHandoversBy(StreamCoordinator::new);
        cluster.answer(SUCCEED, this::giveWayTo);
        publishes.start();
        successors.start();
    }

    private void hold(Leader stopped) {
        Leader earlier = holding.put(stopped.start.stream(), stopped);
        if (earlier != null && earlier.start.created().equals(stopped.start.created())) {
            giveWay(earlier, stopped.start, cluster.clusterClock().nanoTime());
        } else if (earlier != null) {
            earlier.handover.end();
        }
        Start start = stopped.start;
        long since = cluster.clusterClock().nanoTime();
        after(TIMEOUT, () -> awaitSuccessor(start, since));
        review(List.of(start.stream()));
    }

    /** Without a quorum it unsubscribes, so that publishers get "no responders". */
    private void awaitSuccessor(Start start, long sinceNanos) {
        Leader stopped = holding.get(start.stream());
        if (stopped == null || !stopped.start.equals(start)) {
            return;
        }
        if (isOverdue(sinceNanos)) {
            end(start.stream());
            return;
        }
        if (!reachesQuorumOf(start.stream())) {
            stopped.handover.unsubscribe();
        }
        endIfPassedOver(stopped);
        stopped.handover.rejectRequests(cluster.clusterClock().scaled(REJECTION_DELAY));
        after(REJECTION_DELAY, () -> awaitSuccessor(start, sinceNanos));
    }

    /** A successor that had no route to this server has not asked it. */
    private void endIfPassedOver(Leader stopped) {
        StreamKey key = stopped.start.stream();
        StreamRecord stream = cluster.catalog().find(key);
        String leader = stream == null ? null : stream.assignment().leaderIn(cluster.livePeers());
        if (leader == null || leader.equals(cluster.self())) {
            return;
        }
        calls.ask(leader, HAS_SUCCEEDED, key)
                .exceptionally(failure -> !elections.isGone(leader))
                // A request of the successor that has just arrived goes first.
                .thenAccept(hasSucceeded -> after(REJECTION_DELAY, () -> {
                    if (hasSucceeded && holding.remove(key, stopped)) {
                        stopped.handover.end();
                    }
                }));
    }

    private boolean isOverdue(long sinceNanos) {
        return cluster.clusterClock()
                .hasPassed(cluster.clusterClock().scaled(cluster.forWrites(SLOW_TIMEOUT)), sinceNanos);
    }

    private boolean reachesQuorumOf(StreamKey key) {
        StreamRecord stream = cluster.catalog().find(key);
        List<String> servers = stream == null ? List.of() : stream.assignment().servers();
        return 2 * servers.stream().filter(server -> !elections.isGone(server)).count() > servers.size();
    }

    /** A leader that was paused may hear from its successor before it knows that it is deposed, and one that has led briefly before it has inherited. */
    private CompletableFuture<Boolean> giveWayTo(Start successor) {
        long asked = cluster.clusterClock().nanoTime();
        Start own = successors.running(successor.stream());
        Start deposed = own != null && successor.mayFollow(own) ? own : null;
        return cluster.attempts()
                .await(SLOW_TIMEOUT, () -> isReadyFor(successor, deposed))
                .thenCompose(hasStopped -> {
                    Leader stopped = holding.get(successor.stream());
                    if (stopped == null || !successor.mayFollow(stopped.start)) {
                        return CompletableFuture.completedFuture(false);
                    }
                    holding.remove(successor.stream());
                    return giveWay(stopped, successor, asked);
                });
    }

    private boolean isReadyFor(Start successor, @Nullable Start deposed) {
        Leader stopped = holding.get(successor.stream());
        return (deposed == null || !deposed.equals(successors.running(successor.stream())))
                && (stopped == null || !successor.mayFollow(stopped.start) || !successors.isInheriting(stopped.start));
    }

    /**
     * Completes when the successor may store its own publishes.
     *
     * @param askedNanos when the successor began to wait, so that the waits of consecutive handovers do not add up
     */
    private CompletableFuture<Boolean> giveWay(Leader stopped, Start successor, long askedNanos) {
        handingOver++;
        unended.add(stopped.handover);
        long since = cluster.clusterClock().nanoTime();
        CompletableFuture<Boolean> takesLate = sendLate(stopped, successor, false, new byte[0]);
        CompletableFuture<Boolean> handedOver = haveMarked(stopped, successor)
                .thenCompose(areMarked -> awaitUnmarked(stopped.handover, askedNanos))
                .thenCompose(drained -> takesLate)
                .thenCompose(isAnnounced -> handOver(stopped, successor, isAnnounced))
                .exceptionally(failure -> false);
        CompletableFuture<Boolean> ended = handedOver
                .thenCompose(areInherited -> pause(areInherited ? Duration.ZERO : REJECTION_DELAY)
                        .thenCompose(over -> cluster.onControl(stopped.handover.settle())))
                .whenComplete((settled, failure) -> handingOver--)
                .thenCompose(settled -> takesLate)
                .thenCompose(isAnnounced -> isAnnounced ? handOverLate(stopped, successor, since, 0) : takesLate)
                .whenComplete((done, failure) -> {
                    unended.remove(stopped.handover);
                    stopped.handover.end();
                });
        // Publishes wait for the next leader, or get "no responders", only where they find no subscription.
        cluster.attempts()
                .awaitEnd(
                        SLOW_TIMEOUT,
                        ended,
                        () -> elections.isGone(successor.server()) || successors.isDeleted(successor))
                .thenRun(stopped.handover::unsubscribe);
        return handedOver.thenApply(areInherited -> true);
    }

    /** Never fails: a successor that the request does not reach inherits all publishes. */
    private CompletableFuture<Boolean> haveMarked(Leader stopped, Start successor) {
        String id = ShortHash.of(successor.server() + ' ' + successor.number());
        String group = SuccessorMarks.group(id, clusterOf(successor.server()).equals(clusterOf(cluster.self())));
        return cluster.onControl(stopped.handover.leaveTo(group))
                .thenCompose(done ->
                        calls.ask(successor.server(), ASK_FOR_MARKS, new MarkRequest(successor.number(), group)))
                .exceptionally(failure -> false);
    }

    /**
     * Waits for the publishes that were sent to this leader alone, because those that come later are stored out of order. It does not wait for
     * a server that has stalled: a crash would lose what is held meanwhile. Publishers that wait for replies keep their order themselves.
     */
    private CompletableFuture<Void> awaitUnmarked(PublishHandover handover, long askedNanos) {
        CompletableFuture<Void> arrived = publishDrain.next();
        BooleanSupplier isOver = () -> (handover.isAwaited() && !handover.expectsLate())
                || cluster.clusterClock().hasPassed(cluster.clusterClock().scaled(ORDER_DELAY), askedNanos)
                || publishes.isStalled();
        return drain.next().thenCompose(echoed -> cluster.attempts().awaitEnd(ORDER_DELAY, arrived, isOver));
    }

    private String clusterOf(String server) {
        ServerRecord known = cluster.catalog().servers().get(server);
        return known == null ? "" : known.profile().cluster();
    }

    private CompletableFuture<Boolean> handOver(Leader stopped, Start successor, boolean staysSubscribed) {
        if (!staysSubscribed) {
            stopped.handover.unsubscribe();
        }
        return cluster.onControl(
                        stopped.handover.handOver(successor.lastSequence(), successor.directlyFollows(stopped.start)))
                .thenCompose(mayInherit -> mayInherit
                        ? sendPages(
                                stopped,
                                staysSubscribed ? PAGE_BYTES : HELD_BYTES_MIN,
                                page -> calls.ask(
                                        successor.server(),
                                        page.isLast() || !staysSubscribed ? INHERIT : INHERIT_PAGE,
                                        new Inheritance(successor.number(), page.publishes())))
                        : CompletableFuture.completedFuture(false));
    }

    /** Returns whether the successor has taken all that is offered. */
    private CompletableFuture<Boolean> sendPages(
            Leader stopped, int pageBytes, Function<PublishPage, CompletableFuture<Boolean>> sending) {
        return cluster.onControl(stopped.handover.offer(pageBytes))
                .thenCompose(page -> sending.apply(page).thenCompose(isTaken -> {
                    if (isTaken) {
                        stopped.handover.confirm(page);
                    }
                    return isTaken && !page.isLast()
                            ? sendPages(stopped, pageBytes, sending)
                            : CompletableFuture.completedFuture(isTaken);
                }));
    }

    /** Passes on what has arrived, until a drain brings nothing, and the predecessors of this leader have ended too. */
    private CompletableFuture<Boolean> handOverLate(Leader stopped, Start successor, long sinceNanos, int drains) {
        boolean mayEnd = drains > 0 && !successors.mayInheritLate(stopped.start);
        boolean mustEnd = (mayEnd && drains >= LATE_DRAINS_MAX) || isClosed || isOverdue(sinceNanos);
        if (mustEnd) {
            stopped.handover.unsubscribe();
        }
        return cluster.onControl(stopped.handover.offerLate()).thenCompose(hasLate -> {
            boolean isQuiet = mayEnd && !hasLate;
            return sendPages(
                            stopped,
                            PAGE_BYTES,
                            page -> sendLate(stopped, successor, mustEnd && page.isLast(), page.publishes()))
                    .thenCompose(areInherited -> {
                        if (mustEnd || !areInherited) {
                            return CompletableFuture.completedFuture(areInherited);
                        }
                        return isQuiet
                                ? handOverLate(stopped, successor, sinceNanos, LATE_DRAINS_MAX)
                                : lateDrain
                                        .next()
                                        .thenCompose(
                                                drained -> handOverLate(stopped, successor, sinceNanos, drains + 1));
                    });
        });
    }

    private CompletableFuture<Boolean> sendLate(Leader stopped, Start successor, boolean isLast, byte[] publishes) {
        String name = cluster.self() + ' ' + stopped.start.number();
        return calls.ask(
                        successor.server(),
                        INHERIT_LATE,
                        new LateInheritance(successor.number(), name, isLast, publishes))
                .exceptionally(failure -> false);
    }

    private CompletableFuture<Void> pause(Duration delay) {
        return cluster.clusterClock().pause(cluster.clusterClock().scaled(delay), cluster.control());
    }

    /** Rejects what is held for those of these streams that will have no next leader. */
    void review(List<StreamKey> keys) {
        keys.stream().filter(key -> !expectsSuccessor(key)).forEach(this::end);
    }

    /** Thread-safe. */
    private boolean expectsSuccessor(StreamKey key) {
        StreamRecord stream = cluster.catalog().find(key);
        return !isClosed
                && stream != null
                && (stream.assignment().isReplicated() || stream.move() != null || !isOnlyHere(stream))
                && cluster.engine().account(key.account()) != null;
    }

    private boolean isOnlyHere(StreamRecord stream) {
        return stream.assignment().servers().equals(List.of(cluster.self()));
    }

    private void end(StreamKey key) {
        Leader stopped = holding.remove(key);
        if (stopped != null) {
            stopped.handover.end();
        }
    }

    /** Gives the successors of this server's streams a moment to start, or longer if publishes wait, and rejects what is held after that. */
    CompletableFuture<?> close() {
        BooleanSupplier isHandedOver =
                () -> handingOver == 0 && holding.keySet().stream().noneMatch(this::isTransferred);
        return cluster.attempts()
                .await(SHUTDOWN_TIMEOUT, isHandedOver)
                .thenCompose(over -> cluster.attempts()
                        .await(
                                ORDER_TIMEOUT,
                                () -> (heldBytes.get() == 0 || isHandedOver.getAsBoolean())
                                        && unended.stream().noneMatch(PublishHandover::expectsLate)))
                .thenRun(() -> {
                    isClosed = true;
                    unended.forEach(PublishHandover::unsubscribe);
                    review(List.copyOf(holding.keySet()));
                });
    }

    /** If the transfer of its group has failed, a stream gets its next leader only after this server has gone. */
    private boolean isTransferred(StreamKey key) {
        StreamRecord stream = cluster.catalog().find(key);
        ReplicatedStreamOwner owner = stream == null
                ? null
                : streamOwners.led().get(stream.assignment().group());
        return (owner == null || owner.isResting())
                && cluster.livePeers().online().keySet().stream().anyMatch(cluster.livePeers()::isStaying);
    }

    private void after(Duration delay, Runnable task) {
        cluster.after(cluster.clusterClock().scaled(delay), task);
    }

    /** Passes the events of one start of a stream from its lane to the control lane. */
    private final class StreamCoordinator implements PublishHandover.Coordinator {
        private final StreamDefinition definition;
        private final StreamKey key;
        private @Nullable Start start;

        StreamCoordinator(StreamDefinition definition) {
            this.definition = definition;
            this.key = new StreamKey(definition.account(), definition.config().name());
        }

        @Override
        public void started(PublishHandover handover, long lastSequence, CompletableFuture<Void> subscribed) {
            cluster.control()
                    .execute(() -> start = successors.started(key, definition, lastSequence, handover, subscribed));
        }

        @Override
        public boolean stopped(PublishHandover handover, boolean isDeleted) {
            boolean holds = !isDeleted && expectsSuccessor(key);
            cluster.control().execute(() -> {
                successors.stopped(key, start);
                if (holds) {
                    hold(new Leader(Objects.requireNonNull(start), handover));
                }
            });
            return holds;
        }

        @Override
        public boolean reserve(int bytes, HeapBudget heap) {
            long free = heap.limit() - heap.total();
            long max = Math.max(HELD_BYTES_MIN, Math.min(HELD_BYTES_MAX, free / HELD_PART_OF_HEAP));
            boolean fits = heldBytes.addAndGet(bytes) <= max;
            if (!fits) {
                free(bytes);
            }
            return fits;
        }

        @Override
        public Semaphore digests() {
            return digests;
        }

        @Override
        public void free(int bytes) {
            heldBytes.addAndGet(-bytes);
        }
    }
}
