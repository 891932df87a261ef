package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A broker in virtual time sends no heartbeats. */
@Tag("full")
class StandingClockTest {
    @RegisterExtension
    static final BrokerFixture nats = BrokerFixture.inVirtualTime();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    @Test
    void shouldHaveNoProblemWhileItIsIdle() throws Exception {
        fixture.createStream();
        JetStreamListenerContainer listener = fixture.start(
                fixture.consumerSettings().ackWait(Duration.ofMillis(600)),
                fixture.settings().pullExpires(Duration.ofSeconds(1)),
                (message, ack) -> {});

        // each request but the first follows missed heartbeats and a second's pause
        await().until(() -> fixture.consumerInfo().getNumWaiting() >= 4);

        await().untilAsserted(() -> assertThat(listener.getProblem()).isNull());
    }
}
