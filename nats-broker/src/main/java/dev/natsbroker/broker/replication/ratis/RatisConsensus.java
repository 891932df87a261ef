package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.replication.Consensus;
import dev.natsbroker.broker.replication.Consensus.Membership;
import dev.natsbroker.broker.replication.PeerNetwork;
import dev.natsbroker.broker.replication.ReplicatedLog;
import dev.natsbroker.broker.runtime.ServerLog;
import java.io.IOException;

/** Opens replicas that agree by Apache Ratis. They share nothing but the network. Thread-safe. */
public final class RatisConsensus implements Consensus {
    private final Host host;

    /** With the sizes and time-outs of a server. */
    public RatisConsensus(String serverName, PeerNetwork network, ServerLog log) {
        this(serverName, network, log, Tuning.DEFAULT);
    }

    /** With other sizes and time-outs, for tests. */
    public RatisConsensus(String serverName, PeerNetwork network, ServerLog log, Tuning tuning) {
        this(serverName, network, log, tuning, Disk.system());
    }

    /** With the logs on another disk. Ratis still makes a folder of its own in each group's directory on the real one. */
    public RatisConsensus(String serverName, PeerNetwork network, ServerLog log, Tuning tuning, Disk disk) {
        RatisLogging.quieten();
        this.host = new Host(serverName, network, log, tuning, disk);
    }

    @Override
    public ReplicatedLog open(Membership membership, ReplicatedLog.Listener listener) throws IOException {
        Replica replica = new Replica(new Seat(host, membership, listener));
        replica.open();
        return replica;
    }

    @Override
    public boolean continueLog(Membership earlier, Membership next, Role role) throws IOException {
        return new LogContinuation(host.disk(), host.name(), host.tuning().segmentBytes()).copy(earlier, next, role);
    }

    @Override
    public void close() {
        // Each replica has ended its own threads.
    }
}
