package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.JetStream;
import dev.natsbroker.broker.jetstream.engine.JetStreamSetup;
import dev.natsbroker.broker.jetstream.engine.PartitionSummary;
import dev.natsbroker.broker.jetstream.engine.StreamHosting;
import dev.natsbroker.broker.jetstream.engine.disk.StoreSizes;
import dev.natsbroker.broker.jetstream.meta.Catalog;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.Usage;
import dev.natsbroker.broker.jetstream.peer.Bootstrap;
import dev.natsbroker.broker.jetstream.peer.BootstrapRecord;
import dev.natsbroker.broker.jetstream.peer.Calls;
import dev.natsbroker.broker.jetstream.peer.Codec;
import dev.natsbroker.broker.jetstream.peer.HaAssets;
import dev.natsbroker.broker.jetstream.peer.Heartbeat;
import dev.natsbroker.broker.jetstream.peer.LivePeers;
import dev.natsbroker.broker.jetstream.peer.MetaEpoch;
import dev.natsbroker.broker.jetstream.peer.PeerReleases;
import dev.natsbroker.broker.jetstream.peer.PeerVitals;
import dev.natsbroker.broker.jetstream.peer.ReadAheadMemory;
import dev.natsbroker.broker.jetstream.peer.RecoveryStatus;
import dev.natsbroker.broker.jetstream.peer.ReleaseNumber;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.peer.ServerProfile;
import dev.natsbroker.broker.jetstream.peer.Topology;
import dev.natsbroker.broker.jetstream.replica.ReplicaBudgets;
import dev.natsbroker.broker.jetstream.replica.ReplicaContext;
import dev.natsbroker.broker.jetstream.takeover.MemberTakeover;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.vitals.AgreedClock;
import dev.natsbroker.broker.vitals.ClockOffsets;
import dev.natsbroker.broker.vitals.DiskVitals;
import dev.natsbroker.broker.vitals.PeerClocks;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Joins and leaves the JetStream cluster. Exchanges heartbeats with the other servers, bootstraps a cluster with them or joins theirs, and is
 * a {@link ClusterMember} from then on. Owned by the control lane, except where noted.
 */
public final class ClusterNode {
    private static final Duration BOOTSTRAP_TICK = Duration.ofMillis(50);
    private static final Duration TICK = Duration.ofMillis(500);
    private static final Duration WARNING_INTERVAL = Duration.ofSeconds(30);
    private static final Duration CLOCK_WARNING_INTERVAL = Duration.ofHours(1);
    /** Unchanged usage is resent after this many ticks, for servers that missed it. */
    private static final int USAGE_TICKS = 10;

    private final JetStream engine;
    private final StreamHosting hosting;
    private final JetStreamSetup setup;
    private final ClusterParts parts;
    private final StoreIdentity identity;
    private final String self;
    private final LivePeers livePeers;
    private final PeerReleases releases;
    private final Bootstrap bootstrap;
    private final PeerClocks clocks;
    private final BrokerClock machineClock;
    private final OtherClusters others;
    private final ClusterTakeover takeover;
    private final Map<String, Long> warnedAt = new HashMap<>();
    private Runnable listening = () -> {};
    private @Nullable ClusterMember member;
    private Heartbeat.Presence presence = Heartbeat.Presence.STAYING;
    private List<Usage> usage = List.of();
    private Map<String, Integer> replicatedConsumers = Map.of();
    private boolean isHeartbeatDue;
    private long ticks;

    /**
     * Takes over the streams of {@code engine}, before any account is enabled. Blocks on disk I/O; any thread may call it.
     *
     * @param clock the clock of {@code engine}
     * @param foreignFiles the files of nats-server to take over, if any
     * @throws IOException if the store belongs to another server, or cannot be written
     */
    public ClusterNode(JetStream engine, ClusterParts parts, AgreedClock clock, @Nullable MemberTakeover foreignFiles)
            throws IOException {
        this.engine = engine;
        this.hosting = engine.joinCluster();
        this.setup = hosting.setup();
        this.parts = parts;
        this.self = setup.server().name();
        this.identity = StoreIdentity.open(setup.disk(), hosting.directory(), self, setup.random());
        this.livePeers = new LivePeers(parts.clusterClock());
        this.releases = new PeerReleases(parts.network(), parts.clusterClock(), setup.log());
        this.takeover =
                new ClusterTakeover(setup.control().operations(), parts.clusterClock(), foreignFiles, livePeers);
        this.bootstrap = new Bootstrap(self, parts.clusterClock(), setup.random());
        this.machineClock = clock.machine();
        this.clocks = new PeerClocks(self, clock, parts.clusterClock()::nanoTime);
        this.others = new OtherClusters(parts.clusterClock());
    }

    /** Starts discovering the other servers. */
    public void start() {
        setup.log().info("Starting JetStream cluster");
        takeover.start();
        parts.network().start(setup.control(), this::greetUnheard);
        listening = parts.network()
                .listen(Heartbeat.TOPIC, (from, message) -> setup.control().execute(() -> hear(from, message)));
        BootstrapRecord bootstrapRecord = identity.bootstrapRecord();
        if (bootstrapRecord != null) {
            become(bootstrapRecord);
        }
        warnedAt.put("", parts.clusterClock().nanoTime());
        tick();
    }

    /** This server as a cluster member; null until it has joined. */
    public @Nullable ClusterMember member() {
        return member;
    }

    /** The vital signs that a server, which may be this one, has last reported. Thread-safe. */
    public PeerVitals vitalsOf(String server) {
        return livePeers.vitalsOf(server);
    }

    /** Thread-safe. */
    public ClockOffsets clockOffsets() {
        return clocks.offsets();
    }

    /** Whether the store belongs to a cluster. Thread-safe. */
    public boolean hasCluster() {
        return identity.bootstrapRecord() != null;
    }

    /** Whether the store belongs to the cluster of this server's hub. Thread-safe. */
    public boolean isExtension() {
        return identity.isExtension();
    }

    /** The names of the JetStream servers to which this one has routes. */
    public Set<String> routedServers() {
        return parts.topology().get().storing();
    }

    /** Retries and waits, using the cluster clock. */
    public Retries attempts() {
        return new Retries(parts.clusterClock(), setup.control());
    }

    /** The state for monitoring. Thread-safe. */
    public CompletableFuture<ClusterFigures> figures() {
        return setup.control()
                .ask(() -> member == null
                        ? ClusterFigures.unfounded(releases.outdated())
                        : member.monitor().figures(conflict()));
    }

    /** Why this server rejects requests: another cluster also receives them, or a takeover is in progress. Null if it does not. */
    public @Nullable String conflict() {
        String withOthers = others.conflict(livePeers);
        return withOthers != null ? withOthers : takeover.obstacle();
    }

    /** Whether the conflicting cluster answers the requests. */
    public boolean isAnsweredByOthers() {
        return others.answerRequests();
    }

    /** The streams of which this server has a follower replica. Thread-safe. */
    public CompletableFuture<List<FollowedStream>> followed(Predicate<StreamKey> wanted) {
        return setup.control()
                .submit(() -> member == null
                        ? CompletableFuture.completedFuture(List.<FollowedStream>of())
                        : member.monitor().followed(wanted));
    }

    /** The summaries of streams of one account from their leaders, by name. Any thread may call it. */
    public CompletableFuture<Map<String, PartitionSummary>> summaries(List<StreamRecord> streams) {
        return setup.control()
                .submit(() -> member == null
                        ? CompletableFuture.completedFuture(Map.<String, PartitionSummary>of())
                        : member.queries().summaries(streams));
    }

    /** Called when accounts have gained or lost JetStream, to start or stop their streams. */
    public void accountsChanged() {
        if (member != null) {
            report(member, false);
            member.reviewStreams();
        }
    }

    /** The same for some accounts. */
    public void accountsChanged(Collection<String> names) {
        ClusterMember present = member;
        if (present != null) {
            names.forEach(present::reviewAccount);
        }
    }

    private void tick() {
        if (presence == Heartbeat.Presence.GONE) {
            return;
        }
        ClusterMember present = member;
        parts.clusterClock().after(present == null ? BOOTSTRAP_TICK : TICK, setup.control(), this::tick);
        releases.review(routedServers());
        reviewClocks();
        if (present == null) {
            beat(null);
            seek();
            return;
        }
        report(present, ++ticks % USAGE_TICKS == 0);
        livePeers.forgetFormer(present.serverNames()).forEach(releases::forget);
        present.heard();
        present.review(takeover);
        String conflict = takeover.isWorking() ? others.conflict(livePeers) : conflict();
        if (conflict != null) {
            warn(" conflict", conflict.substring("JetStream ".length()));
        }
        if (ticks % 2 == 0) {
            present.review(shownPresence() == Heartbeat.Presence.LEAVING);
        }
    }

    private void reviewClocks() {
        if (member == null) {
            return; // it does not know yet how many make a majority
        }
        clocks.review(member.serverNames(), livePeers::isOnline);
        livePeers.noteWrongClocks(clocks.outvoted());
        ClockOffsets offsets = clocks.offsets();
        offsets.lastingDifferences(self)
                .forEach((server, offset) -> warn(
                        " clock of " + server,
                        "the clock of server '" + server + "' is " + ClockOffsets.text(offset)
                                + " this server's: synchronize the clocks of all servers",
                        CLOCK_WARNING_INTERVAL));
    }

    private void report(ClusterMember present, boolean repeatsUsage) {
        List<Usage> before = usage;
        usage = present.shares().count();
        replicatedConsumers = present.shares().countReplicatedConsumers();
        beat(repeatsUsage || !usage.equals(before) ? usage : null);
        present.shares().share();
    }

    /** Fails if a server of a stream that this one leads has reached its {@code max_ha_assets}. Called on the control lane. */
    public void requirePlaceForConsumer(StreamKey key) {
        ClusterMember present = member;
        if (present == null
                || livePeers.online().values().stream()
                        .allMatch(each -> each.haAssets().max() == 0)) {
            return;
        }
        report(present, false); // with the consumers that were created since the last heartbeat
        Catalog catalog = present.meta().catalog();
        for (String server : catalog.require(key).assignment().servers()) {
            if (!livePeers.hasPlaceForHaAsset(server, catalog.replicatedOn(server))) {
                warn(
                        " ha assets",
                        "server '" + server + "' has reached its max_ha_assets, so stream '" + key.account() + " > "
                                + key.name()
                                + "' gets no further replicated consumer: raise it, or delete streams or consumers");
                throw JetStreamError.INSUFFICIENT_RESOURCES.toException();
            }
        }
    }

    private Heartbeat.Presence shownPresence() {
        return presence == Heartbeat.Presence.STAYING
                        && member != null
                        && member.groups().isFull()
                ? Heartbeat.Presence.LEAVING
                : presence;
    }

    /** A replica that has just started needs all members quickly, to learn whether its disk is an old copy. They respond to a heartbeat. */
    private void greetUnheard() {
        if (presence != Heartbeat.Presence.GONE) {
            beatSoon();
        }
    }

    private void beatSoon() {
        if (!isHeartbeatDue) {
            isHeartbeatDue = true;
            setup.control().execute(() -> beat(null));
        }
    }

    private void beat(@Nullable List<Usage> changedUsage) {
        isHeartbeatDue = false;
        StoreSizes sizes = engine.sizes();
        Topology around = parts.topology().get();
        engine.storageWatch().inCluster(around.cluster());
        ServerProfile profile = new ServerProfile(
                identity.store(), around.cluster(), parts.tags().get(), sizes.memoryBytes(), sizes.fileBytes());
        Heartbeat own = new Heartbeat(
                profile,
                identity.bootstrapRecord(),
                bootstrap.backs(),
                member == null ? Map.of() : member.leads(),
                changedUsage,
                shownPresence(),
                machineClock.now().toEpochMilli(),
                identity.isExtension(),
                member == null ? Map.of() : member.groups().progress(),
                recoveryStatus(),
                ReleaseNumber.OWN.number(),
                new HaAssets(engine.options().limits().maxHaAssets(), replicatedConsumers),
                setup.server().id(),
                vitals(),
                List.copyOf(livePeers.online().keySet()));
        livePeers.heard(self, own);
        if (member != null) {
            member.noteLeaders();
        }
        // The servers of a hub bootstrap their cluster without their leaf nodes.
        if (own.bootstrapRecord() != null || !around.awaitsHub()) {
            parts.network().broadcast(Heartbeat.TOPIC, Codec.encode(own));
        }
    }

    private PeerVitals vitals() {
        DiskVitals disk = engine.diskVitals();
        return new PeerVitals(
                disk.syncs().recent().toMillis(),
                disk.syncs().isSlow(),
                disk.writeError() != null,
                clocks.outvoted().contains(self),
                clocks.agreedMillis());
    }

    private RecoveryStatus recoveryStatus() {
        ClusterMember present = member;
        return present == null
                ? RecoveryStatus.beforeJoining(takeover.phase())
                : new RecoveryStatus(
                        identity.epoch(),
                        present.meta().catalog().rescuedAt(),
                        others.includesAnyOf(present::serverNames),
                        conflict() != null,
                        takeover.phase());
    }

    private void hear(String from, byte[] message) {
        Heartbeat heartbeat;
        try {
            heartbeat = Codec.decode(ByteBuffer.wrap(message), Heartbeat.class);
        } catch (RuntimeException e) {
            warnIgnored(from, "its heartbeat cannot be read: run the same version on all servers");
            return;
        }
        if (from.equals(self)) {
            bootstrap.heardNamesake();
            warn(
                    from,
                    "another server is named '" + self + "', too: stop it, and give each server its own server_name");
            return;
        }
        boolean isAdmitted = releases.heard(from, heartbeat);
        if (OtherClusters.isForeign(heartbeat, identity)) {
            others.heard(from, heartbeat);
            warnIgnored(
                    from,
                    "it has the data of JetStream cluster "
                            + OtherClusters.nameOf(
                                    heartbeat.bootstrapRecord(),
                                    heartbeat.recovery().epoch())
                            + ", and this server that of "
                            + OtherClusters.nameOf(identity.bootstrapRecord(), identity.epoch())
                            + ": start the one that does not belong here with an empty store_dir");
        } else if (isAdmitted) {
            welcome(from, heartbeat);
        } else if (identity.epoch().isAfter(heartbeat.recovery().epoch())) {
            others.heard(from, heartbeat); // it cannot learn of the rescue, and so may follow a second meta leader
        }
    }

    private void warnIgnored(String server, String reason) {
        warn(server, "server '" + server + "' is ignored because " + reason);
    }

    private void welcome(String from, Heartbeat heartbeat) {
        boolean isNew = !livePeers.isOnline(from);
        livePeers.heard(from, heartbeat);
        clocks.heard(from, heartbeat.clockMillis(), heartbeat.vitals().agreedMillis());
        if (isNew) {
            reviewClocks(); // before this server can be elected with its vote
        }
        if (isNew && heartbeat.presence() != Heartbeat.Presence.GONE) {
            beat(usage);
        }
        if (member != null) {
            member.metaRescue().follow(heartbeat.recovery().epoch());
            member.heard();
        } else if (presence == Heartbeat.Presence.STAYING) {
            seek();
        }
    }

    private void seek() {
        if (releases.refusesAny()) {
            return; // that server may belong to a cluster, beside which no second one may be bootstrapped
        }
        Topology around = parts.topology().get();
        BootstrapRecord bootstrapRecord = bootstrap.consider(livePeers.online(), around);
        if (bootstrapRecord == null) {
            warn("", reasonToWait(around));
            return;
        }
        try {
            identity.join(bootstrapRecord, around.awaitsHub() && isOfHub(bootstrapRecord, around), latestEpoch());
            become(bootstrapRecord);
            beat(null);
        } catch (IOException e) {
            warn(
                    self,
                    "cannot record its cluster in " + hosting.directory() + "; check the disk and its free space: "
                            + e);
        }
    }

    /** A new server takes no part in earlier epochs. */
    private MetaEpoch latestEpoch() {
        return livePeers.online().values().stream()
                .map(other -> other.recovery().epoch())
                .reduce(MetaEpoch.FIRST, (latest, other) -> other.isAfter(latest) ? other : latest);
    }

    private String reasonToWait(Topology around) {
        if (Bootstrap.bootstrapRecordsOf(livePeers.online()).size() > 1) {
            return "does not know which cluster to join, because the servers "
                    + livePeers.online().keySet()
                    + " have the data of different ones: stop those that do not belong here";
        }
        if (around.awaitsHub()) {
            return "waits for the JetStream cluster of its hub: check the leaf node connection of the system account and that the domain is the same, or set"
                    + " extension_hint: no_extend to run JetStream independently";
        }
        return "waits for the other servers to bootstrap the cluster, " + around.connected() + " of "
                + around.expected()
                + " are connected: check the routes and gateways, and that all servers have the same system account and domain";
    }

    /** A cluster is not the hub's if a neighboring server has it as its own. */
    private boolean isOfHub(BootstrapRecord bootstrapRecord, Topology around) {
        return livePeers.online().values().stream()
                .noneMatch(other -> bootstrapRecord.equals(other.bootstrapRecord())
                        && !other.isExtension()
                        && other.profile().cluster().equals(around.cluster()));
    }

    private void become(BootstrapRecord bootstrapRecord) {
        setup.log()
                .info("JetStream: this server belongs to cluster " + bootstrapRecord.id() + ", bootstrapped by "
                        + new TreeSet<>(bootstrapRecord.initialMembers().keySet()));
        Calls calls = new Calls(
                self,
                bootstrapRecord.id(),
                parts.network(),
                parts.clusterClock(),
                setup.random().nextLong());
        ReplicaContext replicas = new ReplicaContext(
                self,
                parts.consensus(),
                calls,
                livePeers,
                parts.clusterClock(),
                setup.clock(),
                setup.disk(),
                setup.storage().background(),
                parts.checkpointBytes(),
                new ReplicaBudgets(parts.fullGroupsOnDisk()),
                new ReadAheadMemory(parts.heap()),
                setup.storage().journal().blobs(),
                setup.log());
        ClusterContext cluster =
                new ClusterContext(engine, hosting, parts, bootstrapRecord, replicas, new Catalog(), releases);
        member = new ClusterMember(cluster, identity, this::beatSoon);
        reviewClocks();
        takeover.joined(cluster);
        member.start();
    }

    private void warn(String about, String problem) {
        warn(about, problem, WARNING_INTERVAL);
    }

    private void warn(String about, String problem, Duration interval) {
        Long last = warnedAt.get(about);
        if (last == null || parts.clusterClock().hasPassed(interval, last)) {
            warnedAt.values().removeIf(at -> parts.clusterClock().hasPassed(CLOCK_WARNING_INTERVAL, at)); // the longest
            warnedAt.put(about, parts.clusterClock().nanoTime());
            setup.log().warn("JetStream: " + problem);
        }
    }

    /** Transfers this server's leaderships, now and whenever it is elected again. The server remains a follower. */
    public void leave() {
        presence = Heartbeat.Presence.LEAVING;
        beat(null);
        if (member != null) {
            member.leadership().resignAll(LeadershipTransfer.Departure.SHUTDOWN);
        }
    }

    /** Leaves, writes checkpoints and closes the logs. */
    public CompletableFuture<?> stop() {
        leave();
        return member == null
                ? CompletableFuture.completedFuture(true).thenRun(this::go)
                : CompletableFuture.allOf(takeover.stop(), member.close()).whenComplete((done, failure) -> go());
    }

    private void go() {
        presence = Heartbeat.Presence.GONE;
        beat(null);
        listening.run();
    }
}
