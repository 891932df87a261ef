package dev.natsbroker.spring.core;

import static dev.natsbroker.spring.Wait.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.FixedConnectionFactory;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Connection;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Publishing to a stream whose leader is deposed, which a subscriber plays. */
@ParameterizedClass
@ValueSource(booleans = {false, true})
class DeposedLeaderTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    private static final String DEPOSED =
            "{\"error\":{\"code\":503,\"err_code\":10008,\"description\":\"unavailable\"}}";
    private static final String STORED = "{\"stream\":\"S\",\"seq\":7}";

    private final Headers withId = new Headers().put("Nats-Msg-Id", "one");

    @Parameter
    boolean isAsync;

    @Test
    @Tag("full")
    void shouldPublishAgainWithAMessageId() throws Throwable {
        assertThat(publish(withId, DEPOSED, DEPOSED, STORED).getSeqno()).isEqualTo(7);
    }

    @Test
    @Tag("full")
    void shouldGiveUpAfterThreeAttempts() {
        assertInDoubt(withId, DEPOSED, DEPOSED, DEPOSED, STORED);
    }

    @Test
    @Tag("full")
    void shouldPublishAgainWithAnIdOfItsOwn() throws Throwable {
        assertThat(publish(new Headers(), DEPOSED, STORED).getSeqno()).isEqualTo(7);
    }

    @Test
    void shouldNotRepeatAPartOfABatch() {
        assertInDoubt(withId.put("Nats-Batch-Id", "b"), DEPOSED, STORED);
    }

    @Test
    @Tag("full")
    void shouldStayInDoubtWhenNobodyAnswersAnyMore() {
        assertInDoubt(withId, DEPOSED);
    }

    private void assertInDoubt(Headers headers, String... answers) {
        assertThatThrownBy(() -> publish(headers, answers))
                .isInstanceOfSatisfying(
                        JetStreamException.class,
                        e -> assertThat(e.getErrorCode()).isEqualTo(10008));
    }

    private PublishAck publish(Headers headers, String... answers) throws Throwable {
        Connection connection = nats.connect();
        String subject = connection.createInbox();
        Queue<String> left = new ConcurrentLinkedQueue<>(List.of(answers));
        connection
                .createDispatcher(request ->
                        connection.publish(request.getReplyTo(), left.remove().getBytes(UTF_8)))
                .subscribe(subject)
                .unsubscribe(subject, answers.length);
        try {
            StreamMessageSpec message = new JetStreamTemplate(
                            new FixedConnectionFactory(connection), new PayloadConverters())
                    .to(subject)
                    .headers(headers)
                    .timeout(LIMIT);
            return isAsync ? message.publishAsync().get() : message.publish();
        } catch (ExecutionException e) {
            throw Objects.requireNonNull(e.getCause());
        }
    }
}
