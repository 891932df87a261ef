package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.Wait.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.spring.cloud.stream.properties.NatsConsumerProperties;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.spring.listener.jetstream.BatchFailureException;
import dev.natsbroker.test.EmbeddedNats;
import io.nats.client.NUID;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.cloud.stream.binder.ExtendedConsumerProperties;
import org.springframework.integration.channel.DirectChannel;
import org.springframework.integration.transaction.PseudoTransactionManager;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHandler;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

@EmbeddedNats
@Tag("full")
class RolledBackFunctionTest {
    private final String destination = "in" + NUID.nextGlobal();
    private final ExtendedConsumerProperties<NatsConsumerProperties> properties = BinderFixture.consumer();
    private final List<String> committed = new CopyOnWriteArrayList<>();

    /** Runs {@code function} in a transaction for each message or batch, until as many payloads have committed as expected. */
    private void run(NatsBroker broker, MessageHandler function, List<String> sent, List<String> expected) {
        try (BinderFixture fixture = new BinderFixture(broker, PseudoTransactionManager.class)) {
            TransactionTemplate transaction = new TransactionTemplate(fixture.bean(PlatformTransactionManager.class));
            DirectChannel input = new DirectChannel();
            input.subscribe(message -> {
                transaction.executeWithoutResult(status -> function.handleMessage(message));
                committed.addAll(textsOf(message));
            });
            fixture.bind(destination, "group", input, properties);
            DirectChannel output = fixture.send(destination);

            sent.forEach(text -> output.send(BinderFixture.message(text)));

            await().untilAsserted(() -> assertThat(committed).isEqualTo(expected));
        }
    }

    private static List<String> textsOf(Message<?> message) {
        return message.getPayload() instanceof List<?> batch
                ? batch.stream().map(bytes -> new String((byte[]) bytes, UTF_8)).toList()
                : List.of(BinderFixture.text(message));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldCommitTheRestOfABatch(boolean namesTheFailure, NatsBroker broker) {
        properties.setBatchMode(true);
        properties.setMaxAttempts(1);
        properties.getExtension().setBatchSize(3);
        properties.getExtension().setBatchWait(Duration.ofHours(1));
        MessageHandler function = batch -> {
            int index = textsOf(batch).indexOf("bad");
            if (index >= 0) {
                RuntimeException failure = new IllegalStateException("bad");
                throw namesTheFailure ? new BatchFailureException(Map.of(index, failure)) : failure;
            }
        };

        run(broker, function, List.of("a", "bad", "b"), List.of("a", "b"));
    }

    @Test
    void shouldDropAnAckWithItsTransaction(NatsBroker broker) {
        properties.getExtension().setAckMode(AckMode.MANUAL);
        AtomicInteger calls = new AtomicInteger();
        MessageHandler function = message -> {
            Objects.requireNonNull(message.getHeaders().get(NatsHeaders.ACK, Ack.class))
                    .ack();
            if (calls.incrementAndGet() == 1) {
                throw new IllegalStateException("after the ack");
            }
        };

        run(broker, function, List.of("a"), List.of("a"));
    }
}
