package dev.natsbroker.broker.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SharedQuotaTest {
    private final SharedQuota quota = new SharedQuota(4);

    @Test
    void shouldGiveTheWholeLimitToTheOnlyHolderThatNeedsIt() {
        quota.count(0, () -> 70);

        assertThat(quota.isExceeded(0, 100, 100)).isFalse();
        assertThat(quota.isExceeded(0, 101, 100)).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"10, 80", "37, 26", "38, 25", "500, 25"})
    void shouldGiveWhatTheOthersLeaveAndAtLeastAnEvenShare(long ofEachOther, long allowed) {
        quota.count(1, () -> ofEachOther);
        quota.count(3, () -> ofEachOther);

        assertThat(quota.allowedTo(0, 100)).isEqualTo(allowed);
    }
}
