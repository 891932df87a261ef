package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.meta.Catalog;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Heartbeat;
import dev.natsbroker.broker.jetstream.peer.LivePeers;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.peer.TakeoverPhase;
import dev.natsbroker.broker.jetstream.takeover.MemberReport;
import dev.natsbroker.broker.jetstream.takeover.MemberTakeover;
import dev.natsbroker.broker.jetstream.takeover.TakeoverPlan;
import dev.natsbroker.broker.jetstream.takeover.format.AssignedStream;
import java.time.Duration;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * Takes this server through the {@link TakeoverPhase}s. The members exchange reports of their copies, derive the same plan, and each hands the streams
 * that it converts to the cluster, which replicates them like restored ones. Meanwhile the API rejects requests: a stream that a client created would
 * displace the stored one. Owned by the control lane.
 */
final class ClusterTakeover {
    /** A server's report, or its plan once it has one. */
    record Knowledge(MemberReport report, @Nullable TakeoverPlan plan) {}

    private static final Call<String, Knowledge> CALL = new Call<>("takeover", String.class, Knowledge.class);
    private static final String OTHERS = "JetStream waits for other servers to take over the store of nats-server";
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);

    private final @Nullable MemberTakeover files;
    private final LivePeers livePeers;
    private final Map<String, MemberReport> reports = new TreeMap<>();
    private final Set<String> asked = new HashSet<>();
    private TakeoverPhase phase;
    private @Nullable TakeoverPlan plan;
    private @Nullable String failure;
    private CompletableFuture<?> step = CompletableFuture.completedFuture(true);
    private boolean isStopped;

    /** @param files null if this server has no files of nats-server */
    ClusterTakeover(@Nullable MemberTakeover files, LivePeers livePeers) {
        this.files = files;
        this.livePeers = livePeers;
        this.plan = files == null ? null : files.storedPlan();
        this.phase = files == null || plan != null && plan.isComplete() ? TakeoverPhase.NONE : TakeoverPhase.COMPARING;
    }

    TakeoverPhase phase() {
        return phase;
    }

    /** Whether it reads or converts files, and logs its progress itself. */
    boolean isWorking() {
        return !step.isDone() || phase == TakeoverPhase.CONVERTING;
    }

    /** Called when the server has joined its cluster. */
    void start(ClusterContext cluster) {
        cluster.answer(CALL, asker -> {
            MemberReport own = files == null || plan != null ? MemberReport.EMPTY : reports.get(cluster.self());
            return own == null ? Retries.unavailable() : CompletableFuture.completedFuture(new Knowledge(own, plan));
        });
    }

    /** Begins the next step, if one is due. Called about twice a second. */
    void review(StreamIntake intake) {
        ClusterContext cluster = intake.cluster();
        if (files == null || phase == TakeoverPhase.NONE || !step.isDone() || failure != null || isStopped) {
            return;
        }
        step = nextStep(files, cluster, intake).whenComplete((done, cause) -> {
            if (cause != null && !isStopped) {
                failure = "JetStream cannot take over the store of nats-server until it is restarted: "
                        + Retries.causeOf(cause).getMessage();
                cluster.log().error(failure);
            }
        });
    }

    private CompletableFuture<?> nextStep(MemberTakeover own, ClusterContext cluster, StreamIntake intake) {
        TakeoverPlan agreed = plan;
        if (agreed == null && !reports.containsKey(cluster.self())) {
            return inBackground(cluster, own::report).thenAccept(report -> reports.put(cluster.self(), report));
        }
        if (agreed == null) {
            compare(cluster);
        } else if (phase == TakeoverPhase.COMPARING) {
            phase = TakeoverPhase.CONVERTING;
            return inBackground(cluster, () -> own.convert(agreed))
                    .thenAccept(copies -> copies.forEach(intake::offer))
                    .thenCompose(offered -> createMemoryStreams(own, agreed, cluster, intake));
        } else if (agreed.streamsOf(cluster.self()).stream().noneMatch(stream -> intake.isOffered(keyOf(stream)))) {
            phase = TakeoverPhase.WAITING;
            return completeIfDone(own, agreed, cluster);
        }
        return CompletableFuture.completedFuture(true);
    }

    private void compare(ClusterContext cluster) {
        Set<String> silent = new TreeSet<>(livePeers.online().keySet());
        silent.removeAll(reports.keySet());
        if (silent.isEmpty() && TakeoverPlan.missingFrom(reports).isEmpty()) {
            plan = TakeoverPlan.of(reports);
        }
        silent.stream().filter(asked::add).forEach(server -> ask(server, cluster));
    }

    private void ask(String server, ClusterContext cluster) {
        cluster.replicas()
                .calls()
                .ask(server, CALL, cluster.self(), cluster.control(), CALL_TIMEOUT)
                .whenComplete((answer, notReady) -> {
                    asked.remove(server);
                    if (answer != null && plan == null) {
                        reports.put(server, answer.report);
                        plan = answer.plan;
                    }
                });
    }

    private static CompletableFuture<?> createMemoryStreams(
            MemberTakeover own, TakeoverPlan agreed, ClusterContext cluster, StreamIntake intake) {
        return CompletableFuture.allOf(agreed.streamsOf(cluster.self()).stream()
                .filter(stream -> stream.isInMemory() && cluster.catalog().find(keyOf(stream)) == null)
                .map(stream -> cluster.onControl(own.createInMemory(stream, cluster.hosting()))
                        .thenAccept(intake::offer))
                .toArray(CompletableFuture[]::new));
    }

    private CompletableFuture<?> completeIfDone(MemberTakeover own, TakeoverPlan agreed, ClusterContext cluster) {
        if (!agreed.streams().keySet().stream().allMatch(server -> hasConverted(server, agreed, cluster.catalog()))) {
            return CompletableFuture.completedFuture(true);
        }
        return inBackground(cluster, () -> own.complete(agreed)).thenAccept(rest -> {
            plan = rest;
            phase = TakeoverPhase.NONE;
            reports.clear();
            warnOfMissingStreams(agreed, cluster);
        });
    }

    /** A member may have lost its files after the plan was made. */
    private static void warnOfMissingStreams(TakeoverPlan agreed, ClusterContext cluster) {
        agreed.streams()
                .forEach((server, streams) -> streams.stream()
                        .filter(stream -> cluster.catalog().find(keyOf(stream)) == null)
                        .forEach(stream -> cluster.log()
                                .warn("JetStream: stream " + stream.label() + " has not arrived from '" + server
                                        + "': keep nats-server's files unless the cluster lists it")));
    }

    private boolean hasConverted(String server, TakeoverPlan agreed, Catalog catalog) {
        Heartbeat heartbeat = livePeers.online().get(server);
        return heartbeat == null
                ? agreed.streamsOf(server).stream().allMatch(stream -> catalog.find(keyOf(stream)) != null)
                : heartbeat.recovery().takeover() == TakeoverPhase.WAITING
                        || heartbeat.recovery().takeover() == TakeoverPhase.NONE;
    }

    /** Why this server rejects requests; null if no takeover is in progress. */
    @Nullable
    String obstacle() {
        if (files == null || phase == TakeoverPhase.NONE) {
            return files == null && livePeers.isAnyTakingOver() ? OTHERS : null;
        }
        if (failure != null) {
            return failure;
        }
        if (plan == null && step.isDone()) {
            return "JetStream waits for all members of the nats-server cluster to compare their copies, and has those of "
                    + reports.keySet()
                    + ": start the others with their server_name, and a lost one with an empty store_dir";
        }
        return phase == TakeoverPhase.WAITING ? OTHERS : files.progress();
    }

    /** Cancels the current step; the next start continues it. */
    CompletableFuture<?> stop() {
        isStopped = true;
        if (files != null) {
            files.cancel();
        }
        return step.handle((done, cancelled) -> true);
    }

    private static StreamKey keyOf(AssignedStream stream) {
        return new StreamKey(stream.account(), stream.config().name());
    }

    private static <T> CompletableFuture<T> inBackground(ClusterContext cluster, Callable<T> work) {
        return cluster.onControl(CompletableFuture.supplyAsync(
                () -> {
                    try {
                        return work.call();
                    } catch (Exception e) {
                        throw new CompletionException(e);
                    }
                },
                cluster.hosting().setup().storage().background()));
    }
}
