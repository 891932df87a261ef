package dev.natsbroker.spring.listener.jetstream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A server can refuse the {@code max_ack_pending} that a listener derives from its prefetch. */
@Tag("full")
class PrefetchAboveTheLimitTest {
    private static final int LIMIT = 2_000;

    @RegisterExtension
    static final BrokerFixture nats = BrokerFixture.withMaxAckPending(LIMIT);

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    @Test
    void shouldListenWithinTheLimitOfTheServer() throws Exception {
        fixture.createStream().publishNumbers(3 * LIMIT);

        fixture.start(fixture.consumerSettings(), fixture.settings().prefetch(4 * LIMIT), (message, ack) -> {});

        fixture.awaitAllAcknowledged(3 * LIMIT);
        assertThat(fixture.consumerInfo().getConsumerConfiguration().getMaxAckPending())
                .isBetween(1L, (long) LIMIT);
    }
}
