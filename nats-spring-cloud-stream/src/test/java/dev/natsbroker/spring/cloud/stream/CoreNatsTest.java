package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.message;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.next;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.nextMessage;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.spring.cloud.stream.properties.NatsConsumerProperties;
import dev.natsbroker.spring.cloud.stream.properties.NatsProducerProperties;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.core.NatsOperations;
import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.JetStreamStore;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.stream.binder.BinderHeaders;
import org.springframework.cloud.stream.binder.DefaultPollableMessageSource;
import org.springframework.cloud.stream.binder.ExtendedConsumerProperties;
import org.springframework.cloud.stream.binder.ExtendedProducerProperties;
import org.springframework.integration.channel.DirectChannel;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.support.MessageBuilder;

/** Bindings without a stream, on a server that has none. */
@EmbeddedNats(jetStream = JetStreamStore.NONE)
class CoreNatsTest {
    private final ExtendedConsumerProperties<NatsConsumerProperties> consumer = BinderFixture.consumer();
    private final ExtendedProducerProperties<NatsProducerProperties> producer = BinderFixture.producer();
    private BinderFixture fixture;

    @BeforeEach
    void open(NatsBroker broker) {
        fixture = new BinderFixture(broker);
        consumer.getExtension().setCore(true);
        producer.getExtension().setCore(true);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    @Test
    void shouldGiveAMessageToEachGroupAndToAllWithoutOne() {
        // given
        QueueChannel group = new QueueChannel();
        fixture.bind("prices.*", "group", group, consumer);
        fixture.bind("prices.*", "group", group, consumer);
        QueueChannel single = fixture.receive("prices.*", null, consumer);
        MessageChannel output = fixture.send("prices.tea", producer);

        // when
        output.send(message("1"));
        output.send(message("2"));

        // then
        assertThat(List.of(next(single), next(single))).containsExactly("1", "2");
        assertThat(List.of(next(group), next(group))).containsExactlyInAnyOrder("1", "2");
        assertThat(group.getQueueSize()).isZero();
    }

    @Test
    void shouldReplyWhereTheCallerWaits() {
        // given
        DirectChannel questions = new DirectChannel();
        MessageChannel answers = fixture.send("answers", producer);
        questions.subscribe(question -> answers.send(MessageBuilder.fromMessage(message("to " + text(question)))
                .setHeader(
                        BinderHeaders.TARGET_DESTINATION, question.getHeaders().get(NatsHeaders.REPLY_TO))
                .build()));
        fixture.bind("questions", "group", questions, consumer);

        // when
        String answer = fixture.bean(NatsOperations.class).request("questions", "why", String.class);

        // then
        assertThat(answer).isEqualTo("to why");
    }

    @Test
    void shouldPassOnTheReplySubject() {
        // given
        QueueChannel input = fixture.receive("forwarded", null, consumer);

        // when
        fixture.send("forwarded", producer)
                .send(MessageBuilder.fromMessage(message("1"))
                        .setHeader(NatsHeaders.REPLY_TO, "there")
                        .build());

        // then
        assertThat(nextMessage(input).getHeaders()).containsEntry(NatsHeaders.REPLY_TO, "there");
    }

    @Test
    void shouldTryAgainOnTheSpot() throws Exception {
        // given
        BlockingQueue<String> handled = new LinkedBlockingQueue<>();
        DirectChannel channel = new DirectChannel();
        channel.subscribe(received -> {
            handled.add(text(received));
            throw new IllegalStateException("never");
        });
        fixture.bind("failing", null, channel, consumer);

        // when
        MessageChannel output = fixture.send("failing", producer);
        output.send(message("1"));
        output.send(message("2"));

        // then
        for (String expected : List.of("1", "1", "1", "2", "2", "2")) {
            assertThat(handled.poll(LIMIT.toSeconds(), TimeUnit.SECONDS)).isEqualTo(expected);
        }
    }

    @Test
    void shouldKeepMessagesForPolls() {
        // given
        DefaultPollableMessageSource source = new DefaultPollableMessageSource(null);
        var binding = fixture.binder().bindPollableConsumer("polled", "group", source, consumer);
        BlockingQueue<Message<?>> polled = new LinkedBlockingQueue<>();

        // when
        fixture.send("polled", producer).send(message("1"));
        await().until(() -> source.poll(polled::add));

        // then
        assertThat(text(polled.remove())).isEqualTo("1");
        assertThat(source.poll(polled::add)).isFalse();
        binding.unbind();
    }

    @Test
    void shouldRefuseWhatOnlyStreamsCan() {
        // given
        consumer.setBatchMode(true);
        producer.setRequiredGroups("group");

        // then
        assertThatThrownBy(() -> fixture.receive("batches", "group", consumer))
                .hasMessage(
                        "Destination 'batches' has batch-mode, which core NATS cannot do; remove it, or 'core' for a"
                                + " stream");
        assertThatThrownBy(() -> fixture.send("kept", producer))
                .hasMessageContaining("has required groups [group], but core NATS stores no messages for them");
    }
}
