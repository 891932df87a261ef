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
 */
@Tag("full")
class RandomNetworkTest {
    private static final int ROUNDS = 6;
    /** One of so many seeds runs twice. */
    private static final int REPEATED = 10;

    @Sweep(20)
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
