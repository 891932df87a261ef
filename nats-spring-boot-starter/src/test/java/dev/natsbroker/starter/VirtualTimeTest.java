package dev.natsbroker.starter;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.Wait;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.config.NatsListenerEndpointRegistry;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.listener.jetstream.JetStreamListenerContainer;
import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.NatsAssertions;
import dev.natsbroker.test.NatsFaults;
import dev.natsbroker.test.NatsTestClock;
import io.nats.client.Connection;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.test.context.ContextConfiguration;
import org.springframework.test.context.TestPropertySource;

/** What needs hours, or a fault at the right moment: with the test support of our broker only. */
@EmbeddedOnly
@SpringBootTest
@EmbeddedNats(virtualTime = true)
@TestPropertySource(
        properties = {
            "spring.main.banner-mode=off",
            "nats.jetstream.streams.SLOW.subjects=slow.*",
            "nats.jetstream.streams.DEAD.subjects=dead"
        })
@ContextConfiguration(initializers = Wait.Timeouts.class)
@Tag("full")
class VirtualTimeTest {

    @Autowired
    private JetStreamOperations jetStream;

    @Autowired
    private Connection connection;

    @Autowired
    private Slow slow;

    @Autowired
    private NatsAssertions nats;

    @Autowired
    private NatsTestClock clock;

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Slow.class)
    static class Application {}

    static class Slow {
        final Queue<String> seen = new ConcurrentLinkedQueue<>();

        @JetStreamListener(
                id = "hourly",
                stream = "SLOW",
                consumer = "hourly",
                subjects = "slow.hourly",
                maxAttempts = "3",
                retryDelay = "1h",
                retryMaxDelay = "2h",
                deadLetter = "dead")
        void hourly(String text) {
            seen.add(text);
            throw new IllegalStateException("not " + text);
        }

        @JetStreamListener(stream = "SLOW", consumer = "lossy", subjects = "slow.lossy", ackWait = "30s")
        void lossy(String text) {
            seen.add(text);
        }
    }

    private void awaitDeliveries(int count) throws Exception {
        await().until(() -> slow.seen.size() == count);
        connection.flush(LIMIT);
    }

    private void awaitGivenBack(NatsListenerEndpointRegistry listeners, int times) throws Exception {
        JetStreamListenerContainer hourly = (JetStreamListenerContainer) listeners.getContainer("hourly");
        await().until(() -> hourly.getJetStreamState().nacked() == times);
        connection.flush(LIMIT);
    }

    @Test
    void shouldTryAgainAfterHoursAndGiveUpInTheEnd(@Autowired NatsListenerEndpointRegistry listeners) throws Exception {
        // given
        slow.seen.clear();
        jetStream.publish("slow.hourly", "now");
        awaitGivenBack(listeners, 1);

        // when: exactly as long as needed, for the broker's clock does not wait for the listener
        clock.advance(Duration.ofHours(1));
        awaitGivenBack(listeners, 2);
        clock.advance(Duration.ofHours(2));

        // then
        nats.deadLettered("dead").awaitCount(1, LIMIT).causeMessages().containsExactly("not now");
        assertThat(slow.seen).containsExactly("now", "now", "now");
        nats.awaitIdle(LIMIT);
    }

    @Test
    void shouldSeeAgainWhatWasAcknowledgedInVain(@Autowired NatsFaults faults) throws Exception {
        // given
        slow.seen.clear();
        faults.loseAcks("SLOW", "lossy", 1);
        jetStream.publish("slow.lossy", "twice");
        awaitDeliveries(1);

        // when
        clock.advance(Duration.ofSeconds(30));

        // then
        await().untilAsserted(() -> assertThat(slow.seen).containsExactly("twice", "twice"));
        nats.awaitIdle(LIMIT);
    }
}
