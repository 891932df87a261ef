package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Servers that are connected in all ways, and clients at each of them, do what chance says: see {@link Simulation}.
 *
 * <p>More of them: {@code -Dsimulation.seeds=2000}; one of them again, with every byte and log line:
 * {@code -Dsimulation.first=<seed> -Dsimulation.seeds=1 -Dsimulation.trace=true}.
 */
class RandomNetworkTest {
    private static final int ROUNDS = 6;
    private static final long FIRST = Long.getLong("simulation.first", 1);
    private static final int SEEDS = Integer.getInteger("simulation.seeds", 20);
    /** One of so many seeds runs twice. */
    private static final int REPEATED = 10;

    static LongStream seeds() {
        System.out.println("RandomNetworkTest simulation.first=" + FIRST + " simulation.seeds=" + SEEDS);
        return LongStream.range(FIRST, FIRST + SEEDS);
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void shouldDeliverAsOneServerWouldAndRepeatItself(long seed) {
        long history = run(seed);

        if (seed % REPEATED == 0) {
            assertThat(run(seed))
                    .as("the history of seed %d, the second time", seed)
                    .isEqualTo(history);
        }
    }

    private static long run(long seed) {
        try (Simulation simulation = new Simulation(seed)) {
            return simulation.run(ROUNDS);
        }
    }
}
