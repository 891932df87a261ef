package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.core.NatsConnectionException;
import dev.natsbroker.spring.core.NatsTimeoutException;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import java.io.IOException;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * What a consumer allows its pull requests.
 *
 * @param bytes the most that a request may name; zero if it must name none
 * @param ackWait how long a delivery is in progress; zero unless each is acknowledged explicitly
 * @param hasUnacknowledged whether it had messages that may be due for redelivery
 * @param isTemporary whether the server removes the consumer when it is not used
 */
record PullLimits(
        int batch, long bytes, Duration expiry, Duration ackWait, boolean hasUnacknowledged, boolean isTemporary) {
    /** A request that a failed server has taken with it is repeated after this time. */
    private static final Duration EXPIRY = Duration.ofSeconds(3);

    /** An earlier nats-server counts a redelivery that does not fit a request as made, and postpones it for the ack wait. */
    private static final String BYTE_LIMITS_SINCE = "2.10.16";

    /** Blocks. */
    static PullLimits lookUp(Connection connection, JetStreamOptions options, String stream, String consumer) {
        try {
            ConsumerInfo info = connection.jetStreamManagement(options).getConsumerInfo(stream, consumer);
            boolean hasByteLimits = !connection.getServerInfo().isOlderThanVersion(BYTE_LIMITS_SINCE);
            return of(info.getConsumerConfiguration(), info.getNumAckPending() > 0, hasByteLimits);
        } catch (JetStreamApiException e) {
            throw JetStreamFailures.refused("Consuming " + nameOf(stream, consumer), e);
        } catch (IOException e) {
            throw new NatsTimeoutException(failure(stream, consumer, e.getMessage()), e);
        } catch (IllegalStateException e) {
            throw new NatsConnectionException(failure(stream, consumer, e.getMessage()), e);
        }
    }

    private static PullLimits of(ConsumerConfiguration config, boolean hasUnacknowledged, boolean hasByteLimits) {
        Duration expiry = config.getMaxExpires();
        Duration ackWait = config.getAckWait();
        Duration inactive = config.getInactiveThreshold();
        long bytes = config.getMaxBytes() > 0 ? config.getMaxBytes() : Long.MAX_VALUE;
        return new PullLimits(
                config.getMaxBatch() > 0 ? (int) config.getMaxBatch() : Integer.MAX_VALUE,
                hasByteLimits ? bytes : 0,
                expiry == null || expiry.isZero() || expiry.compareTo(EXPIRY) > 0 ? EXPIRY : expiry,
                ackWait == null || config.getAckPolicy() != AckPolicy.Explicit ? Duration.ZERO : ackWait,
                hasUnacknowledged,
                config.getDurable() == null || (inactive != null && !inactive.isZero()));
    }

    static String failure(String stream, String consumer, @Nullable String reason) {
        return "Cannot consume " + nameOf(stream, consumer) + ": " + reason;
    }

    private static String nameOf(String stream, String consumer) {
        return "consumer '" + consumer + "' of stream '" + stream + "'";
    }
}
