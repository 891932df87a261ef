package dev.natsbroker.broker.server.jetstream;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.config.JetStreamKeys;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.events.Advisory;
import dev.natsbroker.broker.events.AdvisoryPublisher;
import dev.natsbroker.broker.jetstream.cluster.ClusterParts;
import dev.natsbroker.broker.jetstream.model.Nuid;
import dev.natsbroker.broker.jetstream.peer.ClusterClock;
import dev.natsbroker.broker.jetstream.peer.LinkRoundTrips;
import dev.natsbroker.broker.jetstream.peer.PeerGate;
import dev.natsbroker.broker.jetstream.peer.Topology;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.replication.OperatorLog;
import dev.natsbroker.broker.replication.ServerBudget;
import dev.natsbroker.broker.replication.network.SystemNetwork;
import dev.natsbroker.broker.replication.ratis.RatisConsensus;
import dev.natsbroker.broker.replication.ratis.Tuning;
import dev.natsbroker.broker.runtime.HeapPlan;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.server.service.Environment;
import dev.natsbroker.broker.server.service.ServerContext;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The components that replicate streams. A standalone server loads none of them. */
final class Replication implements AutoCloseable {

    private final ServerContext server;
    private final BrokerView broker;
    private final SystemNetwork network;
    private final PeerGate gate;
    private final Duration electionTimeout;
    private final RatisConsensus consensus;
    private final OutboundMessage outbound = new OutboundMessage();
    private final Nuid ids;

    Replication(ServerContext server, Disk disk) {
        Environment environment = server.environment();
        this.server = server;
        this.broker = server.view();
        this.ids = new Nuid(environment.random());
        Account system = Objects.requireNonNull(broker.accounts().systemAccount());
        this.network = new SystemNetwork(
                broker.serverName(),
                broker.options().jetStream().domain(),
                system,
                broker.loops(),
                environment.random(),
                server.log());
        this.gate = new PeerGate(network);
        this.electionTimeout =
                environment.machine().electionTimeout(broker.options().get(JetStreamKeys.ELECTION_TIMEOUT));
        Tuning tuning = Tuning.DEFAULT.withElectionTimeout(electionTimeout);
        this.consensus = new RatisConsensus(
                broker.serverName(), gate, operatorLogOf(server.log()), tuning, disk, HeapPlan.fullRaftGroups());
    }

    /** Fails the start before anything is opened if the application has excluded the module that a cluster needs. */
    static void requireRaftModule() {
        try {
            Class.forName(
                    "dev.natsbroker.broker.replication.ratis.RatisConsensus",
                    false,
                    Replication.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new IllegalStateException(
                    "JetStream in a cluster needs dev.natsbroker:nats-broker-raft, which is not on the class path:"
                            + " remove its exclusion from the build, or run JetStream on a single server",
                    e);
        }
    }

    private static OperatorLog operatorLogOf(ServerLog log) {
        return new OperatorLog() {
            @Override
            public void write(System.Logger.Level level, String text) {
                switch (level) {
                    case ERROR -> log.error(text);
                    case WARNING -> log.warn(text);
                    case INFO -> log.info(text);
                    default -> log.debug(text);
                }
            }

            @Override
            public void caught(Throwable failure) {
                log.caught(failure);
            }
        };
    }

    ClusterParts parts(Supplier<Topology> topology, LinkRoundTrips links, Consumer<String> accountLookup) {
        return new ClusterParts(
                gate,
                consensus,
                ClusterClock.real(electionTimeout),
                ClusterParts.CHECKPOINT_BYTES,
                ServerBudget.USUAL_GROUPS,
                topology,
                links,
                broker.accounts().heap(),
                () -> broker.options().identity().tags(),
                () -> broker.options().get(JetStreamKeys.RETURN_LEADERS),
                accountLookup,
                this::publish);
    }

    private void publish(@Nullable String accountName, Advisory advisory) {
        Account account = accountName == null
                ? broker.accounts().systemAccount()
                : broker.accounts().find(accountName);
        if (account != null) {
            new AdvisoryPublisher(
                            server.control().publishers().of(account),
                            outbound,
                            server.environment().clock(),
                            ids::next,
                            broker.options().jetStream().domain())
                    .publish(advisory);
        }
    }

    @Override
    public void close() {
        consensus.close();
        network.close();
    }
}
