package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.log.Entry;
import java.util.concurrent.atomic.AtomicReference;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;

/** Plugs a custom log into Ratis, and gives it the callbacks that Ratis's own log would get. Thread-safe. */
final class LogPlug {

    private final RaftServer.Division division;
    private final Object state;

    LogPlug(RaftServer.Division division) {
        this.division = division;
        this.state = PrivateMember.STATE.get(division);
    }

    /** Must be called before the start: Ratis creates its log and storage lazily, and then finds these in place. */
    void install(RaftLog log, RaftStorage storage) {
        PrivateMember.MEMOIZED_VALUE.set(PrivateMember.LOG.get(state), log);
        PrivateMember.MEMOIZED_VALUE.set(PrivateMember.STORAGE.get(state), storage);
    }

    /** Reports a configuration entry in the log. */
    void addConfiguration(Entry members) {
        PrivateMember.ADD_CONFIGURATION.call(state, Protos.of(members));
    }

    /**
     * Applies a committed configuration entry: the first one of its term makes a leader ready. Ratis itself would first copy the entry to a
     * file that nothing reads. If the disk is full, it would then shut down, or never end a shutdown that has begun.
     */
    void applyConfiguration(Entry members) {
        Object role = PrivateMember.ROLE.get(division);
        Object leader = ((AtomicReference<?>) PrivateMember.LEADER_STATE.get(role)).get();
        if (leader != null) {
            PrivateMember.CHECK_LEADER_READY.call(leader, Protos.of(members));
        }
    }

    /** Reports that the log was truncated from {@code index} on. */
    void dropConfigurations(long index) {
        PrivateMember.DROP_CONFIGURATIONS.call(state, index);
    }

    /** Reports that more of the log is durable, so that a leader may advance its commit index. */
    void flushed() {
        PrivateMember.LOG_FLUSHED.call(division);
    }
}
