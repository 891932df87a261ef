package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.events.AssetAction;
import dev.natsbroker.broker.jetstream.engine.ClusterAdvisory;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StreamConsumers;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.journal.JournalFailedException;
import dev.natsbroker.broker.jetstream.meta.Assignment;
import dev.natsbroker.broker.jetstream.meta.Catalog;
import dev.natsbroker.broker.jetstream.meta.Move;
import dev.natsbroker.broker.jetstream.meta.StreamDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Retries;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Reconciles this server's streams with the catalog. Events only mark streams as due; each stream then takes one {@linkplain #next step}
 * at a time until none is left. Owned by the control lane.
 */
final class Reconciler {
    static final Call<StreamDecisions.UnplacedStream, Long> ADOPT =
            new Call<>("adopt", StreamDecisions.UnplacedStream.class, Long.class);

    /** So that a new leader of thousands of streams leaves its event loops time for their sockets. */
    private static final int STEPS_AT_ONCE = 128;

    private static final Duration RETRY = Duration.ofMillis(250);
    private static final Duration ADOPTION_TIMEOUT = Duration.ofSeconds(2);

    private final ClusterContext cluster;
    private final StreamOwners streamOwners;
    private final Catalog catalog;
    private final Runnable onServing;
    private final Set<StreamKey> due = new LinkedHashSet<>();
    private final Set<StreamKey> stepping = new HashSet<>();
    private final Map<StreamKey, String> failures = new ConcurrentHashMap<>();
    private final Set<StreamKey> broken = new HashSet<>();
    private final CopyStage.Turns turns = new CopyStage.Turns();
    private final Map<StreamKey, MoveStage<?>> stages = new HashMap<>();
    private boolean isStopped;

    /** @param onServing is notified when a stream owner has begun to serve its streams */
    Reconciler(ClusterContext cluster, StreamOwners streamOwners, Runnable onServing) {
        this.cluster = cluster;
        this.streamOwners = streamOwners;
        this.catalog = cluster.catalog();
        this.onServing = onServing;
    }

    /** Reconciles these streams, and all streams of owners that can act for the first time. */
    void review(Collection<StreamKey> keys) {
        due.addAll(keys);
        for (StreamOwner streamOwner : streamOwners.acting()) {
            if (!streamOwner.isSurveyed()) {
                due.addAll(streamOwner.findChanged(catalog));
                onServing.run();
            }
        }
        proceed();
    }

    /** Reconciles all streams. */
    void reviewAll() {
        review(List.of());
        streamOwners.acting().forEach(streamOwner -> review(streamOwner.findChanged(catalog)));
    }

    /** Hands a stream that this server has restored or converted to the cluster, which {@linkplain #adopt adopts} it. */
    void offer(StreamReplica copy) {
        streamOwners.local().add(copy);
        review(List.of(StreamOwner.keyOf(copy)));
    }

    /** Whether a copy of the stream is neither adopted nor rejected yet. */
    boolean isOffered(StreamKey key) {
        return streamOwners.local().copiesOf(key).stream().anyMatch(copy -> cluster.numberOf(copy) == 0);
    }

    /** Whether nothing is left to do for a stream. */
    boolean isSettled(StreamKey key) {
        return !due.contains(key) && !stepping.contains(key) && !failures.containsKey(key);
    }

    /** Why streams could not be reconciled; thread-safe. */
    Map<StreamKey, String> failures() {
        return Map.copyOf(failures);
    }

    /** Whether the setup of a stream has failed permanently. */
    boolean isBroken(StreamKey key) {
        return broken.contains(key);
    }

    void stop() {
        isStopped = true;
    }

    private void proceed() {
        while (!isStopped && !due.isEmpty() && stepping.size() < STEPS_AT_ONCE) {
            StreamKey key = due.iterator().next();
            due.remove(key);
            if (!stepping.contains(key)) { // otherwise it is checked when its step ends
                step(key);
            }
        }
    }

    private void step(StreamKey key) {
        CompletableFuture<?> step = next(key);
        if (step == null) {
            failures.remove(key);
            broken.remove(key);
            seen(key);
            return;
        }
        stepping.add(key);
        step.whenCompleteAsync(
                (done, failure) -> {
                    stepping.remove(key);
                    if (failure == null) {
                        due.add(key);
                    } else {
                        failed(key, Retries.causeOf(failure));
                    }
                    proceed();
                },
                cluster.control());
    }

    private void failed(StreamKey key, Throwable cause) {
        boolean isPassing =
                Retries.is(cause, JetStreamError.CLUSTER_NOT_AVAILABLE) || cause instanceof JournalFailedException;
        if (!isPassing) {
            broken.add(key);
        }
        String text = String.valueOf(cause.getMessage());
        if (!text.equals(failures.put(key, text)) && !isPassing) {
            cluster.log()
                    .error("JetStream: cannot set up stream " + key + " as assigned by the cluster, will retry: "
                            + cause);
        }
        seen(key);
        cluster.after(RETRY, () -> review(List.of(key)));
    }

    private void seen(StreamKey key) {
        for (StreamOwner streamOwner : streamOwners.acting()) {
            if (streamOwner.seen(key)) {
                onServing.run();
            }
        }
    }

    /** Starts the next step; null if there is nothing to do. */
    private @Nullable CompletableFuture<?> next(StreamKey key) {
        reviewMove(key);
        StreamRecord stream = catalog.find(key);
        CompletableFuture<?> step = clearAway(key, stream);
        if (step != null || stream == null) {
            return step;
        }
        if (stream.isExporting()) {
            return null; // its target is imported, not created
        }
        for (Assignment assignment : stream.assignments()) {
            StreamOwner streamOwner = streamOwners.of(assignment);
            if (streamOwner != null && streamOwners.find(key, assignment) == null) {
                return create(streamOwner, stream, assignment);
            }
        }

        StreamOwners.Held held = streamOwners.find(key, stream.assignment());
        return held == null ? null : run(held, stream);
    }

    /** Ends the {@linkplain MoveStage stage} of a stream's move if it is over, and starts the next one if the stream moves here. */
    private void reviewMove(StreamKey key) {
        MoveStage<?> running = stages.get(key);
        if (running == null) {
            startStage(key);
        } else if (!running.isCurrent()) {
            running.end();
        }
    }

    private void startStage(StreamKey key) {
        MoveStage<?> next = stageOf(catalog.find(key));
        if (next == null) {
            stages.remove(key);
            turns.release(key);
        } else {
            stages.put(key, next);
            next.start();
        }
    }

    private @Nullable MoveStage<?> stageOf(@Nullable StreamRecord stream) {
        Move move = stream == null ? null : stream.move();
        StreamOwner owner = move == null ? null : streamOwners.of(move.target());
        if (stream == null || move == null || owner == null) {
            return null;
        }
        MoveStage.Place place = new MoveStage.Place(streamOwners, stream, owner);
        Runnable onEnd = () -> startStage(stream.key());
        if (move.isExporting()) {
            return new ExportStage(cluster, place, key -> review(List.of(key)), onEnd);
        }
        return owner.isOnHold() || streamOwners.find(stream.key(), move.target()) == null
                ? null
                : new CopyStage(cluster, place, turns, onEnd);
    }

    /** A copy is deleted only if the catalog has placed it once and does not name it any more. */
    private @Nullable CompletableFuture<?> clearAway(StreamKey key, @Nullable StreamRecord stream) {
        for (StreamOwner streamOwner : streamOwners.acting()) {
            for (StreamReplica copy : streamOwner.copiesOf(key)) {
                long number = cluster.numberOf(copy);
                if (number == 0) {
                    return adopt(copy, stream);
                }
                if (catalog.hasLost(number)) {
                    return afterRescue(streamOwner, copy, stream);
                }
                if (number <= catalog.revision()
                        && (stream == null
                                || stream.assignments().stream()
                                        .noneMatch(assignment -> assignment.copy() == number))) {
                    return cluster.onControl(streamOwner.drop(catalog.revision(), number, copy, stream != null))
                            .thenRun(() -> streamOwner.remove(copy));
                }
            }
        }
        return null;
    }

    private CompletableFuture<?> create(StreamOwner streamOwner, StreamRecord stream, Assignment assignment) {
        StreamDefinition definition = cluster.definitionOf(stream, assignment);
        return cluster.onControl(streamOwner.create(catalog.revision(), assignment.copy(), definition))
                .thenAccept(copy -> {
                    streamOwner.add(copy);
                    if (assignment.equals(stream.assignment())) {
                        streamOwner.noteCreationOf(stream.key());
                        cluster.advisories()
                                .publish(
                                        stream.account(), AssetAction.ofStream(copy.name(), AssetAction.Action.CREATE));
                    }
                });
    }

    private @Nullable CompletableFuture<?> run(StreamOwners.Held held, StreamRecord stream) {
        JetStreamAccount account = cluster.engine().account(stream.account());
        StreamEntry entry = held.copy().entry();
        if (entry != null
                && entry.account() != account) { // the account has lost JetStream, and may have regained it since
            return held.copy().change(held.copy()::stop);
        }
        if (account == null || stream.frozenAt() != 0) {
            return null;
        }
        if (entry == null
                && (held.streamOwner().isOnHold()
                        || catalog.revision() < cluster.livePeers().rescuedAt(cluster.bootstrapRecord()))) {
            return null; // in the second case, this copy may be one that the cluster has abandoned
        }
        if (entry == null) {
            // An older stream of this name may still run under another stream owner.
            return account.find(stream.config().name()) == null
                    ? startOnceCommitted(held, account, stream)
                    : Retries.unavailable();
        }
        if (entry.config().inForce().equals(stream.config().inForce())) {
            return null;
        }
        return cluster.onControl(
                        held.streamOwner().act(catalog.revision(), () -> CompletableFuture.completedFuture(entry)))
                .thenCompose(fenced -> account.change(entry, stream.config()));
    }

    /**
     * A starting stream treats everything in its store as committed, but its last run in this term may have left uncommitted changes. Also, a
     * leader that does not yet know it is deposed may have only the beginning of a stream whose move its successor has completed.
     */
    private CompletableFuture<?> startOnceCommitted(
            StreamOwners.Held held, JetStreamAccount account, StreamRecord stream) {
        return cluster.onControl(held.committed(catalog.revision())).thenCompose(committed -> {
            boolean isStillWanted = stream.equals(catalog.find(stream.key()))
                    && cluster.engine().account(stream.account()) == account
                    && held.equals(streamOwners.find(stream.key(), stream.assignment()))
                    && account.find(stream.config().name()) == null;
            return isStillWanted ? start(held, account, stream) : CompletableFuture.completedFuture(null);
        });
    }

    private CompletableFuture<?> start(StreamOwners.Held held, JetStreamAccount account, StreamRecord stream) {
        StreamKey key = stream.key();
        return held.streamOwner()
                .act(
                        catalog.revision(),
                        () -> held.copy()
                                .ask(() -> held.copy()
                                        .start(account, () -> held.streamOwner().describe(key))))
                .thenCompose(consumers -> consumers.stream().listening().thenApply(done -> consumers))
                .thenAcceptAsync(
                        consumers -> announce(key, consumers, held.streamOwner().describe(key)), cluster.control());
    }

    private void announce(StreamKey key, StreamConsumers consumers, ClusterInfo servers) {
        if (!servers.replicas().isEmpty()) {
            ClusterParts.Advisories advisories = cluster.advisories();
            advisories.publishWithSystem(key.account(), ClusterAdvisory.leaderElected(key.name(), null, servers));
            consumers
                    .all()
                    .forEach(each -> advisories.publishWithSystem(
                            key.account(), ClusterAdvisory.leaderElected(key.name(), each.name(), servers)));
        }
    }

    /**
     * Adds a stream that the cluster has not placed to the catalog: one from this server's time as a standalone server, or a restored one.
     *
     * @param known what the catalog has under the name of the copy
     */
    private CompletableFuture<?> adopt(StreamReplica copy, @Nullable StreamRecord known) {
        if (known != null
                && streamOwners.local().holds(known.assignment())
                && known.created().equals(copy.created())) {
            return copy.change(() -> copy.assign(cluster.assignment(known.assignment())));
        }
        if (known != null) {
            return setAside(copy, "name");
        }
        return cluster.onControl(copy.ask(copy::definition)).thenCompose(definition -> {
            StreamConfig config = definition.config();
            if (catalog.find(StreamOwner.keyOf(copy)) != null) {
                // An earlier request may have been decided meanwhile: the next step finds out whose entry that is.
                return CompletableFuture.completedFuture(false);
            }
            if (!catalog.configsOf(copy.account())
                    .overlapping(config.subjects())
                    .isEmpty()) {
                return setAside(copy, "subjects");
            }
            return cluster.askMetaLeader(
                            ADOPT,
                            new StreamDecisions.UnplacedStream(cluster.self(), copy.account(), copy.created(), config))
                    .thenCompose(revision -> cluster.attempts()
                            .await(cluster.forWrites(ADOPTION_TIMEOUT), () -> catalog.revision() >= revision));
        });
    }

    /** A rescue has left a copy without an entry. One with a single replica is adopted; the others are kept unused. */
    private CompletableFuture<?> afterRescue(StreamOwner holder, StreamReplica copy, @Nullable StreamRecord known) {
        if (copy.entry() != null) {
            return copy.change(copy::stop);
        }
        // An entry from before the rescue is another stream, or the source of a move that this copy was the target of.
        if (holder == streamOwners.local()
                && (known == null || known.assignment().copy() > cluster.numberOf(copy))) {
            return adopt(copy, known);
        }
        holder.remove(copy);
        cluster.log()
                .warn(
                        "JetStream: copy " + cluster.numberOf(copy) + " of stream " + StreamOwner.keyOf(copy)
                                + " is not served, because the cluster was rescued without it. It may hold messages that are lost otherwise, so its files are kept in the store");
        return CompletableFuture.completedFuture(false);
    }

    private CompletableFuture<Boolean> setAside(StreamReplica copy, String what) {
        streamOwners.local().remove(copy);
        cluster.log()
                .warn("JetStream: stream " + StreamOwner.keyOf(copy)
                        + " of this server is not served, because another stream of the cluster has its " + what
                        + ". Its files are kept: delete the other stream and restart this server, or remove them");
        return CompletableFuture.completedFuture(false);
    }
}
