package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.GroupStatus;
import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.ReplicatedLog;
import dev.natsbroker.broker.replication.log.LogBase;
import dev.natsbroker.broker.replication.log.LogIndex;
import dev.natsbroker.broker.replication.log.LogStore;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.ratis.proto.RaftProtos.RequestVoteReplyProto;
import org.apache.ratis.proto.RaftProtos.RequestVoteRequestProto;
import org.apache.ratis.proto.RaftProtos.StartLeaderElectionRequestProto;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.server.leader.LeaderState;
import org.apache.ratis.server.leader.LogAppender;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/** One run of a Ratis server on an open log: connects it with the transport, the log and the owner. Owned by the worker. */
final class RaftNode implements PeerRpc.Sender {

    /** Is notified on the worker why a node has stopped, and closes it. */
    interface Owner {

        void failed(Throwable cause);

        /** @param base where the log is to continue; null to keep the log */
        void restart(@Nullable LogBase base);
    }

    final NodeTasks tasks;
    final GroupProgress progress;
    final LogCompaction compaction;
    final Followers followers;
    final LeaderRole leaderRole;
    final Proposals proposals;

    private final GroupContext group;
    private final LogStore store;
    private final Owner owner;
    private final PacketSender wire;
    private final RollbackDetector oldCopies;
    private final RatisServer ratis;
    private final LogPlug plug;
    private final RatisFaults faults;
    private final Syncer syncer;
    private final ElectionGate gate;
    private final VoteRequests voteRequests;
    private final Candidacy candidacy;
    private final LeaderChanges leaderChanges;
    private final Voter voter;
    private final MembershipChanges changes;
    private boolean areElectionsPaused;
    private Runnable stopListening = () -> {};

    RaftNode(GroupContext group, LogStore store, RaftPeerId self, Owner owner) throws IOException {
        RaftGroupId groupId = Peers.groupIdOf(group.membership);
        this.group = group;
        this.store = store;
        this.owner = owner;
        this.tasks = new NodeTasks(group.worker, group.background, owner::failed);
        EarlierLeases leases = EarlierLeases.open(group, tasks, store);
        this.progress = new GroupProgress(group.host.tuning());
        this.compaction = new LogCompaction(group, tasks, store, progress);
        this.oldCopies = new RollbackDetector(group, tasks, store, self, this::sendStamp, this::reviewSoon);
        this.wire = new PacketSender(
                group.host.network(),
                group.topic,
                ProtoUtils.toRaftGroupIdProtoBuilder(groupId).build(),
                self,
                oldCopies::stampFor);
        this.ratis = new RatisServer(
                self,
                groupId,
                RatisSettings.properties(group.host.tuning(), group.membership.directory(), isFirstLeader()),
                new GroupStateMachine(group.events, this::reportMembers, this::reviewSoon),
                new PeerRpc(this));
        this.plug = new LogPlug(ratis.division());
        this.faults = new RatisFaults(ratis, plug);
        this.syncer = new Syncer(group, tasks, store, this::synced);
        this.gate = new ElectionGate(group, oldCopies, progress, syncer, leases);
        this.voteRequests = new VoteRequests(group, ratis, wire, gate);
        this.candidacy = new Candidacy(group, ratis, store, wire, voteRequests);
        this.leaderChanges = new LeaderChanges(group, progress);
        this.voter = new Voter(ratis, faults, store, wire, gate, progress, leaderChanges);
        this.followers = new Followers(group, tasks, ratis, store, progress, syncer);
        this.proposals = new Proposals(ratis, store, group.events);
        this.leaderRole = new LeaderRole(group, tasks, ratis, wire, followers, syncer, leaderChanges);
        this.changes = new MembershipChanges(group, ratis, wire, followers, leaderRole);
    }

    void start(RaftStorage scratch) throws IOException {
        LogIndex logIndex = store.logIndex();
        LogPosition checkpoint = group.checkpoint();
        group.events.committed(
                logIndex.contains(checkpoint)
                        ? checkpoint.index()
                        : logIndex.base().index());
        long committed = group.events.committedIn(store);
        RaftLog log = new StoredRaftLog(
                ratis.division(),
                store,
                syncer,
                candidacy,
                plug,
                committed,
                group.events,
                tasks,
                followers,
                group.recent);
        log.open(committed, entry -> {});
        plug.install(log, scratch);
        syncer.start();
        ratis.start();
        faults.voteWhileBeingAdmitted();
        var appends = new AppendHandler(group, ratis, store, syncer, wire, progress, this::restart);
        var receiver = new PacketReceiver(
                group, tasks, ratis, oldCopies, gate, appends, followers, voter, voteRequests, candidacy, changes);
        stopListening = group.host.network().listen(group.topic, receiver);
        tasks.execute(this::tick);
    }

    /** Ratis would take members that it knows any earlier for the founders of a new group, and refuse those of an unfinished change. */
    private void reportMembers() {
        store.logIndex().members().values().forEach(plug::addConfiguration);
        oldCopies.members(ratis.members());
    }

    void close() throws IOException {
        tasks.stop();
        stopListening.run();
        leaderChanges.closed();
        group.events.deposed();
        syncer.stop();
        ratis.close();
    }

    private void restart(@Nullable LogBase base) {
        if (tasks.stop()) {
            owner.restart(base);
        }
    }

    private void tick() throws IOException {
        if (!isFitToGoOn()) {
            restart(null);
            return;
        }
        boolean hasLeader = leader() != null;
        progress.tick();
        voter.tick();
        followers.tick();
        compaction.tick();
        review();
        proposals.writeWaiting();
        changes.tick(hasLeader);
        oldCopies.members(ratis.members());
        oldCopies.tick(hasLeader);
        tasks.schedule(this::tick, group.nanos(1));
    }

    /**
     * Ratis shuts down when it stands for election and finds that it is not a member, but this replica must still vote and request admission.
     * So a known non-member does not stand. One that became a candidate meanwhile would remain one, without an election.
     */
    private boolean isFitToGoOn() throws IOException {
        boolean isMember = ratis.isMember();
        if (!ratis.info().isAlive()) {
            if (isMember && !voteRequests.wasToldToShutDown()) {
                throw new IllegalStateException("Ratis has shut down");
            }
            return false;
        }
        if (areElectionsPaused != isMember) {
            return true;
        }
        areElectionsPaused = !isMember;
        ratis.pauseElections(areElectionsPaused);
        return areElectionsPaused || !ratis.info().isCandidate();
    }

    /** Acts on a change of the replica's role or eligibility. For any thread. */
    void reviewSoon() {
        tasks.execute(this::review);
    }

    private void review() throws IOException {
        leaderRole.review();
        if (needsNoTimeout() && group.isEligible && ratis.info().isFollower()) {
            ratis.startElection(StartLeaderElectionRequestProto.newBuilder()
                    .setServerRequest(wire.address(ratis.self(), ratis.self()))
                    .setLeaderLastEntry(Protos.of(store.logIndex().last()))
                    .build());
        }
    }

    /**
     * Neither case can disrupt a leader: the first leader stands only once, for the earliest term that can have one. It waits until the others
     * run, because a round without replies would cost it a whole election timeout.
     */
    private boolean needsNoTimeout() {
        return ratis.isAlone() || (isFirstLeader() && BootstrapEntry.isUntouched(store) && gate.mayAskForVotes());
    }

    private boolean isFirstLeader() {
        return group.host.name().equals(group.membership.firstLeader());
    }

    // The following methods are for any thread.

    @Override
    public LogAppender newAppender(LeaderState leader, FollowerInfo follower) {
        var parts = new PipelinedAppender.Parts(group, tasks, ratis, store, wire, progress, followers);
        return new PipelinedAppender(parts, leader, follower);
    }

    @Override
    public RequestVoteReplyProto requestVote(RequestVoteRequestProto request) throws IOException {
        return voteRequests.ask(request);
    }

    @Override
    public void requestTakeOver(StartLeaderElectionRequestProto request) {
        leaderRole.sendTakeOver(request);
    }

    private void sendStamp(RaftPeerId member) {
        wire.send(Packet.Kind.GENERATION, member, List.of());
    }

    private void synced() {
        if (ratis.info().isLeader() && followers.mayAwaitLeader()) {
            plug.flushed();
        }
    }

    LogStore store() {
        return store;
    }

    /** See {@link ReplicatedLog#lease}. */
    Duration lease() {
        long left = followers.leaseNanos();
        return ratis.info().isLeader() && left > 0 ? Duration.ofNanos(left) : Duration.ZERO;
    }

    /** The name of the leader, if it has made contact recently. */
    @Nullable
    String leader() {
        if (ratis.info().isLeader()) {
            return group.host.name();
        }
        RaftPeerId leader = ratis.info().getLeaderId();
        return leader != null && progress.hearsLeader() ? Peers.serverOf(leader) : null;
    }

    GroupStatus status() {
        long committed = Math.max(group.events.committed(), progress.committedAtLeader());
        Set<String> voters = voters();
        String leader = leader();
        String problem = leader != null || voters.contains(group.host.name())
                ? null
                : group.line("has not admitted this server yet: start a majority of its other members");
        List<GroupStatus.Follower> others =
                followers.voters().map(follower -> follower.status(committed)).toList();
        return new GroupStatus(ratis.info().getCurrentTerm(), leader, committed, voters, others, problem, stored());
    }

    private Set<String> voters() {
        List<RaftPeerId> before = ratis.previousMembers();
        boolean isBeingAdmitted = !before.isEmpty() && !before.contains(ratis.self());
        Set<String> voters = new TreeSet<>();
        for (RaftPeerId member : ratis.members()) {
            String name = Peers.serverOf(member);
            if (!name.equals(group.host.name()) || (member.equals(ratis.self()) && !isBeingAdmitted)) {
                voters.add(name);
            }
        }
        return voters;
    }

    private GroupStatus.Stored stored() {
        LogIndex logIndex = store.logIndex();
        String votedFor = Peers.serverOf(RaftPeerId.valueOf(store.vote().candidate()));
        return new GroupStatus.Stored(logIndex.base().index() + 1, logIndex.last(), store.bytes(), votedFor);
    }
}
