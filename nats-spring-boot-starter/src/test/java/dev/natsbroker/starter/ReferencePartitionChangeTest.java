package dev.natsbroker.starter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.autoconfigure.client.NatsAutoConfiguration;
import dev.natsbroker.spring.ReservedPort;
import dev.natsbroker.spring.annotation.JetStreamListener;
import dev.natsbroker.spring.core.JetStreamOperations;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.messaging.handler.annotation.SendTo;

/** A cluster of nats-server checks a probe in another order than a single server does. */
@EnabledIfSystemProperty(named = "test.nats-server", matches = ".+")
@Tag("full")
@Tag("reference")
class ReferencePartitionChangeTest extends PartitionChangeFixture {
    private static final List<ReferenceServer> servers = new ArrayList<>();

    @BeforeAll
    static void startCluster() throws Exception {
        try (ReservedPort seed = new ReservedPort()) {
            String route = "nats://127.0.0.1:" + seed.number();
            for (int i = 0; i < 3; i++) {
                servers.add(new ReferenceServer(
                        System.getProperty("test.nats-server"),
                        "-n",
                        "n" + i,
                        "--cluster_name",
                        "test",
                        "--cluster",
                        i == 0 ? route : "nats://127.0.0.1:-1",
                        "--routes",
                        route));
            }
        }
    }

    @AfterAll
    static void stopCluster() {
        servers.forEach(ReferenceServer::close);
    }

    @Override
    TestPropertyValues server() {
        return TestPropertyValues.of("nats.servers=" + servers.get(0).url());
    }

    @Test
    void shouldKeepTheOrderAndTheIds() {
        var old = start(0);
        message(old, published.incrementAndGet()).messageId("before").publish();

        changeUnderTraffic(old, 2);
        assertThat(message(old, 1).messageId("before").publish().isDuplicate()).isTrue();
        message(old, published.incrementAndGet()).messageId("after").publish();
        changeUnderTraffic(old, 4);

        assertHandledOnceAndInOrder();
    }

    record Forwarding() {
        @JetStreamListener(stream = "FORWARDED", consumer = "forwarding", retryInterval = "20ms")
        @SendTo("${target}")
        String forward(String number) {
            return number;
        }
    }

    /** This server does not route a publish to its partition. */
    @Test
    void shouldFindThePartitionsOfAResultThatAnotherApplicationDeclares() {
        start(2);
        try (AnnotationConfigApplicationContext other = new AnnotationConfigApplicationContext()) {
            server().and("target=" + root + ".placed", "nats.jetstream.streams.FORWARDED.subjects=forwarded")
                    .applyTo(other);
            other.register(NatsAutoConfiguration.class, Forwarding.class);
            other.refresh();

            other.getBean(JetStreamOperations.class)
                    .publish("forwarded", Integer.toString(published.incrementAndGet()));

            assertHandledOnceAndInOrder();
        }
    }
}
