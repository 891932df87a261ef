package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.journal.JournalFailedException;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.JetStreamException;
import dev.natsbroker.broker.jetstream.peer.Retries;
import java.time.Duration;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Reconciles this server's streams with the catalog. Events only mark streams as due; each stream then takes one {@linkplain StreamSteps step}
 * at a time until none is left. Owned by the control lane.
 */
final class Reconciler {

    /** So that a new leader of thousands of streams leaves its event loops time for their sockets. */
    private static final int STEPS_AT_ONCE = 128;

    private static final Duration RETRY = Duration.ofMillis(250);

    private final ClusterContext cluster;
    private final StreamOwners streamOwners;
    private final StreamSteps steps;
    private final Runnable onServing;
    private final Set<StreamKey> due = new LinkedHashSet<>();
    private final Set<StreamKey> stepping = new HashSet<>();
    private final Map<StreamKey, String> failures = new ConcurrentHashMap<>();
    private final Set<StreamKey> broken = new HashSet<>();
    private boolean isStopped;

    /** @param onServing is notified when a stream owner has begun to serve its streams */
    Reconciler(ClusterContext cluster, StreamOwners streamOwners, Runnable onServing) {
        this.cluster = cluster;
        this.streamOwners = streamOwners;
        this.steps = new StreamSteps(
                cluster,
                streamOwners,
                new StreamAdoption(cluster, streamOwners.local()),
                new MoveTarget(cluster, streamOwners, key -> review(List.of(key))));
        this.onServing = onServing;
    }

    /** Reconciles these streams, and all streams of owners that can act for the first time. */
    void review(Collection<StreamKey> keys) {
        due.addAll(keys);
        for (StreamOwner streamOwner : streamOwners.acting()) {
            if (!streamOwner.isSurveyed()) {
                due.addAll(streamOwner.findChanged(cluster.catalog()));
                onServing.run();
            }
        }
        proceed();
    }

    /** Reconciles all streams. */
    void reviewAll() {
        review(List.of());
        streamOwners.acting().forEach(streamOwner -> review(streamOwner.findChanged(cluster.catalog())));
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
        CompletableFuture<?> step = steps.next(key);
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
        boolean isPassing = cause instanceof JetStreamException rejection
                        && rejection.error().is(JetStreamError.CLUSTER_NOT_AVAILABLE)
                || cause instanceof JournalFailedException;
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
        cluster.clusterClock().after(RETRY, cluster.control(), () -> review(List.of(key)));
    }

    private void seen(StreamKey key) {
        for (StreamOwner streamOwner : streamOwners.acting()) {
            if (streamOwner.seen(key)) {
                onServing.run();
            }
        }
    }
}
