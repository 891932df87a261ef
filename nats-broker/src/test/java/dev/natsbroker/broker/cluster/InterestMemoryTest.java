package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.HeapBudget;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class InterestMemoryTest {
    private final InterestMemory memory = new InterestMemory(100, HeapBudget.ofProcess());
    private final List<String> ended = new ArrayList<>();
    private final InterestMemory.Share large = memory.newShare(error -> ended.add("large"));
    private final InterestMemory.Share small = memory.newShare(error -> ended.add("small"));

    @Test
    void shouldEndTheLargestHolderWhoeverAsks() {
        large.reserve(95);

        assertThat(small.reserve(10)).isTrue();
        assertThat(large.reserve(1)).isFalse();
        assertThat(ended).containsExactly("large");
    }

    @Test
    void shouldNotCountTwiceWhatAnEndedHolderGivesBack() {
        large.reserve(95);
        small.reserve(10);

        large.release(95);
        large.close();

        assertThat(small.reserve(90)).isTrue();
        assertThat(small.reserve(1)).isFalse();
    }

    @Test
    void shouldFreeAllOfAConnectionThatEnds() {
        large.reserve(95);

        large.close();

        assertThat(small.reserve(100)).isTrue();
        assertThat(ended).isEmpty();
    }
}
