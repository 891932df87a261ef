package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Heartbeat;
import dev.natsbroker.broker.jetstream.peer.ServerRecord;
import dev.natsbroker.broker.jetstream.stream.PublishHandover;
import dev.natsbroker.broker.message.SuccessorMarks;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Connects the {@link PublishHandover}s of a stream's consecutive leaders. Owned by the control lane.
 *
 * <pre>
 *   successor                                  every server
 *   subscribes ──────────── SUCCEED ─────────► if it holds publishes:
 *   joins a group ◄──────── ASK_FOR_MARKS ──── leaves marked ones to the successor, waits for those in flight, and unsubscribes
 *   stores them ◄────────── INHERIT ──────────
 *   stores its own ◄─── response to SUCCEED ──
 * </pre>
 */
final class Handovers {
    /**
     * The start of a stream on a leader.
     *
     * @param created distinguishes the stream from a deleted one of the same name
     * @param copy see {@link StreamDefinition#assignment}
     * @param term the term of the group, or {@link #NO_TERM}
     * @param isFirst whether the stream has not run in that term before
     * @param lastSequence where earlier leaders have left the stream
     * @param number identifies the start on its server
     */
    private record Start(
            StreamKey stream,
            Instant created,
            String copy,
            long term,
            boolean isFirst,
            long lastSequence,
            String server,
            long number) {

        boolean directlyFollows(Start earlier) {
            return isFirst && earlier.term != NO_TERM && term == earlier.term + 1 && copy.equals(earlier.copy);
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // these records are never compared
    private record Inheritance(long number, byte[] publishes) {}

    private record MarkRequest(long number, String group) {}

    private record Leader(Start start, PublishHandover handover) {}

    private static final Call<Start, Boolean> SUCCEED = new Call<>("succeed", Start.class, Boolean.class);
    private static final Call<MarkRequest, Boolean> ASK_FOR_MARKS =
            new Call<>("ask-for-marks", MarkRequest.class, Boolean.class);
    private static final Call<Inheritance, Boolean> INHERIT = new Call<>("inherit", Inheritance.class, Boolean.class);

    private static final long NO_TERM = -1;
    private static final long HELD_BYTES_MAX = 16 << 20;

    /** How long a leader that has stopped waits for its successor. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** Outlasts a pause of two seconds together with the election, and stays below the two seconds that the Java client waits. */
    private static final Duration PREDECESSOR_TIMEOUT = Duration.ofMillis(1_600);

    private static final Duration SHUTDOWN_TIMEOUT = Duration.ofSeconds(1);

    /** The successor may have received a rejected publish too, and its acknowledgement is to arrive first. */
    private static final Duration REJECTION_DELAY = Duration.ofMillis(500);

    private final ClusterContext cluster;
    private final StreamOwners streamOwners;
    private final Elections elections;
    private final AtomicLong heldBytes = new AtomicLong();
    private final Map<StreamKey, Start> running = new HashMap<>();
    private final Map<Long, PublishHandover> inheriting = new HashMap<>();
    private final Map<StreamKey, Leader> holding = new LinkedHashMap<>();
    private CompletableFuture<Void> drain = CompletableFuture.completedFuture(null);
    private @Nullable CompletableFuture<Void> nextDrain;
    private int handingOver;
    private long starts;
    private volatile boolean isClosed;

    Handovers(ClusterContext cluster, StreamOwners streamOwners, Elections elections) {
        this.cluster = cluster;
        this.streamOwners = streamOwners;
        this.elections = elections;
        this.starts = cluster.clusterClock().nanoTime(); // not the numbers of an earlier run of this server
    }

    void start() {
        cluster.hosting().coordinateHandoversBy(StreamCoordinator::new);
        cluster.answer(SUCCEED, this::giveWayTo);
        cluster.answer(ASK_FOR_MARKS, this::askForMarks);
        cluster.answer(INHERIT, this::inherit);
    }

    // ---- as the successor ----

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

    private void askPredecessors(Start start, PublishHandover handover) {
        inheriting.put(start.number, handover);
        Map<String, CompletableFuture<Boolean>> asked = new TreeMap<>();
        cluster.livePeers().online().keySet().forEach(server -> asked.put(server, cluster.ask(server, SUCCEED, start)));
        CompletableFuture<Boolean> noneLeft = cluster.attempts()
                .await(
                        PREDECESSOR_TIMEOUT,
                        () -> asked.entrySet().stream()
                                .allMatch(each -> each.getValue().isDone() || !mayRespond(each.getKey(), start)));
        CompletableFuture.anyOf(CompletableFuture.allOf(asked.values().toArray(CompletableFuture[]::new)), noneLeft)
                .whenComplete((done, failure) -> {
                    inheriting.remove(start.number);
                    handover.open();
                });
    }

    /** A silent server is waited for only if it has led the stream: it may be paused, with publishes in its sockets. */
    private boolean mayRespond(String server, Start start) {
        Heartbeat last = cluster.livePeers().online().get(server);
        StreamRecord stream = cluster.catalog().find(start.stream);
        if (last == null || stream == null || elections.isDisconnected(server)) {
            return false;
        }
        return !elections.isSilent(server)
                || last.leads().containsKey(stream.assignment().group());
    }

    private CompletableFuture<Boolean> askForMarks(MarkRequest request) {
        PublishHandover handover = inheriting.get(request.number);
        return handover == null ? CompletableFuture.completedFuture(false) : handover.askForMarks(request.group);
    }

    private CompletableFuture<Boolean> inherit(Inheritance inheritance) {
        PublishHandover handover = inheriting.remove(inheritance.number);
        if (handover == null) {
            return CompletableFuture.completedFuture(false);
        }
        after(TIMEOUT, handover::forgetInherited);
        return handover.inherit(inheritance.publishes);
    }

    // ---- as the predecessor ----

    private void hold(Leader stopped) {
        Leader earlier = holding.put(stopped.start.stream, stopped);
        if (earlier != null) {
            earlier.handover.end(false);
        }
        StreamKey key = stopped.start.stream;
        long number = stopped.start.number;
        after(TIMEOUT, () -> {
            Leader present = holding.get(key);
            if (present != null && present.start.number == number) {
                holding.remove(key);
                present.handover.unsubscribe();
                after(REJECTION_DELAY, () -> present.handover.end(false));
            }
        });
        review(List.of(key));
    }

    /** A leader that was paused may hear from its successor before it knows that it is deposed, and one that has led briefly before it has inherited. */
    private CompletableFuture<Boolean> giveWayTo(Start successor) {
        return cluster.attempts().await(TIMEOUT, () -> isReadyFor(successor)).thenCompose(hasStopped -> {
            Leader stopped = holding.get(successor.stream);
            if (stopped == null
                    || stopped.start.equals(successor)
                    || !stopped.start.created.equals(successor.created)) {
                return CompletableFuture.completedFuture(false);
            }
            holding.remove(successor.stream);
            handingOver++;
            return haveMarked(stopped, successor)
                    .thenCompose(areMarked -> drained())
                    .thenCompose(done -> handOver(stopped, successor))
                    .whenComplete((areInherited, failure) -> handingOver--);
        });
    }

    private boolean isReadyFor(Start successor) {
        Leader stopped = holding.get(successor.stream);
        boolean hasStopped = successor.server.equals(cluster.self()) || !running.containsKey(successor.stream);
        return hasStopped
                && (stopped == null
                        || stopped.start.equals(successor)
                        || !inheriting.containsKey(stopped.start.number));
    }

    /** Never fails: a successor of release 0.4.0 rejects the request, and inherits all publishes. */
    private CompletableFuture<Boolean> haveMarked(Leader stopped, Start successor) {
        String id = ShortHash.of(successor.server + ' ' + successor.number);
        String group = SuccessorMarks.group(id, clusterOf(successor.server).equals(clusterOf(cluster.self())));
        return cluster.onControl(stopped.handover.leaveTo(group))
                .thenCompose(
                        done -> cluster.ask(successor.server, ASK_FOR_MARKS, new MarkRequest(successor.number, group)))
                .exceptionally(failure -> false);
    }

    private String clusterOf(String server) {
        ServerRecord known = cluster.catalog().servers().get(server);
        return known == null ? "" : known.profile().cluster();
    }

    /** The streams of a group change their leader together, and share a drain that starts after they have asked for it. */
    private CompletableFuture<Void> drained() {
        if (nextDrain == null) {
            nextDrain = drain.thenComposeAsync(
                    previous -> {
                        nextDrain = null;
                        drain = new RequestDrain(cluster).await();
                        return drain;
                    },
                    cluster.control());
        }
        return nextDrain;
    }

    private CompletableFuture<Boolean> handOver(Leader stopped, Start successor) {
        return cluster.onControl(
                        stopped.handover.handOver(successor.lastSequence, successor.directlyFollows(stopped.start)))
                .thenCompose(held -> held.map(publishes -> send(publishes, successor))
                        .orElse(CompletableFuture.completedFuture(false)))
                .exceptionally(failure -> false)
                .thenApply(areInherited -> {
                    after(areInherited ? Duration.ZERO : REJECTION_DELAY, () -> stopped.handover.end(areInherited));
                    return areInherited;
                });
    }

    private CompletableFuture<Boolean> send(byte[] publishes, Start successor) {
        return publishes.length == 0
                ? CompletableFuture.completedFuture(true)
                : cluster.ask(successor.server, INHERIT, new Inheritance(successor.number, publishes));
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
            stopped.handover.end(false);
        }
    }

    /** Gives the successors of this server's streams a moment to start, and rejects what is held after that. */
    CompletableFuture<?> close() {
        return cluster.attempts()
                .await(
                        SHUTDOWN_TIMEOUT,
                        () -> handingOver == 0 && holding.keySet().stream().noneMatch(this::isTransferred))
                .thenRun(() -> {
                    isClosed = true;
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
            cluster.control().execute(() -> {
                Start made = startOf(key, definition, lastSequence);
                start = made;
                running.put(key, made);
                if (streamOwners.acting().stream().anyMatch(owner -> owner.takeIfNew(key))) {
                    handover.open();
                } else {
                    subscribed.thenRunAsync(() -> askPredecessors(made, handover), cluster.control());
                }
            });
        }

        @Override
        public boolean stopped(PublishHandover handover, boolean isDeleted) {
            boolean holds = !isDeleted && expectsSuccessor(key);
            cluster.control().execute(() -> {
                running.remove(key, start);
                if (holds) {
                    hold(new Leader(Objects.requireNonNull(start), handover));
                }
            });
            return holds;
        }

        @Override
        public boolean reserve(int bytes) {
            boolean fits = heldBytes.addAndGet(bytes) <= HELD_BYTES_MAX;
            if (!fits) {
                free(bytes);
            }
            return fits;
        }

        @Override
        public void free(int bytes) {
            heldBytes.addAndGet(-bytes);
        }
    }
}
