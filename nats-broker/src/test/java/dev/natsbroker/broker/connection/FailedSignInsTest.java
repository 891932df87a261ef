package dev.natsbroker.broker.connection;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FailedSignInsTest {
    private final FailedSignIns failures = new FailedSignIns();

    private void failThrice(String address) {
        for (int i = 0; i < 3; i++) {
            failures.add(address, 0);
        }
    }

    @Test
    void shouldDoubleTheDelayUpToALimit() {
        List<Long> millis = new ArrayList<>();
        for (int i = 0; i < 9; i++) {
            millis.add(Duration.ofNanos(failures.delayNanos("192.0.2.1", 0)).toMillis());
            failures.add("192.0.2.1", 0);
        }

        assertThat(millis).containsExactly(0L, 0L, 0L, 250L, 500L, 1000L, 2000L, 4000L, 4000L);
    }

    @Test
    void shouldDelayOnlyTheSameAddressOrIpv6Network() {
        failThrice("192.0.2.1");
        failThrice("2001:db8:0:1::1");

        assertThat(failures.delayNanos("192.0.2.2", 0)).isZero();
        assertThat(failures.delayNanos("2001:db8:0:2::1", 0)).isZero();
        assertThat(failures.delayNanos("2001:db8:0:1::2", 0)).isPositive();
    }

    @Test
    void shouldForgetOldFailures() {
        failThrice("192.0.2.1");

        assertThat(failures.delayNanos("192.0.2.1", Duration.ofMinutes(6).toNanos()))
                .isZero();
    }
}
