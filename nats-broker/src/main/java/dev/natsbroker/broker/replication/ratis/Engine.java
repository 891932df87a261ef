package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.GroupStatus;
import dev.natsbroker.broker.replication.LogMark;
import dev.natsbroker.broker.replication.log.Base;
import dev.natsbroker.broker.replication.log.LogStore;
import dev.natsbroker.broker.replication.log.Outline;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.ProtoUtils;
import org.jspecify.annotations.Nullable;

/** One run of a Ratis server on an open log, and the parts around it, which find each other here. Owned by the worker. */
final class Engine {

    /** Work for the worker; if it fails, the engine does. */
    interface Task {
        void run() throws IOException;
    }

    /** Learns on the worker why an engine has ended, and closes it. */
    interface Keeper {
        void failed(Throwable cause);

        void restartAfter(Base base);
    }

    final Seat seat;
    final LogStore store;
    final Witness witness;
    final Wire wire;
    final RaftServer server;
    final RaftServer.Division division;
    final RatisInternals internals;
    final Syncer syncer;
    final Ballots ballots;
    final Elections elections;
    final Leadership leadership;
    final Succession succession;
    final Admissions admissions;

    /** What a leader has said last; a follower that is far behind has much less. */
    volatile long committedAtLeader = LogMark.START.index();

    /** The index of the oldest checkpoint among the members, as far as this one has heard. */
    volatile long oldestCheckpoint = -1;

    private final Keeper keeper;
    private final AtomicBoolean isRunning = new AtomicBoolean(true);
    private Runnable stopListening = () -> {};

    Engine(Seat seat, LogStore store, Keeper keeper) throws IOException {
        RaftPeerId self = Peers.idOf(seat.host.name(), store.incarnation());
        RaftGroup group = Peers.firstGroup(seat.membership, self);
        this.seat = seat;
        this.store = store;
        this.keeper = keeper;
        this.witness = new Witness(this);
        this.wire = new Wire(
                seat.host.network(),
                seat.topic,
                ProtoUtils.toRaftGroupIdProtoBuilder(group.getGroupId()).build(),
                self,
                witness::stampFor);
        this.server = RaftServer.newBuilder()
                .setServerId(self)
                .setGroup(group)
                .setStateMachine(new RoleWatcher(this))
                .setProperties(RatisSettings.properties(seat.host.tuning(), seat.membership.directory()))
                .setParameters(PeerRpcType.parametersOf(new PeerRpc(this)))
                .setThreadGroup(Thread.currentThread().getThreadGroup())
                .build();
        this.division = server.getDivision(group.getGroupId());
        this.internals = new RatisInternals(division);
        this.syncer = new Syncer(this);
        this.ballots = new Ballots(this);
        this.elections = new Elections(this);
        this.leadership = new Leadership(this);
        this.succession = new Succession(this);
        this.admissions = new Admissions(this);
    }

    void start(RaftStorage scratch) throws IOException {
        Outline outline = store.outline();
        LogMark checkpoint = seat.checkpoint();
        seat.events.committed(
                outline.contains(checkpoint)
                        ? checkpoint.index()
                        : outline.base().index());
        RaftLog log = new StoredRaftLog(this, seat.events.committed(), server.getProperties());
        log.open(seat.events.committed(), entry -> {});
        internals.use(log, scratch);
        outline.members().values().forEach(internals::knowMembers);
        internals.allowElections(false);
        witness.review();
        syncer.start();
        internals.start();
        stopListening = seat.host.network().listen(seat.topic, new Reception(this));
        execute(this::tick);
    }

    private void tick() throws IOException {
        if (!info().isAlive()) {
            throw new IllegalStateException("Ratis has shut down");
        }
        elections.tick();
        leadership.tick();
        succession.tick();
        admissions.tick();
        witness.tick();
        schedule(this::tick, tuning().nanos(1));
    }

    void close() throws IOException {
        isRunning.set(false);
        stopListening.run();
        seat.events.deposed();
        syncer.stop();
        server.close();
    }

    void restartAfter(Base base) {
        if (isRunning.compareAndSet(true, false)) {
            keeper.restartAfter(base);
        }
    }

    // What follows is for any thread.

    void execute(Task task) {
        seat.worker.execute(() -> run(task));
    }

    void execute(BooleanSupplier isQuick, Task task) {
        seat.worker.execute(isQuick, () -> run(task));
    }

    void schedule(Task task, long nanos) {
        seat.worker.schedule(() -> run(task), nanos);
    }

    /** For a task that waits for the device and needs nothing that the worker owns. */
    void inBackground(Task task) {
        seat.background.execute(() -> run(task));
    }

    private void run(Task task) {
        try {
            if (isRunning()) {
                task.run();
            }
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            fail(e);
        }
    }

    /** From now on the engine answers nobody. */
    void fail(Throwable cause) {
        if (isRunning.compareAndSet(true, false)) {
            seat.worker.execute(() -> keeper.failed(cause));
        }
    }

    boolean isRunning() {
        return isRunning.get();
    }

    Tuning tuning() {
        return seat.host.tuning();
    }

    DivisionInfo info() {
        return division.getInfo();
    }

    /** The name of the server that leads, if it has been heard of lately. */
    @Nullable
    String leader() {
        RaftPeerId leader = info().getLeaderId();
        return leader != null && (info().isLeader() || elections.hearsLeader()) ? Peers.serverOf(leader) : null;
    }

    private boolean isBeingAdmitted() {
        List<RaftPeerId> before = Peers.idsOf(division.getRaftConf().getPreviousPeers());
        return !before.isEmpty() && !before.contains(wire.self());
    }

    GroupStatus status() {
        long committed = Math.max(seat.events.committed(), committedAtLeader);
        Set<String> voters = new TreeSet<>();
        for (RaftPeer member : division.getRaftConf().getCurrentPeers()) {
            String name = Peers.serverOf(member.getId());
            if (!name.equals(seat.host.name()) || (member.getId().equals(wire.self()) && !isBeingAdmitted())) {
                voters.add(name);
            }
        }
        String leader = leader();
        String trouble = leader != null || voters.contains(seat.host.name())
                ? null
                : seat.line("has not admitted this server yet: start a majority of its other members");
        List<GroupStatus.Follower> followers =
                leadership.voters().map(feed -> feed.status(committed)).toList();
        return new GroupStatus(info().getCurrentTerm(), leader, committed, voters, followers, trouble, stored());
    }

    private GroupStatus.Stored stored() {
        Outline outline = store.outline();
        String votedFor = Peers.serverOf(RaftPeerId.valueOf(store.vote().candidate()));
        return new GroupStatus.Stored(outline.base().index() + 1, outline.last(), store.bytes(), votedFor);
    }
}
