package dev.natsbroker.spring.client.producer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class PublishWindowTest {
    private final PublishWindow window = new PublishWindow(0);
    private long now;

    private int sizeAfter(int acknowledged, int millis) {
        window.acknowledged(acknowledged);
        now += Duration.ofMillis(millis).toNanos();
        return window.size(now);
    }

    @Test
    void shouldFollowTheRateOfAcknowledgementsWithinItsBounds() {
        assertThat(window.size(now)).isEqualTo(4096);
        assertThat(sizeAfter(3_000, 100)).isEqualTo(6_000);
        assertThat(sizeAfter(5_000, 1)).isEqualTo(10_000);
        assertThat(sizeAfter(100_000, 100)).isEqualTo(16_384);
    }

    @Test
    void shouldGrowWithThePartitionsOnlyWhileTheyAreUsedAndKeepUp() {
        window.dividedAmong(12);
        assertThat(sizeAfter(3_000, 100)).isEqualTo(6_000);
        window.dividedAmong(2);
        assertThat(sizeAfter(100_000, 100)).isEqualTo(65_536);
        assertThat(sizeAfter(100_000, 100)).isEqualTo(32_768);
        assertThat(sizeAfter(100_000, 100)).isEqualTo(16_384);
    }

    @Test
    void shouldOnlyHalveDuringASlowSync() {
        assertThat(sizeAfter(100_000, 100)).isEqualTo(16_384);
        assertThat(sizeAfter(100, 100)).isEqualTo(8192);
        assertThat(sizeAfter(100, 400)).isEqualTo(4096);
    }

    @Test
    void shouldStartSmallAfterAPause() {
        assertThat(sizeAfter(100_000, 100)).isEqualTo(16_384);
        assertThat(sizeAfter(40_000, 5_000)).isEqualTo(4096);
    }
}
