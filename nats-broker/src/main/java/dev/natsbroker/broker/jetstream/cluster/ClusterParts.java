package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.events.Advisory;
import dev.natsbroker.broker.jetstream.engine.ClusterAdvisory;
import dev.natsbroker.broker.jetstream.peer.ClusterClock;
import dev.natsbroker.broker.jetstream.peer.LinkRoundTrips;
import dev.natsbroker.broker.jetstream.peer.PeerGate;
import dev.natsbroker.broker.jetstream.peer.Topology;
import dev.natsbroker.broker.replication.Consensus;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.HeapPlan;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The dependencies of a clustered server. Simulations substitute their own.
 *
 * @param network reaches the other servers; {@code consensus} has to use it too
 * @param consensus opens replicated logs
 * @param clusterClock the clock for timeouts between servers
 * @param checkpointBytes the log bytes after which a replica writes a checkpoint
 * @param fullGroupsOnDisk how many times {@code checkpointBytes} all replicas have together
 * @param topology the current state of routes and gateways
 * @param links confirms what was sent on routes and gateways
 * @param heap the budget of the server
 * @param tags the server's tags now
 * @param returnsLeaders whether groups return to their homes, as the options say now
 * @param resolver looks up an account that the cluster uses and this server does not know
 * @param advisories publishes an advisory in an account, or in the system account for null; called on the control lane
 */
public record ClusterParts(
        PeerGate network,
        Consensus consensus,
        ClusterClock clusterClock,
        long checkpointBytes,
        int fullGroupsOnDisk,
        Supplier<Topology> topology,
        LinkRoundTrips links,
        HeapBudget heap,
        Supplier<List<String>> tags,
        BooleanSupplier returnsLeaders,
        Consumer<String> resolver,
        Advisories advisories) {

    /** A deposed leader replays this much of its log in less than a second. */
    public static final long CHECKPOINT_BYTES = Math.min(64L << 20, HeapPlan.indexesOfOneStream());

    /** Publishes advisories. */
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
