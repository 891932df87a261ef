package dev.natsbroker.broker.jetstream.simulation;

import dev.natsbroker.broker.runtime.Seeds;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Seeds that have found a fault in a scenario which normally runs with another seed. */
@Tag("full")
class FormerlyFailingSeedsTest {
    @Test
    void shouldSkipOnlyAppliedLogIfAFollowerIsHeardFirst() {
        withSeed(63, RepairTest::new).shouldSkipOnlyTheLogThatAMajorityHasApplied();
    }

    private static <T> T withSeed(long seed, Supplier<T> scenario) {
        String wanted = System.setProperty(Seeds.PROPERTY, Long.toString(seed));
        try {
            return scenario.get();
        } finally {
            if (wanted == null) {
                System.clearProperty(Seeds.PROPERTY);
            } else {
                System.setProperty(Seeds.PROPERTY, wanted);
            }
        }
    }
}
