package dev.natsbroker.starter;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.annotation.Subscribe;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.NatsAssertions;
import dev.natsbroker.test.NatsFault;
import dev.natsbroker.test.NatsFaults;
import io.nats.client.Connection;
import java.time.Duration;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.test.context.SpringBootTest;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

/** An application goes on while the servers of its cluster restart one after the other, as in an upgrade. */
@EmbeddedOnly
@SpringBootTest(
        properties = {
            "spring.main.banner-mode=off",
            "nats.reconnect.delay=20ms",
            "nats.reconnect.jitter=0ms",
            "nats.jetstream.streams.ORDERS.subjects=orders.*",
            "nats.jetstream.streams.ORDERS.replicas=3",
            "nats.jetstream.listener.ack-wait=5s"
        })
@EmbeddedNats(servers = 3)
class RollingRestartTest {
    private static final Duration LONG = Duration.ofSeconds(60);

    @Configuration(proxyBeanMethods = false)
    @EnableAutoConfiguration
    @Import(Shop.class)
    static class Application {}

    static class Shop {
        private final Queue<String> billed = new ConcurrentLinkedQueue<>();

        @Subscribe("price.{article}")
        String price(String article) {
            return article + " costs 5";
        }

        @JetStreamListener(stream = "ORDERS", consumer = "billing")
        void bill(String order) {
            billed.add(order);
        }
    }

    @Test
    void shouldGoOn(
            @Autowired Connection connection,
            @Autowired NatsOperations nats,
            @Autowired JetStreamOperations jetStream,
            @Autowired Shop shop,
            NatsFaults faults,
            NatsAssertions assertions) {
        assertThat(connection.getServers()).hasSize(3);

        for (int server = 1; server <= 3; server++) {
            String stopped = faults.server(server).serverId();
            try (NatsFault away = faults.stopServer(server)) {
                // What a client sends before it has seen the end of its socket is lost.
                await().atMost(LONG)
                        .until(() -> !connection.getServerInfo().getServerId().equals(stopped)
                                && connection.getStatus() == Connection.Status.CONNECTED);
                assertThat(nats.request("price.tea", "tea", String.class))
                        .as("while %s", away)
                        .isEqualTo("tea costs 5");
            }
            String order = "order-" + server;
            await().atMost(LONG)
                    .ignoreExceptionsInstanceOf(NatsException.class)
                    .until(
                            () -> jetStream
                                    .to("orders.new")
                                    .messageId(order)
                                    .payload(order)
                                    .publish(),
                            Objects::nonNull);
            // A delivery that is lost with the next server would come again after later orders.
            assertions.awaitIdle(LONG);
        }

        // An acknowledgement that is lost in an election brings its order again.
        await().atMost(LONG)
                .untilAsserted(() ->
                        assertThat(shop.billed.stream().distinct()).containsExactly("order-1", "order-2", "order-3"));
    }
}
