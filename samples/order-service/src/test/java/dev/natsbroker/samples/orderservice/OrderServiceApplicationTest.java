package dev.natsbroker.samples.orderservice;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.topology.BrokerMetadata;
import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.NatsAssertions;
import io.nats.client.api.StreamInfo;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.context.SpringBootTest;

/** The first orders are those that the application places at its start. */
@SpringBootTest
@EmbeddedNats(config = """
        accounts {
          SHOP { jetstream: enabled, users: [ { user: webshop, password: secret } ], verified_sender: [ "orders.*" ] }
        }
        """)
@Tag("full")
class OrderServiceApplicationTest {
    /** Catches a hang, and leaves a busy machine all the time that it needs. */
    private static final Duration LIMIT = Duration.ofSeconds(60);

    @Autowired
    NatsAssertions nats;

    @Test
    void shouldShipTheOrdersOfACustomerInOrder() {
        nats.published("shipped.alice")
                .awaitCount(2, LIMIT)
                .payloads()
                .containsExactly(
                        "Order 1: tea for alice, placed by webshop", "Order 3: tea for alice, placed by webshop");
    }

    @Test
    void shouldShipADeadLetterAfterItsRedrive() {
        nats.deadLettered("dead.>").awaitCount(1, LIMIT).causeMessages().containsExactly("There is no coffee");
        nats.published("shipped.bob")
                .awaitCount(1, LIMIT)
                .payloads()
                .containsExactly("Order 2: coffee for bob, placed by webshop");
    }

    @Test
    void shouldLimitTheRateOfOrders(@Autowired JetStreamOperations jetStream) {
        StreamInfo orders =
                jetStream.execute(connection -> connection.jetStreamManagement().getStreamInfo("ORDERS"));

        assertThat(BrokerMetadata.MAX_MSGS_PER_SECOND.inForce(
                        orders.getConfiguration().getMetadata()))
                .isEqualTo("10");
    }
}
