package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.cluster.LeadershipTransfer.Departure;
import dev.natsbroker.broker.jetstream.engine.ClusterAdvisory;
import dev.natsbroker.broker.jetstream.engine.JetStreamAccount;
import dev.natsbroker.broker.jetstream.engine.StreamEntry;
import dev.natsbroker.broker.jetstream.info.PeerInfo;
import dev.natsbroker.broker.jetstream.meta.CatalogChange;
import dev.natsbroker.broker.jetstream.meta.MetaContext;
import dev.natsbroker.broker.jetstream.meta.MetaGroup;
import dev.natsbroker.broker.jetstream.meta.MetaMaintenance;
import dev.natsbroker.broker.jetstream.meta.MoveDecisions;
import dev.natsbroker.broker.jetstream.meta.RescueDecisions;
import dev.natsbroker.broker.jetstream.meta.StepDownDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamDecisions;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import dev.natsbroker.broker.jetstream.peer.BootstrapRecord;
import dev.natsbroker.broker.jetstream.peer.Call;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.peer.ServerRecord;
import dev.natsbroker.broker.jetstream.replica.LeaderTerm;
import dev.natsbroker.broker.replication.GroupStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** A server that has joined its cluster: wires the components and dispatches events to them. Owned by the control lane. */
public final class ClusterMember implements MetaGroup.Listener {
    private static final Call<String, Long> STARTED = new Call<>("started", String.class, Long.class);
    private static final Duration RETRY = Duration.ofMillis(50);

    private final ClusterContext cluster;
    private final Runnable heartbeat;
    private final MetaContext meta;
    private final GroupMembership metaMembership;
    private final MetaRescue metaRescue;
    private final PairRecovery pairs;
    private final StoreIdentity identity;
    private final MetaMaintenance maintenance;
    private final StreamOwners streamOwners;
    private final Reconciler reconciler;
    private final Groups groups;
    private final LeadershipTransfer leadership;
    private final LeaderReturns returns;
    private final RequestHandover requests;
    private final Rebalancing rebalancing;
    private final ClusterAccountUsage shares;
    private final StreamQueries queries;
    private final Elections elections;
    private final AwaitedStreams awaited;
    private final ClusterPartitions partitions;
    private final Handovers handovers;
    private final RequestClients clients;
    private final ClusterMonitor monitor;
    private boolean isRemoved;
    private boolean isClosed;

    /** @param heartbeat schedules a heartbeat that announces what this server leads */
    ClusterMember(ClusterContext cluster, StoreIdentity identity, Runnable heartbeat) {
        this.cluster = cluster;
        this.heartbeat = heartbeat;
        BootstrapRecord bootstrapRecord = cluster.bootstrapRecord();
        MetaGroup group = new MetaGroup(cluster.catalog(), cluster.control(), this);
        this.identity = identity;
        this.meta = new MetaContext(
                cluster.catalog(),
                group,
                cluster.livePeers(),
                cluster.hosting().setup().clock(),
                cluster.engine().options().uniqueTag(),
                cluster.hosting().laneCount());
        this.metaRescue = new MetaRescue(cluster, identity, group, heartbeat);
        this.metaMembership = metaRescue.membership();
        this.pairs = new PairRecovery(cluster, meta);
        this.maintenance = new MetaMaintenance(meta, bootstrapRecord, cluster.clusterClock());
        this.streamOwners = new StreamOwners(cluster);
        this.reconciler = new Reconciler(cluster, streamOwners, heartbeat);
        this.groups = new Groups(cluster, identity, streamOwners, this::reviewStreams, this::reviewStream);
        this.shares = new ClusterAccountUsage(cluster, groups);
        this.queries = new StreamQueries(cluster, streamOwners, reconciler, groups);
        this.leadership = new LeadershipTransfer(
                cluster, streamOwners, queries, group, metaMembership, this::reviewStreams, this::reviewStream);
        this.elections = new Elections(cluster);
        this.returns = new LeaderReturns(cluster, group, metaMembership, streamOwners, leadership);
        this.requests = new RequestHandover(cluster, elections);
        this.rebalancing = new Rebalancing(cluster, meta, queries);
        this.awaited = new AwaitedStreams(cluster, elections);
        this.partitions = new ClusterPartitions(cluster, streamOwners, elections);
        this.handovers = new Handovers(cluster, streamOwners, elections);
        this.clients = new RequestClients(cluster);
        this.monitor = new ClusterMonitor(cluster, metaRescue, groups, streamOwners, reconciler);
    }

    void start() {
        cluster.answer(STARTED, new MoveDecisions(meta)::serverStarted);
        cluster.answer(Reconciler.ADOPT, new StreamDecisions(meta)::adopt);
        new MoveCalls(cluster, streamOwners, groups, this::reviewStream).start(new MoveDecisions(meta));
        leadership.start(new StepDownDecisions(meta));
        new RequestDrain(cluster).start();
        new GatewayInterest(cluster).start();
        returns.start();
        requests.start();
        queries.start();
        handovers.start();
        clients.start();
        cluster.answer(StreamRescue.Inventory.CALL, id -> StreamRescue.Inventory.of(cluster, groups.require(id)));
        metaRescue.start();
        cluster.answer(ReplicaRank.CALL, this::rankIn);
        metaMembership.open();
        fenceLocalStreams();
    }

    private CompletableFuture<ReplicaRank> rankIn(long group) {
        Groups.Joined joined = groups.joined().get(group);
        GroupMembership membership =
                group == MetaGroup.ID ? metaMembership : joined == null ? null : joined.membership();
        return membership == null || !membership.isOpen() || isClosed
                ? Retries.unavailable()
                : CompletableFuture.completedFuture(ReplicaRank.of(cluster.self(), identity.store(), membership));
    }

    private void fenceLocalStreams() {
        cluster.askMetaLeader(STARTED, cluster.self()).whenComplete((revision, failure) -> {
            if (failure == null) {
                streamOwners.local().fence(revision);
                reviewStreams();
            } else if (!isClosed) {
                cluster.after(RETRY, this::fenceLocalStreams);
            }
        });
    }

    /** The context for the meta leader's decisions. */
    public MetaContext meta() {
        return meta;
    }

    /** Adds and removes servers. */
    public MetaMaintenance maintenance() {
        return maintenance;
    }

    /** Continues the meta group without a majority. */
    public MetaRescue metaRescue() {
        return metaRescue;
    }

    /**
     * Continues the group of a stream without a majority; called on the meta leader.
     *
     * @param server whose replica is to continue; empty for the best one
     * @param isDryRun whether only to report what would happen
     * @return fails with 10224 if the stream needs no rescue, or none is possible
     */
    public CompletableFuture<RescueReport> rescue(StreamKey key, String server, boolean isDryRun) {
        StreamRescue rescue = new StreamRescue(cluster, new RescueDecisions(meta), key, server, isDryRun);
        rescue.start();
        return rescue.result().thenApply(done -> rescue.report());
    }

    /** The servers of this cluster as far as this one knows. */
    Set<String> serverNames() {
        Set<String> known = cluster.catalog().serverNames(false);
        return known.isEmpty() ? cluster.bootstrapRecord().initialMembers().keySet() : known;
    }

    /** Transfers this server's leaderships. */
    public LeadershipTransfer leadership() {
        return leadership;
    }

    /** Evens out the replicas of the servers. */
    public Rebalancing rebalancing() {
        return rebalancing;
    }

    /** Passes API requests from a leader to its successor. */
    public RequestHandover requests() {
        return requests;
    }

    /** Queries streams on whichever server runs them. */
    public StreamQueries queries() {
        return queries;
    }

    /** Knows which groups are worth waiting for. */
    public Elections elections() {
        return elections;
    }

    /** Identifies the client that sent a request. */
    public RequestClients clients() {
        return clients;
    }

    /** Builds stream infos from the catalog, without querying the streams' servers. */
    public ClusterInfos infos() {
        return new ClusterInfos(cluster);
    }

    /** See {@link GatewayInterest}. */
    public CompletableFuture<?> awaitGatewayInterest() {
        return new GatewayInterest(cluster).await();
    }

    /** Hands a stream that this server has restored to the cluster for adoption. */
    public CompletableFuture<Void> adopt(StreamEntry restored) {
        return cluster.onControl(cluster.hosting().takeOver(restored)).thenAccept(reconciler::offer);
    }

    Groups groups() {
        return groups;
    }

    /** Has the takeover of a nats-server cluster begin its next step. */
    void review(ClusterTakeover takeover) {
        takeover.review(cluster, reconciler);
    }

    ClusterAccountUsage shares() {
        return shares;
    }

    ClusterMonitor monitor() {
        return monitor;
    }

    /** The groups whose streams this server serves, with their terms. */
    Map<Long, Long> leads() {
        Map<Long, Long> terms = new TreeMap<>();
        streamOwners.led().forEach((id, streamOwner) -> {
            if (streamOwner.isServing() && !streamOwner.isResting()) {
                terms.put(id, streamOwner.term());
            }
        });
        LeaderTerm term = meta.group().term();
        if (term != null) {
            terms.put(MetaGroup.ID, term.number());
        }
        return terms;
    }

    private void reviewStream(StreamKey key) {
        reconciler.review(List.of(key));
    }

    private void updateCaptured(StreamKey key) {
        JetStreamAccount account = cluster.engine().account(key.account());
        StreamRecord stream = cluster.catalog().find(key);
        if (account != null) {
            account.core().streamNames().set(key.name(), stream != null);
            account.core()
                    .describeStream(
                            key.name(),
                            stream == null ? Map.of() : stream.config().metadata());
            account.core()
                    .captured()
                    .ofStream(
                            key.name(),
                            stream == null ? List.of() : stream.config().subjects(),
                            stream != null && stream.config().allowMsgSchedules());
            account.heap()
                    .countStream(
                            key.name(),
                            stream == null ? null : stream.config(),
                            stream != null && stream.assignment().servers().contains(cluster.self()));
        }
    }

    /** Called when stream owners or accounts have changed. */
    void reviewStreams() {
        reconciler.reviewAll();
        groups.reviewReads();
        awaited.review();
        partitions.review();
        cluster.catalog().streams().forEach(stream -> updateCaptured(stream.key()));
        heartbeat.run();
    }

    /** Applies the limits of one account, and starts or stops its streams. */
    void reviewAccount(String name) {
        JetStreamAccount account = cluster.engine().account(name);
        if (account != null) {
            shares.share(account);
        }
        List<StreamRecord> streams = cluster.catalog().streamsOf(name);
        List<StreamKey> keys = streams.stream().map(StreamRecord::key).toList();
        if (!keys.isEmpty()) {
            reconciler.review(keys);
            groups.reviewReads(streams);
            keys.forEach(awaited::update);
            keys.forEach(this::updateCaptured);
            heartbeat.run();
        }
        if (account != null) {
            partitions.review(List.of(account));
        }
    }

    /** Called when this server's own heartbeat was recorded: even a short term of its own ends a leaderless period. */
    void noteLeaders() {
        elections.noteLeaders();
        groups.noteLeaders();
    }

    /** Called when another server's heartbeat was recorded. */
    void heard() {
        partitions.review();
        maintenance.enterServers();
        noteLeaders();
        if (streamOwners.led().values().stream().anyMatch(ReplicatedStreamOwner::reviewHold)) {
            reviewStreams();
        }
    }

    /** Called about once a second. */
    void review(boolean isLeaving) {
        updateVoters();
        maintenance.review();
        rebalancing.review();
        returns.review();
        pairs.review();
        metaRescue.review();
        groups.review();
        cluster.control().operations().review(cluster.log());
        if (isRemoved) {
            leadership.resignAll(Departure.REMOVAL);
        } else if (isLeaving) {
            leadership.resignAll(groups.isFull() ? Departure.DISK_FULL : Departure.SHUTDOWN);
        } else {
            leadership.leaveMetaToHub();
            leadership.leaveToCompleteReplicas();
            leadership.leaveToQuickDisks();
        }
    }

    @Override
    public void changed(CatalogChange change) {
        if (!change.servers().isEmpty()) {
            serversChanged();
        }
        List<StreamKey> keys = new ArrayList<>(change.removedStreams());
        change.streams().forEach(stream -> keys.add(stream.key()));
        groups.follow(change, keys);
        keys.forEach(awaited::update);
        keys.forEach(partitions::update);
        partitions.review();
        keys.forEach(this::updateCaptured);
        handovers.review(change.removedStreams());
        reconciler.review(keys);
        if (!change.rescues().isEmpty()) {
            reviewStreams();
        }
    }

    /** A removed server that runs has to follow the catalog for as long as it holds streams: they could not move otherwise. */
    private void updateVoters() {
        Set<String> staying = new HashSet<>();
        Set<String> leaving = new HashSet<>();
        for (ServerRecord server : cluster.catalog().servers().values()) {
            boolean stays = !server.removed()
                    || cluster.livePeers().isOnline(server.name())
                            && cluster.catalog().isUsed(server);
            (stays ? staying : leaving).add(server.name());
        }
        if (!staying.isEmpty()) {
            metaMembership.members(staying, leaving);
        }
    }

    private void serversChanged() {
        updateVoters();
        // A server that has started again learns of the removal of an earlier run.
        ServerRecord own = cluster.catalog().servers().get(cluster.self());
        boolean wasRemoved = isRemoved;
        isRemoved =
                own != null && own.excludes(identity.store(), cluster.server().id());
        if (isRemoved && !wasRemoved) {
            cluster.log()
                    .warn(
                            "JetStream: this server was removed from the cluster. Stop it when its streams have moved to other servers");
            cluster.advisories().publish(null, ClusterAdvisory.serverRemoved(cluster.server(), cluster.name()));
        }
    }

    @Override
    public void roleChanged() {
        if (meta.group().isLeader()) {
            cluster.log().info("Self is new JetStream cluster metadata leader");
            serversChanged();
            maintenance.enterServers();
            GroupStatus status = metaMembership.status().log();
            List<PeerInfo> others = infos().replicas(status.voters(), cluster.self(), status);
            cluster.advisories()
                    .publish(null, ClusterAdvisory.metaLeaderElected(cluster.self(), others, cluster.name()));
        }
        heartbeat.run();
    }

    /** Transfers this server's leaderships, writes checkpoints and closes the logs. */
    CompletableFuture<?> close() {
        isClosed = true;
        reconciler.stop();
        metaRescue.close();
        awaited.stopGets();
        return CompletableFuture.allOf(groups.stopReads(), leadership.resignAtOnce())
                .thenCompose(resigned -> CompletableFuture.allOf(handovers.close(), requests.close()))
                .thenCompose(handedOver -> CompletableFuture.allOf(groups.close(), metaMembership.close()))
                .whenComplete((done, failure) -> cluster.replicas().calls().close());
    }
}
