package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.cloud.stream.BinderFixture.consumer;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.message;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.next;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.nextMessage;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.producer;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.spring.cloud.stream.properties.NatsConsumerProperties;
import dev.natsbroker.spring.cloud.stream.properties.NatsProducerProperties;
import dev.natsbroker.test.EmbeddedNats;
import io.nats.client.api.ConsumerConfiguration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.stream.binder.Binding;
import org.springframework.cloud.stream.binder.ExtendedConsumerProperties;
import org.springframework.cloud.stream.binder.ExtendedProducerProperties;
import org.springframework.expression.spel.standard.SpelExpressionParser;
import org.springframework.integration.IntegrationMessageHeaderAccessor;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.MessageHeaders;
import org.springframework.messaging.support.MessageBuilder;

/** What Spring Cloud Stream's own binders are tested for. */
@EmbeddedNats
@Tag("full")
class BinderContractTest {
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
    void shouldStopWithItsBinding() {
        // given
        fixture.send("foo.0");
        Binding<MessageChannel> output = fixture.lastBinding();
        Binding<MessageChannel> input = fixture.bind("foo.0", "clean", new QueueChannel(), consumer());
        assertThat(output.isRunning()).isTrue();
        assertThat(input.isRunning()).isTrue();

        // when
        output.unbind();
        input.unbind();

        // then
        assertThat(output.isRunning()).isFalse();
        assertThat(input.isRunning()).isFalse();
    }

    @Test
    void shouldPause() {
        // given
        QueueChannel input = fixture.receive("paused", "group");
        Binding<MessageChannel> binding = fixture.lastBinding();
        MessageChannel output = fixture.send("paused");

        // when
        binding.pause();
        output.send(message("1"));

        // then: another instance gets it
        assertThat(next(fixture.receive("paused", "group"))).isEqualTo("1");
        binding.resume();
        assertThat(binding.isPaused()).isFalse();
        assertThat(input.getQueueSize()).isZero();
    }

    @Test
    void shouldStartAgainWhereItWas() {
        // given
        QueueChannel input = fixture.receive("restarted", "group");
        Binding<MessageChannel> binding = fixture.lastBinding();
        MessageChannel output = fixture.send("restarted");
        output.send(message("1"));
        assertThat(next(input)).isEqualTo("1");

        // when
        binding.stop();
        output.send(message("2"));
        binding.start();

        // then
        assertThat(next(input)).isEqualTo("2");
    }

    @Test
    void shouldSendAndReceive() {
        // given
        MessageChannel output = fixture.send("foo.1");
        QueueChannel input = fixture.receive("foo.1", "group");

        // when
        output.send(MessageBuilder.fromMessage(message("foo"))
                .setHeader(MessageHeaders.CONTENT_TYPE, "text/plain")
                .build());

        // then
        Message<?> received = nextMessage(input);
        assertThat(text(received)).isEqualTo("foo");
        assertThat(received.getHeaders().get(MessageHeaders.CONTENT_TYPE)).hasToString("text/plain");
    }

    @Test
    void shouldReceiveFromSeveralDestinationsInOneGroup() {
        // given
        QueueChannel input = new QueueChannel();
        MessageChannel first = fixture.send("foo.xy");
        MessageChannel second = fixture.send("foo.yz");
        fixture.bind("foo.xy", "group", input, consumer());
        fixture.bind("foo.yz", "group", input, consumer());

        // when
        first.send(message("1"));
        second.send(message("2"));

        // then
        assertThat(List.of(next(input), next(input))).containsExactlyInAnyOrder("1", "2");
    }

    @Test
    void shouldGiveEachAnonymousConsumerWhatIsPublishedWhileItIsThere() {
        // given
        MessageChannel output = fixture.send("anonymous");
        output.send(message("0"));
        QueueChannel first = fixture.receive("anonymous", null);
        QueueChannel second = fixture.receive("anonymous", null);
        Binding<MessageChannel> ofSecond = fixture.lastBinding();

        // when
        output.send(message("1"));
        assertThat(next(first)).isEqualTo("1");
        assertThat(next(second)).isEqualTo("1");
        ofSecond.unbind();
        output.send(message("2"));
        fixture.bind("anonymous", null, second, consumer());
        output.send(message("3"));

        // then
        assertThat(List.of(next(first), next(first))).containsExactly("2", "3");
        assertThat(next(second)).isEqualTo("3");
    }

    /** For a consumer that is there already: the fixture's ack wait would differ from its own. */
    private static ExtendedConsumerProperties<NatsConsumerProperties> asItIs() {
        return new ExtendedConsumerProperties<>(new NatsConsumerProperties());
    }

    @Test
    void shouldKeepMessagesForRequiredGroups() {
        // given
        ExtendedProducerProperties<NatsProducerProperties> properties = producer();
        properties.setRequiredGroups("one", "two");

        // when
        fixture.send("required", properties).send(message("kept"));

        // then
        assertThat(next(fixture.receive("required", "one", asItIs()))).isEqualTo("kept");
        assertThat(next(fixture.receive("required", "two", asItIs()))).isEqualTo("kept");
    }

    @Test
    void shouldReadByAConsumerThatIsThere() {
        // given
        fixture.send("named").send(message("1"));
        fixture.jetStream()
                .execute(connection -> connection
                        .jetStreamManagement()
                        .createConsumer(
                                "named",
                                ConsumerConfiguration.builder()
                                        .durable("mine")
                                        .filterSubject("named")
                                        .build()));
        ExtendedConsumerProperties<NatsConsumerProperties> properties = asItIs();
        properties.getExtension().setDurableName("mine");

        // then
        assertThat(next(fixture.receive("named", null, properties))).isEqualTo("1");
    }

    @Test
    void shouldShareMessagesWithinAGroup() {
        // given
        MessageChannel output = fixture.send("shared");
        QueueChannel input = new QueueChannel();
        fixture.bind("shared", "group", input, consumer());
        fixture.bind("shared", "group", input, consumer());

        // when
        for (int i = 0; i < 20; i++) {
            output.send(message(Integer.toString(i)));
        }

        // then
        assertThat(Stream.generate(() -> next(input)).limit(20)).doesNotHaveDuplicates();
        assertThat(input.getQueueSize()).isZero();
    }

    private ExtendedConsumerProperties<NatsConsumerProperties> instance(int index) {
        ExtendedConsumerProperties<NatsConsumerProperties> properties = consumer();
        properties.setPartitioned(true);
        properties.setInstanceCount(3);
        properties.setInstanceIndex(index);
        properties.setConcurrency(2);
        return properties;
    }

    @Test
    void shouldGiveEachInstanceItsPartition() {
        // given
        QueueChannel input0 = fixture.receive("part.0", "group", instance(0));
        QueueChannel input1 = fixture.receive("part.0", "group", instance(1));
        QueueChannel input2 = fixture.receive("part.0", "group", instance(2));
        SpelExpressionParser parser = new SpelExpressionParser();
        ExtendedProducerProperties<NatsProducerProperties> properties = producer();
        properties.setPartitionKeyExpression(parser.parseExpression("new String(payload)"));
        properties.setPartitionSelectorExpression(parser.parseExpression("hashCode()"));
        properties.setPartitionCount(3);
        MessageChannel output = fixture.send("part.0", properties);

        // when
        output.send(MessageBuilder.fromMessage(message("2"))
                .setHeader(IntegrationMessageHeaderAccessor.CORRELATION_ID, "foo")
                .setHeader(IntegrationMessageHeaderAccessor.SEQUENCE_NUMBER, 42)
                .setHeader(IntegrationMessageHeaderAccessor.SEQUENCE_SIZE, 43)
                .build());
        output.send(message("1"));
        output.send(message("0"));

        // then
        assertThat(next(input0)).isEqualTo("0");
        assertThat(next(input1)).isEqualTo("1");
        Message<?> received = nextMessage(input2);
        assertThat(text(received)).isEqualTo("2");
        IntegrationMessageHeaderAccessor headers = new IntegrationMessageHeaderAccessor(received);
        assertThat(headers.getCorrelationId()).isEqualTo("foo");
        assertThat(headers.getSequenceNumber()).isEqualTo(42);
        assertThat(headers.getSequenceSize()).isEqualTo(43);
    }

    @Test
    void shouldWantAGroupForPartitions() {
        assertThatThrownBy(() -> fixture.receive("part.1", null, instance(0)))
                .hasMessageContaining("group is required");
    }
}
