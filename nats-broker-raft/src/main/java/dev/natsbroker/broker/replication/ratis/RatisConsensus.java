package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.replication.Consensus;
import dev.natsbroker.broker.replication.Consensus.Membership;
import dev.natsbroker.broker.replication.OperatorLog;
import dev.natsbroker.broker.replication.PeerNetwork;
import dev.natsbroker.broker.replication.ReplicatedLog;
import dev.natsbroker.broker.replication.ServerBudget;
import java.io.IOException;

/** Opens replicas that reach consensus with Apache Ratis. They share only the network and the budgets. Thread-safe. */
public final class RatisConsensus implements Consensus {
    private final Host host;

    /**
     * Creates the consensus of one server.
     *
     * @param disk holds the logs; Ratis creates its own subdirectory in each group's directory on the real file system
     */
    public RatisConsensus(String serverName, PeerNetwork network, OperatorLog log, Tuning tuning, Disk disk) {
        this(serverName, network, log, tuning, disk, ServerBudget.USUAL_GROUPS);
    }

    /** The same for a server whose heap has room for the allowances of {@code fullGroups} logs. */
    public RatisConsensus(
            String serverName, PeerNetwork network, OperatorLog log, Tuning tuning, Disk disk, int fullGroups) {
        this(new Host(serverName, network, log, tuning, disk, new LogBudgets(() -> new ServerBudget(fullGroups))));
    }

    RatisConsensus(Host host) {
        RatisLogging.quieten();
        requirePrivateMembers();
        this.host = host;
    }

    /** The first replica may open long after the start, on a thread whose failure is only logged. */
    private static void requirePrivateMembers() {
        try {
            PrivateMember.values();
        } catch (ExceptionInInitializerError e) {
            throw e.getCause() instanceof IllegalStateException unfit ? unfit : new IllegalStateException(e);
        }
    }

    @Override
    public ReplicatedLog open(Membership membership, ReplicatedLog.Listener listener) throws IOException {
        RatisReplica replica = new RatisReplica(new GroupContext(host, membership, listener));
        replica.open();
        return replica;
    }

    @Override
    public boolean continueLog(Membership earlier, Membership next, Role role) throws IOException {
        return new LogContinuation(host.disk(), host.name(), host.tuning().segmentBytes()).copy(earlier, next, role);
    }

    @Override
    public void close() {
        // Each replica has stopped its own threads.
    }
}
