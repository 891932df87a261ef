package dev.natsbroker.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PersistentMapTest {
    private static final long SEED = Long.getLong("test.seed", 1);

    @Test
    void shouldChangeLikeASortedMapAndLeaveTheOriginal() {
        Random random = new Random(SEED);
        Map<String, Integer> expected = new TreeMap<>();
        PersistentMap<Integer> map = PersistentMap.empty();
        for (int step = 0; step < 400; step++) {
            // given
            PersistentMap<Integer> original = map;
            String before = expected.toString();
            String key = "k" + random.nextInt(40);

            // when
            if (random.nextInt(5) < 2) {
                expected.remove(key);
                map = map.without(key);
            } else {
                expected.put(key, step);
                map = map.with(key, step);
            }

            // then
            assertThat(List.of(map.toString(), map.size(), map.equals(expected), expected.equals(map)))
                    .as("seed %d, step %d", SEED, step)
                    .isEqualTo(List.of(expected.toString(), expected.size(), true, true));
            assertThat(original).hasToString(before);
        }
    }

    @Test
    void shouldStayBalancedWhenKeysComeAndGoInOrder() {
        PersistentMap<Integer> map = PersistentMap.empty();
        for (int i = 1; i < 1024; i++) {
            map = map.with(String.valueOf(10_000 + i), i);
        }
        assertThat(map.height()).isEqualTo(10);

        for (int i = 1023; i > 15; i--) {
            map = map.without(String.valueOf(10_000 + i));
        }
        assertThat(map.height()).isLessThanOrEqualTo(5);
    }
}
