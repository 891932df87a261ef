package dev.natsbroker.spring.listener.jetstream.source;

import dev.natsbroker.spring.NatsClock;
import io.nats.client.Connection;
import io.nats.client.JetStreamOptions;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What a source needs of its listener in order to pull.
 *
 * @param expires of a pull request
 * @param shares null unless the consumer is that of a partition
 */
public record PullContext(
        Connection connection,
        JetStreamOptions options,
        NatsClock clock,
        Duration expires,
        Capacity capacity,
        @Nullable PullShares shares) {}
