package dev.natsbroker.spring.core;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Connection;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The first publish of a connection subscribes to the answers of all, as when a stop interrupts a listener at that moment. */
@Tag("full")
class InterruptedFirstPublishTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @Test
    void shouldGetTheAnswersOfLaterPublishes() throws Exception {
        // given
        NatsConnectionFactory connections = nats.connectionFactory();
        Connection connection = connections.getConnection();
        connection
                .jetStreamManagement()
                .addStream(StreamConfiguration.builder()
                        .name("ORDERS")
                        .subjects("orders")
                        .storageType(StorageType.Memory)
                        .build());
        JetStreamTemplate template = new JetStreamTemplate(connections, new PayloadConverters());

        // when
        Thread.currentThread().interrupt();
        CompletableFuture<?> unused = template.publishAsync("orders", "first");

        // then
        assertThat(Thread.interrupted()).isTrue();
        assertThat(template.publishAsync("orders", "second")).succeedsWithin(LIMIT);
        connection.close();
    }
}
