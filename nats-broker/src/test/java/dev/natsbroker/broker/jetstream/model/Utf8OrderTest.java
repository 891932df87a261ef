package dev.natsbroker.broker.jetstream.model;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

class Utf8OrderTest {
    @Test
    void shouldOrderNamesAsTheirBytes() {
        List<String> names =
                List.of("", "A", "a", "ab", "b", "\u00e9", "\ufb01", "\ud83d\ude00", "\ud83d\ude01", "\ud83e\udd14");
        for (String one : names) {
            for (String other : names) {
                assertThat(Integer.signum(Utf8Order.INSTANCE.compare(one, other)))
                        .as("%s and %s", one, other)
                        .isEqualTo(Integer.signum(Arrays.compareUnsigned(one.getBytes(UTF_8), other.getBytes(UTF_8))));
            }
        }
    }
}
