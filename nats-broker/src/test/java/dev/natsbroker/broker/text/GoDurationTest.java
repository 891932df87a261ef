package dev.natsbroker.broker.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GoDurationTest {
    @Test
    void shouldReadDurationsAsGoDoes() {
        assertThat(GoDuration.parse("700ms").toNanos()).isEqualTo(700_000_000L);
        assertThat(GoDuration.parse("1m30s").toNanos()).isEqualTo(90_000_000_000L);
        assertThat(GoDuration.parse("1.5h").toNanos()).isEqualTo(5_400_000_000_000L);
        assertThat(GoDuration.parse("-.5s").toNanos()).isEqualTo(-500_000_000L);
        assertThat(GoDuration.parse("0").toNanos()).isZero();
        for (String bad : new String[] {"", "5", "x", "1", "1d", "s", "1s ", "999999999h", ".", "0".repeat(65) + "s"}) {
            assertThatThrownBy(() -> GoDuration.parse(bad)).as(bad).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0, 0s",
        "7, 7ns",
        "1500, 1.5µs",
        "2000000, 2ms",
        "1500000000, 1.5s",
        "90000000000, 1m30s",
        "7200000000000, 2h0m0s",
        "-1000000, -1ms",
        "-9223372036854775808, -2562047h47m16.854775808s"
    })
    void shouldWriteDurationsAsGoDoes(long nanos, String text) {
        assertThat(GoDuration.text(nanos)).isEqualTo(text);
    }
}
