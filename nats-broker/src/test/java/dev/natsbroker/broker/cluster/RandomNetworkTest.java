package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.natsbroker.broker.runtime.Sweep;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Servers that are connected in all ways, and clients at each of them, do what chance says: see {@link Simulation}.
 *
 * <p>One seed again, with every byte and log line: {@code -Dtest.seed=<seed> -Dsimulation.trace=true}.
 *
 * <p>The seed selects the order of tasks, how the bytes of each connection arrive, and the topology:
 *
 * <ul>
 *   <li>a hub of up to three clusters with gateways;
 *   <li>up to three clusters of leaf nodes, or fleets that share a cluster name without routes, at the hub or at each other, in some of three
 *       accounts; some are dialed by their hub;
 *   <li>up to five stream and service imports on any of these sites, some renamed and some chained.
 * </ul>
 *
 * <p>Clients subscribe, join queue groups, publish, send requests and disconnect while servers join, stop or lose power, reloads replace remotes,
 * connections are cut or delayed, and the network is partitioned. A model says where each message would get if each site were one server.
 *
 * <ul>
 *   <li>Always: No subscription or queue group gets a duplicate, or a message that the model does not bring there. No server logs an exception.
 *   <li>After healing: All routes, gateways and leaf node connections are up, and each server's interest in the subjects without imports is exact.
 *   <li>For messages published after healing: Each matching subscription and one member of each queue group get the message, so a request runs once.
 *       Its reply arrives once, even at a new inbox.
 *   <li>At the end: No interest is left but that of service imports.
 * </ul>
 *
 * <p>The topologies leave out two configurations that give a message two ways: one import on two connected sites, and leaf nodes of one cluster name
 * at several clusters of the hub.
 */
@Tag("full")
class RandomNetworkTest {
    private static final int ROUNDS = 6;
    /** One of so many seeds runs twice. */
    private static final int REPEATED = 10;

    @Sweep(value = 20, varied = 5)
    void shouldDeliverAsOneServerWouldAndRepeatItself(long seed) {
        long history = run(seed);

        if (seed % REPEATED == 0) {
            assertThat(run(seed))
                    .as("the history of seed %d, the second time", seed)
                    .isEqualTo(history);
        }
    }

    @Test
    void shouldKeepTheSitesOfAFleetApartWhenAnotherClusterReturnsAMessage() {
        assertThatNoException().isThrownBy(() -> run(94));
    }

    private static long run(long seed) {
        try (Simulation simulation = new Simulation(seed)) {
            return simulation.run(ROUNDS);
        }
    }
}
