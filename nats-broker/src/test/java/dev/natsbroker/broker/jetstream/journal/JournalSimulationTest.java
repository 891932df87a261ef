package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.runtime.Sweep;

/** Random histories on the simulated disk. */
class JournalSimulationTest {
    @Sweep(value = 60, first = 0)
    void shouldLoseNothingConfirmedAndInventNothing(long seed) throws Exception {
        new JournalSimulation(seed, false).run();
    }

    @Sweep(value = 60, first = 0)
    void shouldLoseNothingConfirmedWhenTheLanesShareTheirSpace(long seed) throws Exception {
        new JournalSimulation(seed, true).run();
    }
}
