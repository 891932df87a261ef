package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.message;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.next;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.spring.cloud.stream.properties.NatsProducerProperties;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.test.EmbeddedNats;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.PublishAck;
import io.nats.client.api.StreamConfiguration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.stream.binder.ExtendedProducerProperties;
import org.springframework.integration.channel.DirectChannel;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.messaging.MessageChannel;
import org.springframework.messaging.MessageDeliveryException;
import org.springframework.messaging.SubscribableChannel;
import org.springframework.messaging.support.ErrorMessage;

/** When a message counts as sent, and who learns that it was not. */
@EmbeddedNats
@Tag("full")
class AsyncPublishingTest {
    private final ExtendedProducerProperties<NatsProducerProperties> properties = BinderFixture.producer();
    private BinderFixture fixture;

    @BeforeEach
    void open(NatsBroker broker) {
        fixture = new BinderFixture(broker);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private void deleteStream(String name) {
        fixture.jetStream()
                .execute(connection -> connection.jetStreamManagement().deleteStream(name));
    }

    @Test
    void shouldFailTheSenderWhenNoStreamHasStoredTheMessage() {
        // given
        MessageChannel output = fixture.send("waiting", properties);
        deleteStream("waiting");

        // then
        assertThatThrownBy(() -> output.send(message("1")))
                .hasRootCauseInstanceOf(Exception.class)
                .hasStackTraceContaining("Message to 'waiting' was not stored");
    }

    @Test
    void shouldTellTheErrorChannelOfMessagesThatWereNotStored() throws Exception {
        // given
        BlockingQueue<ErrorMessage> errors = new LinkedBlockingQueue<>();
        properties.getExtension().setAsync(true);
        properties.setErrorChannelEnabled(true);
        properties.populateBindingName("lost-out-0");
        MessageChannel output = fixture.send("lost", properties);
        deleteStream("lost");
        fixture.context()
                .getBean(fixture.binder().getBinderIdentity() + ".lost-out-0.errors", SubscribableChannel.class)
                .subscribe(error -> errors.add((ErrorMessage) error));

        // when
        output.send(message("1"));

        // then
        ErrorMessage error = errors.poll(LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertThat(error).isNotNull();
        assertThat(text(error.getOriginalMessage())).isEqualTo("1");
        assertThat(error.getPayload())
                .isInstanceOf(MessageDeliveryException.class)
                .hasCauseInstanceOf(JetStreamException.class);
    }

    @Test
    void shouldRedeliverAnInputWhoseResultWasNotStored() {
        // given
        properties.getExtension().setAsync(true);
        QueueChannel results = fixture.receive("results", "group");
        MessageChannel output = fixture.send("results", properties);
        fixture.jetStream().execute(connection -> {
            JetStreamManagement streams = connection.jetStreamManagement();
            return streams.updateStream(
                    StreamConfiguration.builder(streams.getStreamInfo("results").getConfiguration())
                            .maximumMessageSize(1_000)
                            .build());
        });
        AtomicInteger calls = new AtomicInteger();
        DirectChannel input = new DirectChannel();
        input.subscribe(order -> output.send(message(calls.incrementAndGet() == 1 ? "x".repeat(2_000) : "again")));
        fixture.bind("orders", "group", input, BinderFixture.consumer());

        // when
        fixture.jetStream().publish("orders", "tea");

        // then
        assertThat(next(results)).isEqualTo("again");
    }

    @Test
    void shouldKeepTheOrderWithoutWaiting() {

        // given
        properties.getExtension().setAsync(true);
        QueueChannel input = fixture.receive("ordered", "group");
        MessageChannel output = fixture.send("ordered", properties);

        // when
        for (int i = 0; i < 2_000; i++) {
            output.send(message(Integer.toString(i)));
        }

        // then
        for (int i = 0; i < 2_000; i++) {
            assertThat(next(input)).isEqualTo(Integer.toString(i));
        }
    }

    @Test
    void shouldTakeMessageIdsFromTheApplicationOnly() {
        // given
        QueueChannel input = fixture.receive("ids.*", "group");
        fixture.jetStream().to("ids.in").messageId("7").payload("1").publish();
        MessageChannel output = fixture.send("ids.out");

        // when
        output.send(BinderFixture.nextMessage(input));

        // then: the stream would have dropped a copy with the id of the original
        assertThat(next(input)).isEqualTo("1");
        PublishAck ack =
                fixture.jetStream().to("ids.in").messageId("7").payload("2").publish();
        assertThat(ack.isDuplicate()).isTrue();
    }
}
