package dev.natsbroker.broker.jwt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.AuthorizationKeys;
import dev.natsbroker.broker.config.BrokerOptions;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.pcollections.TreePMap;

/** What {@link LoadedAccounts} needs of its maps. */
class AccountMapTest {
    private static final long SEED = Long.getLong("test.seed", 1);

    private int comparisons;

    @Test
    void shouldChangeLikeASortedMapAndLeaveTheOriginal() {
        Random random = new Random(SEED);
        Map<String, Integer> expected = new TreeMap<>();
        TreePMap<String, Integer> map = TreePMap.empty();
        for (int step = 0; step < 400; step++) {
            // given
            TreePMap<String, Integer> original = map;
            String before = expected.toString();
            String key = "k" + random.nextInt(40);

            // when
            if (random.nextInt(5) < 2) {
                expected.remove(key);
                map = map.minus(key);
            } else {
                expected.put(key, step);
                map = map.plus(key, step);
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
        TreePMap<String, Integer> map = TreePMap.empty((one, other) -> {
            comparisons++;
            return one.compareTo(other);
        });
        for (int i = 1; i < 1024; i++) {
            map = map.plus(String.valueOf(10_000 + i), i);
        }
        assertThat(longestSearch(map)).isEqualTo(10);

        for (int i = 1023; i > 15; i--) {
            map = map.minus(String.valueOf(10_000 + i));
        }
        assertThat(longestSearch(map)).isLessThanOrEqualTo(5);
    }

    private int longestSearch(Map<String, Integer> map) {
        int longest = 0;
        for (String key : map.keySet()) {
            comparisons = 0;
            assertThat(map.get(key)).isNotNull();
            longest = Math.max(longest, comparisons);
        }
        return longest;
    }

    @Test
    void shouldServeOptionsWithoutASystemAccount() {
        BrokerOptions options = BrokerOptions.builder()
                .noSystemAccount(true)
                .set(AuthorizationKeys.ACCOUNTS, TreePMap.singleton("A", AccountOptions.of("A")))
                .build();

        assertThat(options.hasOnlySystemAccount()).isFalse();
    }
}
