package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.config.CompressionMode;
import dev.natsbroker.broker.config.CompressionOptions;
import dev.natsbroker.broker.s2.S2Level;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CompressionTermsTest {
    @ParameterizedTest
    @CsvSource({
        "ACCEPT, accept, off",
        "ACCEPT, s2_auto, s2_fast",
        "ACCEPT, s2_best, s2_best",
        "OFF, s2_best, off",
        "S2_BEST, off, off",
        "S2_BETTER, accept, s2_better",
        "S2_FAST, s2_best, s2_fast",
        "S2_AUTO, '', not supported"
    })
    void shouldCombineTwoModes(CompressionMode own, String theirs, String result) {
        CompressionTerms terms = new CompressionTerms(CompressionOptions.of(own));

        terms.settle(theirs, 0);

        assertThat(terms.text()).isEqualTo(result);
    }

    @ParameterizedTest
    @CsvSource({
        "10 50 100, 10, UNCOMPRESSED",
        "10 50 100, 11, FAST",
        "10 50 100, 100, BETTER",
        "10 50 100, 101, BEST",
        "0 0 5, 0, BETTER",
        "5 9 0, 500, FAST"
    })
    void shouldFollowTheRoundTripTime(String thresholds, long rttMillis, S2Level level) {
        List<Duration> limits = Stream.of(thresholds.split(" "))
                .map(Long::parseLong)
                .map(Duration::ofMillis)
                .toList();
        CompressionTerms terms = new CompressionTerms(new CompressionOptions(CompressionMode.S2_AUTO, limits));
        terms.settle("accept", 0);

        terms.measured(TimeUnit.MILLISECONDS.toNanos(rttMillis));

        assertThat(terms.level()).isEqualTo(level);
        assertThat(terms.offer()).isEqualTo("s2_auto");
    }
}
