package dev.natsbroker.test;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.runtime.ManualClock;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A standalone or clustered broker for tests, with a virtual clock, fault injection points and temporary stream storage. */
final class TestBroker implements AutoCloseable {
    private final TestCluster cluster;
    private final FaultPoints faultPoints;
    private final @Nullable ManualClock clock;

    private TestBroker(TestCluster cluster, FaultPoints faultPoints, @Nullable ManualClock clock) {
        this.cluster = cluster;
        this.faultPoints = faultPoints;
        this.clock = clock;
    }

    /** Starts a broker, as a cluster if {@code servers} is more than one. */
    static TestBroker start(BrokerOptions options, boolean virtualTime, int servers) {
        FaultPoints faultPoints = new FaultPoints();
        ManualClock clock = virtualTime ? new ManualClock(Instant.now()) : null;
        return new TestBroker(TestCluster.start(options, servers, faultPoints, clock), faultPoints, clock);
    }

    /** The server, or the first one of a cluster. */
    NatsBroker broker() {
        return cluster.server(1).broker();
    }

    /** The servers that run now. */
    List<NatsBroker> running() {
        return cluster.running();
    }

    /** Its servers. */
    TestCluster cluster() {
        return cluster;
    }

    FaultPoints faultPoints() {
        return faultPoints;
    }

    /** The clock that the broker runs on, or null if that is the system's. */
    @Nullable
    ManualClock clock() {
        return clock;
    }

    @Override
    public void close() {
        cluster.close();
    }
}
