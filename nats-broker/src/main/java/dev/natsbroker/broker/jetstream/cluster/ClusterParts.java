package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.events.Advisory;
import dev.natsbroker.broker.jetstream.engine.ClusterAdvisory;
import dev.natsbroker.broker.jetstream.peer.ClusterClock;
import dev.natsbroker.broker.jetstream.peer.Topology;
import dev.natsbroker.broker.replication.Consensus;
import dev.natsbroker.broker.replication.PeerNetwork;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What a server's part in a cluster stands on. Simulations put their own here.
 *
 * @param network reaches the other servers
 * @param consensus opens replicated logs
 * @param clusterClock the time between servers
 * @param checkpointBytes after so much of a log its replica writes a checkpoint
 * @param topology what the routes and gateways tell now
 * @param tags the server's tags now
 * @param resolver is asked for an account that the cluster uses and this server does not know
 * @param advisories publishes an advisory in an account, or in the system account for null; called on the control lane
 */
public record ClusterParts(
        PeerNetwork network,
        Consensus consensus,
        ClusterClock clusterClock,
        long checkpointBytes,
        Supplier<Topology> topology,
        Supplier<List<String>> tags,
        Consumer<String> resolver,
        Advisories advisories) {

    /** A deposed leader reads so much of its log again in less than a second. */
    public static final long CHECKPOINT_BYTES = 64L << 20;

    /** The way to those who listen to advisories. */
    @FunctionalInterface
    public interface Advisories {
        /** Publishes in the account with this name, or in the system account for null. */
        void publish(@Nullable String account, Advisory advisory);

        /** Publishes in an account, and for the operator in the system account. */
        default void publishWithSystem(String account, ClusterAdvisory advisory) {
            publish(account, advisory);
            publish(null, advisory.ofAccount(account));
        }
    }
}
