package dev.natsbroker.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class SeedsTest {

    @Test
    void shouldTakeOneSeedOrARange() {
        assertThat(Seeds.parse("7")).containsExactly(7L);
        assertThat(Seeds.parse("-2..1")).containsExactly(-2L, -1L, 0L, 1L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "seven", "3..1", "1..", "1,2"})
    void shouldRejectWhatWouldRunNoTest(String wanted) {
        assertThatThrownBy(() -> Seeds.parse(wanted)).hasMessageContaining("test.seed is \"" + wanted + '"');
    }
}
