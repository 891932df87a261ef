package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.events.AssetAction;
import dev.natsbroker.broker.jetstream.engine.ClusterAdvisory;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StreamConsumers;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.meta.Assignment;
import dev.natsbroker.broker.jetstream.meta.Catalog;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.peer.Retries;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Determines this server's next step to bring a stream in line with the catalog. Owned by the control lane. */
final class StreamSteps {

    private final ClusterContext cluster;
    private final Catalog catalog;
    private final StreamOwners streamOwners;
    private final StreamAdoption adoption;
    private final MoveTarget arrivals;

    StreamSteps(ClusterContext cluster, StreamOwners streamOwners, StreamAdoption adoption, MoveTarget arrivals) {
        this.cluster = cluster;
        this.catalog = cluster.catalog();
        this.streamOwners = streamOwners;
        this.adoption = adoption;
        this.arrivals = arrivals;
    }

    /** Starts the next step; null if there is nothing to do. */
    @Nullable
    CompletableFuture<?> next(StreamKey key) {
        arrivals.consider(key);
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

    /** A copy is deleted only if the catalog has placed it once and does not name it any more. */
    private @Nullable CompletableFuture<?> clearAway(StreamKey key, @Nullable StreamRecord stream) {
        for (StreamOwner streamOwner : streamOwners.acting()) {
            for (StreamReplica copy : streamOwner.copiesOf(key)) {
                long number = cluster.numberOf(copy);
                if (number == 0) {
                    return adoption.next(copy, stream);
                }
                if (catalog.hasLost(number)) {
                    return adoption.afterRescue(streamOwner, copy, stream);
                }
                if (number <= catalog.revision()
                        && (stream == null
                                || stream.assignments().stream()
                                        .noneMatch(assignment -> assignment.copy() == number))) {
                    return cluster.onControl(streamOwner.drop(catalog.revision(), number, copy, true))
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
                        cluster.parts()
                                .advisories()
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
            ClusterParts.Advisories advisories = cluster.parts().advisories();
            advisories.publishWithSystem(key.account(), ClusterAdvisory.leaderElected(key.name(), null, servers));
            consumers
                    .all()
                    .forEach(each -> advisories.publishWithSystem(
                            key.account(), ClusterAdvisory.leaderElected(key.name(), each.name(), servers)));
        }
    }
}
