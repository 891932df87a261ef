package dev.natsbroker.broker;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.events.Advisory;
import dev.natsbroker.broker.events.AdvisoryPublisher;
import dev.natsbroker.broker.jetstream.cluster.ClusterParts;
import dev.natsbroker.broker.jetstream.model.Nuid;
import dev.natsbroker.broker.jetstream.peer.ClusterClock;
import dev.natsbroker.broker.jetstream.peer.Topology;
import dev.natsbroker.broker.jwt.AccountResolver;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.replication.OperatorLog;
import dev.natsbroker.broker.replication.network.SystemNetwork;
import dev.natsbroker.broker.replication.ratis.RatisConsensus;
import dev.natsbroker.broker.replication.ratis.Tuning;
import dev.natsbroker.broker.runtime.ServerLog;
import java.util.Objects;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** What a broker needs to replicate streams. A server that stands alone loads nothing of it. */
final class Replication implements AutoCloseable {

    private final BrokerRuntime broker;
    private final ControlLane control;
    private final SystemNetwork network;
    private final RatisConsensus consensus;
    private final OutboundMessage outbound = new OutboundMessage();
    private final Nuid ids;

    Replication(BrokerRuntime broker, ControlLane control, RandomGenerator random, ServerLog log, Disk disk) {
        this.broker = broker;
        this.control = control;
        this.ids = new Nuid(random);
        Account system = Objects.requireNonNull(broker.accounts().systemAccount());
        this.network = new SystemNetwork(
                broker.serverName(), broker.options().jetStream().domain(), system, broker.loops(), random, log);
        Tuning tuning = Tuning.DEFAULT.withElectionTimeout(broker.machine().electionTimeout());
        this.consensus = new RatisConsensus(broker.serverName(), network, operatorLogOf(log), tuning, disk);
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
        return (level, text) -> {
            switch (level) {
                case ERROR -> log.error(text);
                case WARNING -> log.warn(text);
                case INFO -> log.info(text);
                default -> log.debug(text);
            }
        };
    }

    ClusterParts parts() {
        return new ClusterParts(
                network,
                consensus,
                ClusterClock.REAL,
                ClusterParts.CHECKPOINT_BYTES,
                this::topology,
                () -> broker.options().identity().tags(),
                this::lookUp,
                this::publish);
    }

    private Topology topology() {
        BrokerOptions options = broker.options();
        ClusterService others = broker.servers();
        boolean hasGateways = options.gateway().enabled();
        // A seed without routes of its own waits for another server: it may have lost its disk, and must not found a
        // second cluster.
        int least = hasGateways ? 1 : 2;
        if (others == null) {
            return new Topology("", least, 0, Set.of(), Topology.Gateways.NONE, options.extendsJetStream());
        }
        // A leaf node that stands alone is known by its own name, as on its connection to the hub.
        String name = Objects.requireNonNullElse(
                hasGateways ? options.gateway().name() : others.clusterName(), broker.serverName());
        return new Topology(
                name,
                Math.max(least, others.configuredServers()),
                1 + others.routedServers(false).size(),
                others.routedServers(true),
                hasGateways ? gateways(name, others) : Topology.Gateways.NONE,
                others.awaitsHub());
    }

    private Topology.Gateways gateways(String own, ClusterService others) {
        Set<String> connected = others.gateways(false).outbound().keySet();
        boolean areAll = broker.options().gateway().remotes().stream()
                .allMatch(remote -> remote.name().equals(own) || connected.contains(remote.name()));
        boolean isAlone = connected.isEmpty() && others.routedServers(false).isEmpty();
        return areAll && !isAlone ? Topology.Gateways.ALL_CONNECTED : Topology.Gateways.SOME_MISSING;
    }

    private void lookUp(String account) {
        AccountResolver finder = broker.accountFinder();
        if (finder != null) {
            finder.find(account);
        }
    }

    private void publish(@Nullable String accountName, Advisory advisory) {
        Account account = accountName == null
                ? broker.accounts().systemAccount()
                : broker.accounts().find(accountName);
        if (account != null) {
            new AdvisoryPublisher(
                            control.publishers().of(account),
                            outbound,
                            broker.clock(),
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
