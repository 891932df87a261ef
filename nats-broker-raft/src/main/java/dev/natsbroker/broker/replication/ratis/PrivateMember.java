package dev.natsbroker.broker.replication.ratis;

import java.lang.reflect.AccessibleObject;
import java.lang.reflect.Field;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.util.List;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftPeerRole;
import org.jspecify.annotations.Nullable;

/**
 * The non-public members of Ratis that are accessed by reflection. They either plug in our log, for which Ratis has no API, or work around a
 * bug that {@code RatisFaultsTest} demonstrates. All are looked up when the server starts, so a version that lacks one fails there.
 */
enum PrivateMember {

    // The holder of Ratis's log and storage, each created lazily.
    STATE("server.impl.RaftServerImpl", "state"),
    LOG("server.impl.ServerState", "log"),
    STORAGE("server.impl.ServerState", "raftStorage"),
    MEMOIZED_VALUE("util.MemoizedBase", "value"),

    // The callbacks that Ratis gives to its own log.
    ADD_CONFIGURATION("server.impl.ServerState", "setRaftConf", List.of(LogEntryProto.class)),
    DROP_CONFIGURATIONS("server.impl.ServerState", "truncate", List.of(long.class)),
    LOG_FLUSHED("server.impl.RaftServerImpl", "submitUpdateCommitEvent", List.of()),

    // What Ratis does with a committed configuration, apart from copying it to a file.
    LEADER_STATE("server.impl.RoleInfo", "leaderState"),
    CHECK_LEADER_READY("server.impl.LeaderStateImpl", "checkReady", List.of(LogEntryProto.class)),

    // Needed only to work around its bugs.
    START_AS_PEER("server.impl.RaftServerImpl", "startAsPeer", List.of(RaftPeerRole.class)),
    ROLE("server.impl.RaftServerImpl", "role"),
    FOLLOWER_STATE("server.impl.RoleInfo", "followerState"),
    LAST_HEARD("server.impl.FollowerState", "lastRpcTime");

    @SuppressWarnings("ImmutableEnumChecker") // not changed after it was made accessible
    private final AccessibleObject member;

    PrivateMember(String type, String field) {
        try {
            this.member = classOf(type).getDeclaredField(field);
        } catch (ReflectiveOperationException e) {
            throw unfit(e);
        }
        member.setAccessible(true);
    }

    PrivateMember(String type, String method, List<Class<?>> parameters) {
        try {
            this.member = classOf(type).getDeclaredMethod(method, parameters.toArray(Class<?>[]::new));
        } catch (ReflectiveOperationException e) {
            throw unfit(e);
        }
        member.setAccessible(true);
    }

    private static Class<?> classOf(String name) throws ClassNotFoundException {
        return Class.forName("org.apache.ratis." + name);
    }

    /** The class and the name. */
    String describe() {
        var named = (Member) member;
        return named.getDeclaringClass().getSimpleName() + "." + named.getName();
    }

    Object get(Object owner) {
        try {
            return ((Field) member).get(owner);
        } catch (IllegalAccessException e) {
            throw unfit(e);
        }
    }

    void set(Object owner, Object value) {
        try {
            ((Field) member).set(owner, value);
        } catch (IllegalAccessException e) {
            throw unfit(e);
        }
    }

    void call(Object owner, @Nullable Object... arguments) {
        try {
            ((Method) member).invoke(owner, arguments);
        } catch (InvocationTargetException e) {
            throw new IllegalStateException("Ratis failed in " + describe() + ": " + e.getCause(), e);
        } catch (IllegalAccessException e) {
            throw unfit(e);
        }
    }

    private static IllegalStateException unfit(ReflectiveOperationException cause) {
        return new IllegalStateException(
                "The Apache Ratis on the class path is incompatible (" + cause + "): use version 3.3.1", cause);
    }
}
