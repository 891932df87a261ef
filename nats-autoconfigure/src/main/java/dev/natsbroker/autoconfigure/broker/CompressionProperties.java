package dev.natsbroker.autoconfigure.broker;

import java.time.Duration;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Compression of connections between servers.
 *
 * @param mode Compression mode: off, accept, s2_fast, s2_better, s2_best or s2_auto. By default accept for routes, and s2_auto for leaf nodes.
 * @param rttThresholds Round-trip times up to which s2_auto uses no, fast and better compression. 10, 50 and 100 ms by default.
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record CompressionProperties(
        @Nullable String mode, @DefaultValue List<Duration> rttThresholds) {}
