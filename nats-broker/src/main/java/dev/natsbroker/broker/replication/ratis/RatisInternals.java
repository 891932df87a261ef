package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.log.Entry;
import dev.natsbroker.broker.runtime.ForeignLock;
import java.io.IOException;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.atomic.AtomicReference;
import javax.management.ObjectName;
import org.apache.ratis.proto.RaftProtos.AppendEntriesReplyProto;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.RaftServerAsynchronousProtocol;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.util.JvmPauseMonitor;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Everything that is used of Ratis beyond its public API, which has no way to give it another log or to time its elections. All members are
 * looked up before a replica starts, so a version without one of them fails every test. Thread-safe.
 */
final class RatisInternals {
    private static final String SERVER = "server.impl.RaftServerImpl";
    private static final String STATE = "server.impl.ServerState";

    private static final Field STATE_OF_SERVER = field(SERVER, "state");
    private static final Field ROLE_OF_SERVER = field(SERVER, "role");
    private static final Field EXECUTOR = field(SERVER, "serverExecutor");
    private static final Field LEADER = field("server.impl.RoleInfo", "leaderState");
    private static final Field BEAN = field(SERVER, "jmxAdapter");
    private static final Field BEAN_NAME = field("util.JmxRegister", "registeredName");
    private static final Field PAUSE_MONITOR = field("server.impl.RaftServerProxy", "pauseMonitor");
    private static final Field LOG = field(STATE, "log");
    private static final Field STORAGE = field(STATE, "raftStorage");
    private static final Field MEMOIZED = field("util.MemoizedBase", "value");
    private static final Method SET_MEMBERS = method(STATE, "setRaftConf", LogEntryProto.class);
    private static final Method SET_LEADER = method(STATE, "setLeader", RaftPeerId.class, Object.class);
    private static final Method START_AS_PEER = method(SERVER, "startAsPeer", RaftPeerRole.class);
    private static final Method UPDATE_COMMIT = method("server.impl.LeaderStateImpl", "updateCommit");
    private static final Method TO_CANDIDATE = method(SERVER, "changeToCandidate", boolean.class);
    private static final Method TO_FOLLOWER =
            method(SERVER, "changeToFollowerAndPersistMetadata", long.class, boolean.class, Object.class);
    private static final Method PAUSE_ELECTIONS =
            method("server.impl.RoleInfo", "setLeaderElectionPause", boolean.class);

    private final RaftServer.Division division;

    RatisInternals(RaftServer.Division division) {
        this.division = division;
    }

    /** Before the start: Ratis makes its log and storage when it first needs them, and finds them made. */
    void use(RaftLog log, RaftStorage storage) {
        Object state = get(STATE_OF_SERVER, division);
        set(MEMOIZED, get(LOG, state), log);
        set(MEMOIZED, get(STORAGE, state), storage);
    }

    /** Starts Ratis without its JMX bean, for which the JVM would set up all of its own, and without its thread that looks for pauses. */
    void start() throws IOException {
        answerWithoutThread();
        set(BEAN_NAME, get(BEAN, division), ObjectName.WILDCARD);
        division.getRaftServer().start();
        set(BEAN_NAME, get(BEAN, division), null);
        ((JvmPauseMonitor) get(PAUSE_MONITOR, division.getRaftServer())).stop();
        voteInAnyCase();
    }

    /** What the server would pass on to its only group. */
    CompletableFuture<AppendEntriesReplyProto> append(AppendEntriesRequestProto request) {
        try {
            return ((RaftServerAsynchronousProtocol) division).appendEntriesAsync(request);
        } catch (IOException refused) {
            return CompletableFuture.failedFuture(refused);
        }
    }

    /** Tells of an entry in the log that names the members. */
    void knowMembers(Entry members) {
        call(SET_MEMBERS, get(STATE_OF_SERVER, division), Protos.of(members));
    }

    /** Ratis lets a member that starts in the middle of its own admission or removal wait for a leader, whose election may need its vote. */
    private void voteInAnyCase() {
        if (division.getInfo().getLifeCycleState() == LifeCycle.State.STARTING) {
            call(START_AS_PEER, division, RaftPeerRole.FOLLOWER);
        }
    }

    /** Ratis would wake a thread of a pool for each answer to the leader. A pool that is shut down leaves that to its handler. */
    private void answerWithoutThread() {
        ThreadPoolExecutor pool = (ThreadPoolExecutor) get(EXECUTOR, division);
        pool.setRejectedExecutionHandler((task, unused) -> task.run());
        pool.shutdown();
    }

    /** Lets a leader look whether more is committed, as its own thread would after it was woken. */
    void updateCommit() {
        if (division.getInfo().isLeader()) {
            locked(() -> {
                Object leader = ((AtomicReference<?>) get(LEADER, get(ROLE_OF_SERVER, division))).get();
                if (leader != null) {
                    call(UPDATE_COMMIT, leader);
                }
            });
        }
    }

    /** Ratis takes a trial vote that it grants for a sign of its leader's life, and would refuse a better candidate as long as a worse one tries. */
    void forgetLeader() {
        locked(() -> {
            if (division.getInfo().isFollower()) {
                call(SET_LEADER, get(STATE_OF_SERVER, division), null, "trial vote");
            }
        });
    }

    void allowElections(boolean isAllowed) {
        call(PAUSE_ELECTIONS, get(ROLE_OF_SERVER, division), !isAllowed);
    }

    /** Lets a follower do what it does when its time-out has passed: a trial vote first, then the election. */
    void stand() {
        locked(() -> {
            if (division.getInfo().isFollower()) {
                call(TO_CANDIDATE, division, false);
            }
        });
    }

    /** Makes a leader or candidate a follower. */
    void stepDown() {
        stepDown(division.getInfo().getCurrentTerm());
    }

    /** The same because another member has seen {@code term}. */
    void stepDown(long term) {
        call(TO_FOLLOWER, division, term, false, "asked to");
    }

    /** Runs {@code action} under the lock with which Ratis changes roles, and appends and commits as a leader. */
    void locked(Runnable action) {
        ForeignLock.holding(division, action);
    }

    private static Object get(Field field, Object owner) {
        try {
            return field.get(owner);
        } catch (IllegalAccessException e) {
            throw unfit(e);
        }
    }

    private static void set(Field field, Object owner, @Nullable Object value) {
        try {
            field.set(owner, value);
        } catch (IllegalAccessException e) {
            throw unfit(e);
        }
    }

    private static void call(Method method, Object owner, @Nullable Object... arguments) {
        try {
            method.invoke(owner, arguments);
        } catch (InvocationTargetException e) {
            throw new IllegalStateException("Ratis failed in " + method.getName() + ": " + e.getCause(), e);
        } catch (IllegalAccessException e) {
            throw unfit(e);
        }
    }

    private static Field field(String type, String name) {
        try {
            Field field = Class.forName("org.apache.ratis." + type).getDeclaredField(name);
            field.setAccessible(true);
            return field;
        } catch (ReflectiveOperationException e) {
            throw unfit(e);
        }
    }

    private static Method method(String type, String name, Class<?>... parameters) {
        try {
            Method method = Class.forName("org.apache.ratis." + type).getDeclaredMethod(name, parameters);
            method.setAccessible(true);
            return method;
        } catch (ReflectiveOperationException e) {
            throw unfit(e);
        }
    }

    private static IllegalStateException unfit(ReflectiveOperationException cause) {
        return new IllegalStateException(
                "The Apache Ratis on the class path does not fit (" + cause + "): use version 3.3.0", cause);
    }
}
