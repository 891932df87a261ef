package dev.natsbroker.spring.transaction;

import static dev.natsbroker.spring.Wait.BRIEF;
import static dev.natsbroker.spring.Wait.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.core.JetStreamTemplate;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.observation.SendObservations;
import dev.natsbroker.spring.support.PayloadTooLargeException;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.transaction.support.TransactionTemplate;

@Tag("full")
class RetryingPortTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private final NatsConnectionFactory connections = nats.connectionFactory();
    private final List<Message> unpublished = new CopyOnWriteArrayList<>();
    private final TransactionTemplate transaction =
            new TransactionTemplate(new JdbcTransactionManager(new DriverManagerDataSource("jdbc:h2:mem:")));

    private TransactionalPublisher publisher(Duration retryTimeout) {
        PayloadConverters converters = new PayloadConverters();
        JetStreamTemplate template = new JetStreamTemplate(connections, converters, BRIEF, SendObservations.NONE);
        return new TransactionalPublisher(
                RetryingPort.toStreams(template, connections, retryTimeout),
                converters,
                (messages, cause) -> unpublished.addAll(messages));
    }

    private void commit(Runnable work) {
        transaction.executeWithoutResult(status -> work.run());
    }

    @Test
    void shouldSendAgainWithTheSameIdWhenAnAcknowledgementIsLost() {
        // given
        Connection connection = connections.getConnection();
        List<String> ids = new CopyOnWriteArrayList<>();
        connection
                .createDispatcher(message -> {
                    ids.add(message.getHeaders().getFirst("Nats-Msg-Id"));
                    if (ids.size() > 1) {
                        connection.publish(message.getReplyTo(), "{\"stream\":\"S\",\"seq\":1}".getBytes(UTF_8));
                    }
                })
                .subscribe("lossy");
        TransactionalPublisher publisher = publisher(LIMIT);

        // when
        commit(() -> List.of("1", "2").forEach(text -> publisher.publish("lossy", text)));

        // then
        assertThat(unpublished).isEmpty();
        assertThat(ids.get(1)).isNotNull().isEqualTo(ids.get(0));
        assertThat(ids.stream().distinct()).hasSize(2);
    }

    @Test
    void shouldGiveUpAfterTheTimeout() {
        connections.getConnection().subscribe("silent");

        commit(() -> publisher(Duration.ZERO).publish("silent", "1"));

        assertThat(unpublished).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "a.*.b", "a.>", "a..b", "a.", "a b", "a\r\nb", "a.{id}"})
    void shouldRefuseASubjectBeforeTheCommit(String subject) {
        commit(() -> assertThatIllegalArgumentException()
                .isThrownBy(() -> publisher(LIMIT).publish(subject, "1")));
    }

    @Test
    void shouldRefuseWhatIsTooLargeBeforeTheCommit() {
        TransactionalPublisher publisher = publisher(LIMIT);

        commit(() -> {
            assertThatThrownBy(() -> publisher.publish("a", new byte[1024 * 1024 - 100]))
                    .isInstanceOf(PayloadTooLargeException.class);
            assertThatIllegalArgumentException().isThrownBy(() -> publisher.publish("a".repeat(5000), "1"));
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> publisher.publish("a", "1", new Headers().put("Long", "x".repeat(70_000))));
        });
    }
}
