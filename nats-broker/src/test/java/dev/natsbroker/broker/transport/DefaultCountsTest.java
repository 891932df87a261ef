package dev.natsbroker.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.HeapPlan;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DefaultCountsTest {
    /** The launcher gives the heap 40 % of a pod's memory, and the serial collector keeps a little of that. */
    @ParameterizedTest(name = "{0} processors, {1} MiB of heap")
    @CsvSource({
        "1, 16, 1, 1",
        "2, 10000, 1, 1",
        "4, 410, 2, 2",
        "64, 99, 1, 1",
        "64, 205, 2, 2",
        "64, 410, 4, 3",
        "64, 1638, 17, 3",
        "16, 6554, 8, 8",
        "64, 26214, 32, 32"
    })
    void shouldDependOnProcessorsAndHeap(int processors, long mebibytes, int loops, int lanes) {
        assertThat(EventLoops.automaticCount(processors, HeapPlan.loopsMax(mebibytes << 20)))
                .isEqualTo(loops);
        assertThat(Math.min(loops, HeapPlan.lanesMax(mebibytes << 20))).isEqualTo(lanes);
    }
}
