package dev.natsbroker.test.autoconfigure;

import static dev.natsbroker.test.SlowMachine.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.broker.NatsBrokerLifecycle;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.core.NatsTemplate;
import dev.natsbroker.test.NatsAssertions;
import dev.natsbroker.test.NatsTestClock;
import java.time.Duration;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.ApplicationContext;
import org.springframework.test.context.DynamicPropertyRegistry;
import org.springframework.test.context.DynamicPropertySource;

@NatsTest(
        virtualTime = true,
        properties = {
            "nats.jetstream.streams.ORDERS.subjects=orders.>",
            "nats.jetstream.streams.ORDERS.storage=memory",
            "nats.connections.billing.servers=nats://127.0.0.1:1",
            "nats.connections.billing.username=elsewhere"
        })
@Tag("full")
class NatsTestTest {
    @DynamicPropertySource
    static void raiseTimeouts(DynamicPropertyRegistry properties) {
        Stream.of(
                        "connect-timeout",
                        "request-timeout",
                        "connections.billing.connect-timeout",
                        "connections.billing.request-timeout",
                        "jetstream.publish-timeout",
                        "jetstream.provision-timeout")
                .forEach(name -> properties.add("nats." + name, LIMIT::toString));
    }

    @Autowired
    private NatsTemplate nats;

    @Autowired
    private JetStreamTemplate jetStream;

    @Autowired
    private Orders orders;

    @Autowired
    private NatsAssertions assertions;

    @Autowired
    private NatsTestClock clock;

    @Test
    void shouldFindListenersAndNothingElse(ApplicationContext context) {
        assertThat(nats.request("prices.get", "tea", String.class)).isEqualTo("5 for tea");
        assertThat(context.getBeansOfType(Refunds.class)).hasSize(1);
        assertThat(context.getBeansOfType(Elsewhere.class)).isEmpty();
        assertThat(context.getBeansOfType(NatsBrokerLifecycle.class)).isEmpty();
    }

    @Test
    void shouldHaveTheComponentsThatExtendTheStarter(ApplicationContext context) {
        assertThat(nats.request("prices.get", 250L, String.class)).isEqualTo("5 for 250 ct");
        assertThat(context.getBeansOfType(Extensions.Passing.class)).hasSize(1);
        assertThat(context.getBeansOfType(Extensions.Locales.class)).hasSize(1);
        assertThat(nats.to("prices.get").payload("tea").request().getHeaders().get("Origin"))
                .containsExactly("shop");
        assertThat(context.getBeansOfType(Extensions.NeverAgain.class)).hasSize(1);
        assertThat(context.getBeansOfType(Extensions.Named.class)).hasSize(1);
    }

    @Test
    void shouldLeadNamedConnectionsToTheBrokerToo(@Qualifier("billingNatsTemplate") NatsTemplate billing) {
        assertThat(billing.request("prices.get", "tea", String.class)).isEqualTo("5 for tea");
    }

    @Test
    void shouldReachListenersOfStreams() {
        // when
        jetStream.publish("orders.1", "tea");

        // then
        assertions.awaitIdle(LIMIT);
        assertThat(orders.handled).contains("tea");
        clock.advance(Duration.ofMinutes(1));
    }
}
