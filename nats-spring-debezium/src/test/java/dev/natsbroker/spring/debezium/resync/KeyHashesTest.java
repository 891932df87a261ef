package dev.natsbroker.spring.debezium.resync;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class KeyHashesTest {
    @ParameterizedTest
    @ValueSource(ints = {16, 256, 4096})
    void shouldNameEachMissingKeyInExactlyOnePass(int capacity) {
        List<String> all = IntStream.range(0, 1000).mapToObj(Integer::toString).toList();
        List<String> lacking = new ArrayList<>();
        int passes = 0;

        for (KeyHashes keys = new KeyHashes(capacity); keys != null; keys = keys.next()) {
            all.subList(0, 900).forEach(keys::add);
            all.stream().filter(keys::lacks).forEach(lacking::add);
            passes++;
        }

        assertThat(lacking).containsExactlyInAnyOrderElementsOf(all.subList(900, 1000));
        assertThat(passes).isGreaterThan(900 / capacity);
    }
}
