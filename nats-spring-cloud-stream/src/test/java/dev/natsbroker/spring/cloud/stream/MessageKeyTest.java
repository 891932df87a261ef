package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.cloud.stream.BinderFixture.message;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.nextMessage;
import static dev.natsbroker.spring.core.NatsHeaders.MESSAGE_KEY;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.spring.listener.method.InboundMessage;
import dev.natsbroker.test.EmbeddedNats;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.integration.channel.DirectChannel;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.messaging.Message;
import org.springframework.messaging.support.MessageBuilder;

@EmbeddedNats
@Tag("full")
class MessageKeyTest {
    private BinderFixture fixture;

    @BeforeEach
    void open(NatsBroker broker) {
        fixture = new BinderFixture(broker);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void shouldPassOnTheKeyButNotTheInstructions() {
        DirectChannel output = fixture.send("keys");
        QueueChannel input = fixture.receive("keys", "readers");
        output.send(MessageBuilder.fromMessage(message("1"))
                .setHeader(MESSAGE_KEY, "Köln ")
                .setHeader("KV-Operation", "PUT")
                .build());
        Message<?> received = nextMessage(input);
        assertThat(received.getHeaders()).containsEntry(MESSAGE_KEY, "Köln ").containsEntry("KV-Operation", "PUT");

        output.send(received);

        assertThat(nextMessage(input).getHeaders())
                .containsEntry(MESSAGE_KEY, "Köln ")
                .doesNotContainKey("KV-Operation");
    }

    @Test
    void shouldLeaveTheIdOfAListenersMessageBehind() {
        DirectChannel output = fixture.send("copies");
        QueueChannel input = fixture.receive("copies", "readers");
        Message<?> received =
                new InboundMessage(new NatsMessage("in", null, new Headers().put("Nats-Msg-Id", "1"), null), null);

        output.send(MessageBuilder.fromMessage(message("1"))
                .copyHeaders(received.getHeaders())
                .build());
        output.send(MessageBuilder.fromMessage(message("2"))
                .copyHeaders(received.getHeaders())
                .build());

        assertThat(BinderFixture.next(input)).isEqualTo("1");
        assertThat(BinderFixture.next(input)).isEqualTo("2");
    }

    @Test
    void shouldSendThePartitionKeyUnlessTheMessageHasAKeyOfItsOwn() {
        var producer = BinderFixture.producer();
        producer.setPartitionKeyExpression(new SpelExpressionParser().parseExpression("headers['customer']"));
        producer.setPartitionCount(2);
        DirectChannel output = fixture.send("parts", producer);
        QueueChannel input = fixture.receive("parts.*", "readers");

        output.send(MessageBuilder.fromMessage(message("1"))
                .setHeader("customer", 7)
                .build());
        Message<?> received = nextMessage(input);
        assertThat(received.getHeaders()).containsEntry(MESSAGE_KEY, "7");

        output.send(
                MessageBuilder.fromMessage(received).setHeader("customer", 8).build());
        assertThat(nextMessage(input).getHeaders()).containsEntry(MESSAGE_KEY, "8");

        output.send(MessageBuilder.fromMessage(received)
                .setHeader(MESSAGE_KEY, "own")
                .build());
        assertThat(nextMessage(input).getHeaders()).containsEntry(MESSAGE_KEY, "own");
    }
}
