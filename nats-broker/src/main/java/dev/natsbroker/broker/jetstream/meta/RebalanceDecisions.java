package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Plans, starts, advances and cancels a {@link Rebalance}. A move and its progress change in one decision, so a new meta leader finds them
 * consistent. Used by the meta leader, on the control lane; see {@link MetaGroup#decide}.
 *
 * @param meta the inputs of the decisions
 */
public record RebalanceDecisions(MetaContext meta) {
    private static final String IMPAIRED = "has a slow or failing disk, or a wrong clock";

    /** A new plan; fails with the reason if the cluster is changing. Decides nothing. */
    public Rebalance plan() {
        if (latest().isRunning()) {
            throw refusal("rebalance " + latest().id() + " is running: wait for its end, or cancel it");
        }
        for (String server : new TreeSet<>(meta.catalog().serverNames(false))) {
            if (!meta.livePeers().isStaying(server)) {
                throw refusal("server '" + server
                        + "' is offline, shutting down or out of space: bring it back, or remove it");
            }
            if (isWorseThanOthers(server)) {
                throw refusal("server '" + server + "' " + IMPAIRED + ": see its findings");
            }
        }
        for (StreamRecord stream : meta.catalog().streams()) {
            if (stream.move() != null) {
                throw refusal("stream " + stream.key() + " is moving: wait for its end, or cancel the move");
            }
        }
        return new RebalancePlanner(meta).plan();
    }

    private boolean isWorseThanOthers(String server) {
        Set<String> members = meta.catalog().serverNames(false);
        return members.contains(server) && !meta.livePeers().bestOf(members).contains(server);
    }

    /** Fails unless this is the plan that the operator has confirmed. */
    public static void requireConfirmed(Rebalance plan, String id) {
        if (!plan.id().equals(id)) {
            throw refusal("the cluster has changed since plan " + id + " was made: ask for a new plan");
        }
    }

    private static JetStreamException refusal(String reason) {
        return JetStreamError.RAFT_GENERAL.toException("cannot rebalance, because " + reason);
    }

    /** Starts a plan, unless the cluster has changed since. */
    public CompletableFuture<Long> start(Rebalance plan) {
        return meta.group().decide(change -> {
            if (!(latest().isRunning() && latest().id().equals(plan.id()))) {
                requireConfirmed(plan(), plan.id());
                change.rebalances().add(plan.started());
            }
        });
    }

    private Rebalance latest() {
        return meta.catalog().rebalance();
    }

    /** The running or the last rebalance. */
    public Rebalance status() {
        Rebalance.Step step = latest().current();
        String obstacle = step == null ? null : obstacleTo(step);
        return obstacle == null ? latest() : latest().waitingFor(obstacle);
    }

    private @Nullable String obstacleTo(Rebalance.Step step) {
        String absent = absentServerOf(step);
        if (absent != null) {
            return "waits for server '" + absent + "', which is offline, shutting down or out of space";
        }
        return isWorseThanOthers(step.to()) ? "waits for server '" + step.to() + "', which " + IMPAIRED : null;
    }

    /** A removed server is not waited for. */
    private @Nullable String absentServerOf(Rebalance.Step step) {
        StreamRecord stream = streamOf(step);
        Set<String> members = meta.catalog().serverNames(false);
        if (stream != null
                && !stream.assignment().isReplicated()
                && stream.assignment().servers().contains(step.from())
                && members.contains(step.from())
                && !meta.livePeers().isOnline(step.from())) {
            return step.from(); // it has the only copy
        }
        return stream == null
                ? null
                : step.appliedTo(stream.assignment().servers()).stream()
                        .filter(server ->
                                members.contains(server) && !meta.livePeers().isStaying(server))
                        .findFirst()
                        .orElse(null);
    }

    private @Nullable StreamRecord streamOf(Rebalance.Step step) {
        StreamRecord stream = meta.catalog().find(step.stream());
        return stream != null && stream.created().equals(step.created()) ? stream : null;
    }

    /** Whether {@link #advance} has something to do. */
    public boolean canAdvance() {
        Rebalance.Step step = latest().current();
        if (step == null) {
            return false;
        }
        StreamRecord stream = streamOf(step);
        return stream == null
                || stream.move() == null && (step.progress() == Rebalance.Progress.MOVING || obstacleTo(step) == null);
    }

    /** Begins the next move, or notes the end of the current one. */
    public CompletableFuture<Long> advance() {
        return meta.group().decide(change -> {
            if (canAdvance()) {
                change.rebalances().add(advanced(Objects.requireNonNull(latest().current()), change));
            }
        });
    }

    private Rebalance advanced(Rebalance.Step step, CatalogChange change) {
        StreamRecord stream = streamOf(step);
        if (stream == null) {
            return latest().advanced(Rebalance.Progress.SKIPPED);
        }
        if (step.progress() == Rebalance.Progress.MOVING) {
            return hasArrived(stream, step)
                    ? latest().advanced(Rebalance.Progress.DONE)
                    : failed(step, "was canceled or replaced by another request");
        }
        List<String> before = stream.assignment().servers();
        List<String> after = step.appliedTo(before);
        StreamPlacer placer = meta.placerInCluster(stream, stream.config(), Set.of());
        if (!before.contains(step.from()) || before.contains(step.to()) || !placer.fits(after)) {
            return failed(step, "does not fit its servers, placement or limits any more");
        }
        change.streams()
                .add(stream.moving(
                        Move.to(placer.placeOn(after, change), meta.clock().now(), stream.config())));
        return latest().advanced(Rebalance.Progress.MOVING);
    }

    private static boolean hasArrived(StreamRecord stream, Rebalance.Step step) {
        List<String> servers = stream.assignment().servers();
        return servers.contains(step.to()) && !servers.contains(step.from());
    }

    private Rebalance failed(Rebalance.Step step, String what) {
        return latest().ended(
                        Rebalance.State.FAILED,
                        "the move of stream " + step.stream() + " from '" + step.from() + "' to '" + step.to() + "' "
                                + what + ": ask for a new plan");
    }

    /** Ends a running rebalance. The stream that it is moving stays on its servers. */
    public CompletableFuture<Long> cancel() {
        return meta.group().decide(change -> {
            Rebalance.Step step = latest().current();
            if (step == null) {
                return;
            }
            StreamRecord stream = step.progress() == Rebalance.Progress.MOVING ? streamOf(step) : null;
            boolean hasArrived = stream != null && hasArrived(stream, step);
            if (stream != null
                    && !hasArrived
                    && stream.destination()
                            .servers()
                            .equals(step.appliedTo(stream.assignment().servers()))) {
                change.streams().add(stream.moving(null));
            }
            Rebalance reached = hasArrived ? latest().advanced(Rebalance.Progress.DONE) : latest();
            change.rebalances().add(reached.isRunning() ? reached.ended(Rebalance.State.CANCELED, "") : reached);
        });
    }
}
