package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.log.Entry;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.RaftStorage;

/** Gives Ratis another log, and that log the callbacks that Ratis's own would get. Thread-safe. */
final class LogPlug {

    private final RaftServer.Division division;
    private final Object state;

    LogPlug(RaftServer.Division division) {
        this.division = division;
        this.state = PrivateMember.STATE.get(division);
    }

    /** Before the start: Ratis makes its log and storage when it first needs them, and finds them made. */
    void install(RaftLog log, RaftStorage storage) {
        PrivateMember.MEMOIZED_VALUE.set(PrivateMember.LOG.get(state), log);
        PrivateMember.MEMOIZED_VALUE.set(PrivateMember.STORAGE.get(state), storage);
    }

    /** The log has an entry that names the members. */
    void addConfiguration(Entry members) {
        PrivateMember.ADD_CONFIGURATION.call(state, Protos.of(members));
    }

    /** The log has no entries from {@code index} on. */
    void dropConfigurations(long index) {
        PrivateMember.DROP_CONFIGURATIONS.call(state, index);
    }

    /** More of the log is durable, so that a leader may commit more. */
    void flushed() {
        PrivateMember.LOG_FLUSHED.call(division);
    }
}
