package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThatCode;

import dev.natsbroker.broker.runtime.Sweep;
import dev.natsbroker.broker.transport.simulation.Scheduler;
import dev.natsbroker.broker.transport.simulation.Wires;
import java.util.random.RandomGenerator;

/**
 * A cluster forms under one fault after another. Without clients a seed is cheap, and far more faults hit handshakes and gossip than in
 * {@link RandomNetworkTest}, whose properties hold here too.
 */
class RandomMeshTest {

    @Sweep(value = 50, varied = 10)
    void shouldConnectEachServerToEachOther(long seed) {
        try (SimulatedNetwork network = SimulatedNetwork.planned(seed, RandomMeshTest::anyCluster)) {
            Scheduler scheduler = network.scheduler();
            RandomGenerator random = scheduler.random();
            RandomFaults faults =
                    new RandomFaults(network, what -> scheduler.history().note("test", what), server -> {});
            network.servers().stream().filter(server -> random.nextInt(4) > 0).forEach(SimulatedServer::start);

            for (int left = 1 + random.nextInt(25); left > 0; left--) {
                scheduler.takeSteps(random.nextInt(1 << random.nextInt(8)));
                faults.strike();
            }

            assertThatCode(network::heal).as("seed %d: %s", seed, network).doesNotThrowAnyException();
        }
    }

    private static Topology anyCluster(Wires wires) {
        RandomGenerator random = wires.scheduler().random();
        int size = 2 + random.nextInt(3);
        return Topology.ofCluster(wires, size, 1 + random.nextInt(size));
    }
}
