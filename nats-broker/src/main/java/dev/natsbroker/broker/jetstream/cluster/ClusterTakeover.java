package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.meta.Catalog;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.ClusterClock;
import dev.natsbroker.broker.jetstream.peer.Heartbeat;
import dev.natsbroker.broker.jetstream.peer.LivePeers;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.peer.TakeoverPhase;
import dev.natsbroker.broker.jetstream.takeover.AwaitedMember;
import dev.natsbroker.broker.jetstream.takeover.MemberReport;
import dev.natsbroker.broker.jetstream.takeover.MemberTakeover;
import dev.natsbroker.broker.jetstream.takeover.TakeoverPlan;
import dev.natsbroker.broker.jetstream.takeover.format.AssignedStream;
import dev.natsbroker.broker.operation.Operation;
import dev.natsbroker.broker.operation.OperationState;
import dev.natsbroker.broker.operation.Operations;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Takes this server through the takeover of a nats-server cluster. The members exchange reports of their copies, one makes the plan, and each
 * hands the streams that it converts to the cluster, which replicates them like restored ones. Meanwhile the API rejects requests: a stream that
 * a client created would displace the stored one. After a failure it stays in its state until a restart, which continues with the plan if that is
 * stored. Owned by the control lane.
 */
final class ClusterTakeover extends Operation<ClusterTakeover.Step> {
    enum Step implements OperationState<Step> {
        /** The servers form their cluster. */
        JOINING,
        /** This server reads its copies. */
        CHECKING,
        /** The members exchange their reports, until there is a plan. */
        COMPARING,
        /** This server stores the plan, and converts its part of the streams. */
        CONVERTING,
        /** These enter the catalog. */
        ADOPTING,
        /** So do the streams of the other members. */
        WAITING,
        /** The end is stored. */
        COMPLETING,
        /** Also the state of a server that has nothing to take over. */
        DONE;

        @Override
        public Set<Step> successors() {
            return switch (this) {
                case JOINING -> Set.of(CHECKING, CONVERTING);
                case CHECKING -> Set.of(COMPARING);
                case COMPARING -> Set.of(CONVERTING);
                case CONVERTING -> Set.of(ADOPTING);
                case ADOPTING -> Set.of(WAITING);
                case WAITING -> Set.of(COMPLETING);
                case COMPLETING -> Set.of(DONE);
                case DONE -> Set.of();
            };
        }
    }

    /**
     * A server's report, or its plan once it has one.
     *
     * @param report null if the asker has it already
     * @param skipped the members that its operator has given up
     */
    record Knowledge(
            @Nullable MemberReport report, @Nullable TakeoverPlan plan, Set<String> skipped) {
        Knowledge {
            skipped = Objects.requireNonNullElse(skipped, Set.of());
        }
    }

    private static final Call<String, Knowledge> REPORT = new Call<>("takeover", String.class, Knowledge.class);
    private static final Call<String, Knowledge> PLAN = new Call<>("takeover-plan", String.class, Knowledge.class);
    private static final String OTHERS = "JetStream waits for other servers to take over the store of nats-server";
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(20);

    /** A heartbeat that says that a member has converted its streams may overtake their entries in the catalog. */
    private static final int CATALOG_LAG_REVIEWS = 40;

    private static final int QUIET_REVIEWS = 10;

    private final @Nullable MemberTakeover files;
    private final LivePeers livePeers;
    private final Map<String, MemberReport> reports = new TreeMap<>();
    private final Set<String> asked = new HashSet<>();
    private final Set<String> skipped = new HashSet<>();

    /** A server that has this one's report may make a plan, so this one makes none without it. */
    private final Set<String> askers = new HashSet<>();

    private @Nullable TakeoverPlan plan;
    private @Nullable String failure;
    private CompletableFuture<?> step = CompletableFuture.completedFuture(true);
    private int reviews;
    private int reviewsWithoutAll;
    private boolean isStopped;

    /** @param files null if this server has no files of nats-server */
    ClusterTakeover(Operations operations, ClusterClock clock, @Nullable MemberTakeover files, LivePeers livePeers) {
        super(
                operations,
                clock::nanoTime,
                "takeover",
                "",
                "",
                files == null || files.isComplete() ? Step.DONE : Step.JOINING);
        this.files = files;
        this.livePeers = livePeers;
        this.plan = files == null ? null : files.storedPlan();
    }

    /** What the other servers are told. */
    TakeoverPhase phase() {
        return switch (state()) {
            case JOINING, CHECKING, COMPARING -> TakeoverPhase.COMPARING;
            case CONVERTING, ADOPTING -> TakeoverPhase.CONVERTING;
            case WAITING, COMPLETING -> TakeoverPhase.WAITING;
            case DONE -> TakeoverPhase.NONE;
        };
    }

    @Override
    protected String awaited(Step present) {
        return switch (present) {
            case JOINING, COMPARING, WAITING, DONE -> "the other servers";
            case CHECKING, CONVERTING, COMPLETING -> "this server's disk";
            case ADOPTING -> "the meta leader";
        };
    }

    /** Whether the log needs no warning: it reads or converts files, and logs its progress itself, or has only just started. */
    boolean isWorking() {
        return !step.isDone() || phase() == TakeoverPhase.CONVERTING || reviews < QUIET_REVIEWS;
    }

    /** Called when the server has joined its cluster. */
    void joined(ClusterContext cluster) {
        Set<String> givenUp = files == null ? Set.of() : files.skipped();
        skipped.addAll(givenUp);
        cluster.answer(REPORT, asker -> {
            askers.add(asker);
            MemberReport own = files == null || plan != null ? MemberReport.EMPTY : reports.get(cluster.self());
            return own == null
                    ? Retries.unavailable()
                    : CompletableFuture.completedFuture(new Knowledge(own, plan, givenUp));
        });
        // A member that has reported may have come back with an empty store.
        cluster.answer(
                PLAN,
                asker -> CompletableFuture.completedFuture(
                        new Knowledge(files == null ? MemberReport.EMPTY : null, plan, givenUp)));
    }

    /** Begins the next step, if one is due. Called about twice a second. */
    void review(ClusterContext cluster, Reconciler reconciler) {
        reviews = Math.min(reviews + 1, QUIET_REVIEWS);
        if (files == null || hasEnded() || !step.isDone() || failure != null || isStopped) {
            return;
        }
        MemberTakeover own = files;
        TakeoverPlan agreed = plan;
        if (agreed == null && state() == Step.JOINING) {
            CompletableFuture<?> checked =
                    cluster.inBackground(own::report).thenAccept(report -> reports.put(cluster.self(), report));
            run(cluster, Step.CHECKING, checked, Step.COMPARING);
        } else if (agreed == null) {
            compare(cluster);
        } else if (phase() == TakeoverPhase.COMPARING) {
            convert(own, agreed, cluster, reconciler);
        } else if (agreed.streamsOf(cluster.self()).stream().noneMatch(each -> reconciler.isOffered(keyOf(each)))) {
            completeIfDone(own, agreed, cluster);
        }
    }

    /** Is in {@code during} until the work has ended. */
    private void run(ClusterContext cluster, Step during, CompletableFuture<?> work, Step next) {
        moveTo(during);
        step = work.whenComplete((done, cause) -> {
            if (cause == null) {
                moveTo(next);
            } else if (!isStopped) {
                noteError(Retries.causeOf(cause));
                failure = "JetStream cannot take over the store of nats-server until it is restarted: "
                        + Retries.causeOf(cause).getMessage();
                cluster.log().error(failure);
            }
        });
    }

    private void compare(ClusterContext cluster) {
        if (awaitedMembers().isEmpty() && TakeoverPlan.authorFor(reports).equals(cluster.self())) {
            plan = TakeoverPlan.of(reports);
            return;
        }
        for (String server : livePeers.online().keySet()) {
            if (!server.equals(cluster.self()) && asked.add(server)) {
                ask(server, reports.containsKey(server) ? PLAN : REPORT, cluster);
            }
        }
    }

    /** The members that are needed, and all servers that are known to run. */
    private List<AwaitedMember> awaitedMembers() {
        Map<String, AwaitedMember> byId = new TreeMap<>();
        Stream.concat(
                        livePeers.online().keySet().stream(),
                        askers.stream().filter(server -> !TakeoverPlan.isAmong(ShortHash.of(server), skipped)))
                .filter(server -> !reports.containsKey(server))
                .map(ShortHash::of)
                .forEach(id -> byId.put(id, new AwaitedMember(id, List.of())));
        TakeoverPlan.missingFrom(reports, skipped).forEach(member -> byId.put(member.id(), member));
        return List.copyOf(byId.values());
    }

    private void ask(String server, Call<String, Knowledge> call, ClusterContext cluster) {
        cluster.replicas()
                .calls()
                .ask(server, call, cluster.self(), cluster.control(), CALL_TIMEOUT)
                .whenComplete((answer, notReady) -> {
                    asked.remove(server);
                    if (answer != null && plan == null) {
                        learn(server, answer);
                    }
                });
    }

    private void learn(String server, Knowledge answer) {
        if (answer.report != null) {
            reports.put(server, answer.report);
        }
        skipped.addAll(answer.skipped);
        plan = answer.plan;
    }

    private void convert(MemberTakeover own, TakeoverPlan agreed, ClusterContext cluster, Reconciler reconciler) {
        CompletableFuture<?> converted = cluster.inBackground(() -> own.convert(agreed))
                .thenAccept(copies -> copies.forEach(reconciler::offer))
                .thenCompose(offered -> createMemoryStreams(own, agreed, cluster, reconciler));
        run(cluster, Step.CONVERTING, converted, Step.ADOPTING);
    }

    private static CompletableFuture<?> createMemoryStreams(
            MemberTakeover own, TakeoverPlan agreed, ClusterContext cluster, Reconciler reconciler) {
        return CompletableFuture.allOf(agreed.streamsOf(cluster.self()).stream()
                .filter(stream -> stream.isInMemory() && cluster.catalog().find(keyOf(stream)) == null)
                .map(stream -> cluster.onControl(own.createInMemory(stream, cluster.hosting()))
                        .thenAccept(reconciler::offer))
                .toArray(CompletableFuture[]::new));
    }

    private void completeIfDone(MemberTakeover own, TakeoverPlan agreed, ClusterContext cluster) {
        if (state() == Step.ADOPTING) {
            moveTo(Step.WAITING);
        }
        if (!agreed.streams().keySet().stream().allMatch(server -> hasConverted(server, agreed, cluster.catalog()))) {
            return;
        }
        // A member may have lost its files after the plan was made.
        List<String> notArrived = agreed.streams().values().stream()
                .flatMap(List::stream)
                .filter(stream -> cluster.catalog().find(keyOf(stream)) == null)
                .map(AssignedStream::label)
                .toList();
        if (!notArrived.isEmpty() && ++reviewsWithoutAll < CATALOG_LAG_REVIEWS) {
            return;
        }
        CompletableFuture<?> stored =
                cluster.inBackground(() -> own.complete(agreed, notArrived)).thenAccept(rest -> plan = rest);
        run(cluster, Step.COMPLETING, stored, Step.DONE);
    }

    @Override
    protected void cleanUp() {
        reports.clear();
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
        if (files == null || hasEnded()) {
            return files == null && livePeers.isAnyTakingOver() ? OTHERS : null;
        }
        if (failure != null) {
            return failure;
        }
        if (plan == null && state() == Step.COMPARING) {
            List<AwaitedMember> awaited = awaitedMembers();
            return awaited.isEmpty()
                    ? "JetStream waits for '" + TakeoverPlan.authorFor(reports)
                            + "' to plan the takeover of the nats-server cluster: see its log"
                    : files.describe(awaited, reports.keySet());
        }
        return phase() == TakeoverPhase.WAITING ? OTHERS : files.progress();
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
}
