package dev.natsbroker.spring.partition;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import io.nats.client.Connection;
import io.nats.client.ConsumerContext;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.StorageType;
import io.nats.client.api.StreamConfiguration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ReadOrderTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @Test
    void shouldWaitForAMessageThatIsDeferredBehindItsKey() throws Exception {
        // given
        Connection connection = nats.client();
        connection
                .jetStreamManagement()
                .addStream(StreamConfiguration.builder()
                        .name("OLD")
                        .subjects("old.*")
                        .storageType(StorageType.Memory)
                        .build());
        ConsumerContext consumer = connection
                .getStreamContext("OLD")
                .createOrUpdateConsumer(ConsumerConfiguration.builder()
                        .durable("billing")
                        .maxAckPending(1)
                        .metadata(Map.of("broker.parallel_keys", "10"))
                        .build());
        for (String key : List.of("ann", "ann", "bob", "later")) {
            connection.jetStream().publish("old." + key, new byte[0]);
        }
        ReadOrder.Progress progress =
                ReadOrder.ofConsumer(connection, JetStreamOptions.defaultOptions(), "billing", false);

        // when
        for (Message firstOfItsKey : List.of(next(consumer), next(consumer))) {
            firstOfItsKey.ackSync(LIMIT);
        }

        // then
        assertThat(progress.hasFinished("OLD", 3)).isFalse();
        Message deferred = next(consumer);
        assertThat(progress.hasFinished("OLD", 3)).isFalse();
        deferred.ackSync(LIMIT);
        assertThat(progress.hasFinished("OLD", 3)).isTrue();
    }

    private static Message next(ConsumerContext consumer) throws Exception {
        return Objects.requireNonNull(consumer.next(LIMIT));
    }
}
