package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.conf.GoFormat;
import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;

/**
 * The compression of routes or of leaf node connections.
 *
 * @param mode whether and how strongly this server compresses
 * @param rttThresholds for {@link CompressionMode#S2_AUTO}, the round-trip times up to which it uses no, fast and better compression; zero
 *     skips a level; empty for 10, 50 and 100 ms
 */
public record CompressionOptions(CompressionMode mode, List<Duration> rttThresholds) {
    private static final int THRESHOLDS_MAX = 4;
    private static final List<Duration> DEFAULT_THRESHOLDS =
            List.of(Duration.ofMillis(10), Duration.ofMillis(50), Duration.ofMillis(100));

    /** Validates the thresholds, and drops those that have no meaning. */
    public CompressionOptions {
        if (mode != CompressionMode.S2_AUTO) {
            rttThresholds = List.of();
        } else {
            rttThresholds = rttThresholds.isEmpty() ? DEFAULT_THRESHOLDS : checked(rttThresholds);
        }
    }

    /** Returns the options of {@code mode}, with the default thresholds. */
    public static CompressionOptions of(CompressionMode mode) {
        return new CompressionOptions(mode, List.of());
    }

    private static List<Duration> checked(List<Duration> thresholds) {
        String shown = thresholds.stream().map(GoFormat::duration).collect(Collectors.joining(" ", "[", "]"));
        List<Duration> positive = thresholds.stream()
                .filter(each -> each.compareTo(Duration.ZERO) > 0)
                .toList();
        if (positive.isEmpty()) {
            throw new IllegalArgumentException("compression mode \"s2_auto\" requires at least one RTT threshold");
        }
        if (!positive.equals(positive.stream().sorted().toList())) {
            throw new IllegalArgumentException("RTT threshold values " + shown + " should be in ascending order");
        }
        int count = thresholds.lastIndexOf(positive.get(positive.size() - 1)) + 1;
        if (count > THRESHOLDS_MAX) {
            throw new IllegalArgumentException(
                    "compression mode \"s2_auto\" should have no more than 4 RTT thresholds: " + shown);
        }
        return List.copyOf(thresholds.subList(0, count));
    }
}
