package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.message;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.spring.cloud.stream.properties.NatsConsumerProperties;
import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.NatsAssertions;
import dev.natsbroker.test.NatsTestClock;
import io.nats.client.Connection;
import io.nats.client.JetStreamManagement;
import io.nats.client.Subscription;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.cloud.stream.binder.Binding;
import org.springframework.cloud.stream.binder.DefaultPollableMessageSource;
import org.springframework.cloud.stream.binder.ExtendedConsumerProperties;
import org.springframework.cloud.stream.binder.PollableSource;
import org.springframework.cloud.stream.binder.RequeueCurrentMessageException;
import org.springframework.core.ParameterizedTypeReference;
import org.springframework.integration.StaticMessageHeaderAccessor;
import org.springframework.integration.acks.AcknowledgmentCallback;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHandler;
import org.springframework.messaging.converter.JacksonJsonMessageConverter;
import org.springframework.messaging.converter.MessageConversionException;

/** Bindings whose application asks for messages. */
@EmbeddedNats
@Tag("full")
class PolledConsumerTest {
    private final ExtendedConsumerProperties<NatsConsumerProperties> properties = BinderFixture.consumer();
    private final DefaultPollableMessageSource source = new DefaultPollableMessageSource(null);
    private final List<String> handled = new ArrayList<>();
    private BinderFixture fixture;
    private Binding<PollableSource<MessageHandler>> binding;

    @BeforeEach
    void open(NatsBroker broker, NatsAssertions nats) {
        nats.forgetPublished();
        fixture = new BinderFixture(broker);
    }

    private void bind(String destination) {
        binding = fixture.binder().bindPollableConsumer(destination, "group", source, properties);
    }

    @AfterEach
    void close() {
        binding.unbind();
        fixture.close();
    }

    @Test
    void shouldTakeOneMessageAtATime(NatsAssertions nats) {
        // given
        bind("polled");
        var output = fixture.send("polled");
        output.send(message("1"));
        output.send(message("2"));

        // when
        boolean first = source.poll(message -> handled.add(text(message)));
        boolean second = source.poll(message -> handled.add(text(message)));
        boolean third = source.poll(message -> handled.add(text(message)));

        // then
        assertThat(List.of(first, second, third)).containsExactly(true, true, false);
        assertThat(handled).containsExactly("1", "2");
        nats.awaitIdle(LIMIT);
    }

    @Test
    void shouldLeaveTheDestinationOfAnotherReleaseToIt() throws Exception {
        JetStreamManagement streams = fixture.jetStream().execute(Connection::jetStreamManagement);
        streams.addStream(
                StreamConfiguration.builder().name("MOVED").subjects("moved.*").build());
        properties.getExtension().setDurableName("mover");
        bind("moved.old");
        streams.updateConsumer(
                "MOVED",
                ConsumerConfiguration.builder(
                                streams.getConsumerInfo("MOVED", "mover").getConsumerConfiguration())
                        .filterSubjects("moved.old", "moved.new")
                        .build());
        fixture.send("moved.new").send(message("new"));
        fixture.send("moved.old").send(message("old"));

        source.poll(message -> handled.add(text(message)));

        assertThat(handled).containsExactly("old");
        await().until(() -> !fixture.jetStream()
                .fetch("MOVED", "mover", 1, Duration.ZERO, byte[].class)
                .isEmpty());
        streams.deleteStream("MOVED");
    }

    @ParameterizedTest
    @CsvSource({"returning, false, false", "throwing, true, false", "lettered, true, true"})
    void shouldGiveBackTheMessageOfAnInterruptedHandler(
            String name, boolean fails, boolean hasDeadLetters, NatsAssertions nats) {
        properties.getExtension().setAutoBindDlq(hasDeadLetters);
        bind(name);
        fixture.send(name).send(message("1"));

        var unused = catchThrowable(() -> source.poll(message -> {
            Thread.currentThread().interrupt();
            if (fails) {
                throw new IllegalStateException("interrupted");
            }
        }));

        assertThat(Thread.interrupted()).isTrue();
        await().until(() -> source.poll(message -> handled.add(text(message))));
        assertThat(nats.deadLettered("dead.>").deadLetters()).isEmpty();
    }

    @Test
    void shouldGiveBackWhatIsToBeRequeued() {
        // given
        properties.setMaxAttempts(1);
        bind("requeued");
        fixture.send("requeued").send(message("1"));

        // when
        source.poll(message -> {
            throw new RequeueCurrentMessageException("later");
        });

        // then
        await().until(() -> source.poll(message -> handled.add(text(message))));
        assertThat(handled).containsExactly("1");
    }

    @Test
    void shouldLeaveAFailedMessageInAWorkQueueWithoutDeadLetters() throws Exception {
        JetStreamManagement streams = fixture.jetStream().execute(Connection::jetStreamManagement);
        streams.addStream(StreamConfiguration.builder()
                .name("QUEUE")
                .subjects("queued")
                .retentionPolicy(RetentionPolicy.WorkQueue)
                .build());
        bind("queued");
        fixture.send("queued").send(message("bad"));
        fixture.send("queued").send(message("good"));

        assertThatThrownBy(() -> source.poll(message -> {
                    throw new IllegalStateException("never");
                }))
                .hasRootCauseMessage("never");
        source.poll(message -> handled.add(text(message)));

        await().until(() -> streams.getStreamInfo("QUEUE").getStreamState().getMsgCount() < 2);
        assertThat(streams.getMessage("QUEUE", 1).getData()).asString().isEqualTo("bad");
    }

    @Test
    void shouldGetAMessageAgainThatCouldNotBeConverted() {
        properties.getExtension().setAckWait(Duration.ofMillis(500));
        DefaultPollableMessageSource typed = new DefaultPollableMessageSource(new JacksonJsonMessageConverter());
        binding = fixture.binder().bindPollableConsumer("typed", "group", typed, properties);
        fixture.send("typed").send(message("no number"));

        assertThatThrownBy(() -> typed.poll(message -> {}, ParameterizedTypeReference.forType(Integer.class)))
                .isInstanceOf(MessageConversionException.class);

        await().pollInSameThread().until(() -> typed.poll(message -> handled.add(text(message))));
        assertThat(handled).containsExactly("no number");
    }

    @Test
    void shouldMakeADeadLetterAfterTheLastAttempt(NatsAssertions nats) {
        // given
        properties.getExtension().setAutoBindDlq(true);
        bind("failing");
        fixture.send("failing").send(message("1"));

        // when
        boolean polled = source.poll(message -> {
            handled.add(text(message));
            throw new IllegalStateException("never");
        });

        // then
        assertThat(polled).isTrue();
        assertThat(handled).containsExactly("1", "1", "1");
        assertThat(nats.deadLettered("dead.failing.failing-group")
                        .awaitCount(1, LIMIT)
                        .deadLetters()
                        .get(0)
                        .cause())
                .isEqualTo(IllegalStateException.class.getName());
        nats.awaitIdle(LIMIT);
    }

    @Test
    void shouldThrowAndEndWhatNobodyTakesCareOf(NatsAssertions nats) {
        // given
        properties.getExtension().setDeadLetterSubject("none");
        bind("thrown");
        fixture.send("thrown").send(message("1"));

        // then
        assertThatThrownBy(() -> source.poll(message -> {
                    throw new IllegalStateException("never");
                }))
                .hasRootCauseMessage("never");
        nats.awaitIdle(LIMIT);
    }

    @Test
    void shouldSetUpItsConsumerAgain() {
        // given
        bind("removed");
        fixture.jetStream()
                .execute(connection -> connection.jetStreamManagement().deleteConsumer("removed", "removed-group"));

        // when
        boolean polled = source.poll(message -> handled.add(text(message)));
        fixture.send("removed").send(message("1"));

        // then
        assertThat(polled).isFalse();
        await().until(() -> source.poll(message -> handled.add(text(message))));
    }

    @Nested
    @EmbeddedNats(virtualTime = true)
    class InVirtualTime {
        @Test
        void shouldKeepAMessageForItsHandlerLongerThanTheAckWait(NatsAssertions nats, NatsTestClock clock) {
            // given: the binding signals progress in real time, at each third of the ack wait
            Duration ackWait = Duration.ofMillis(60);
            properties.getExtension().setAckWait(ackWait);
            bind("slow");
            fixture.send("slow").send(message("1"));

            // when: two ack waits pass
            source.poll(message -> {
                for (int i = 0; i < 6; i++) {
                    clock.advance(ackWait.dividedBy(3));
                    awaitProgressSignal();
                }
                handled.add(text(message));
            });

            // then
            nats.awaitIdle(LIMIT);
            assertThat(source.poll(message -> handled.add(text(message)))).isFalse();
            assertThat(handled).containsExactly("1");
        }

        private void awaitProgressSignal() {
            fixture.jetStream().execute(connection -> {
                Subscription acks = connection.subscribe("$JS.ACK.>");
                assertThat(acks.nextMessage(LIMIT).getData()).asString().isEqualTo("+WPI");
                acks.unsubscribe();
                return acks;
            });
        }
    }

    @Test
    void shouldKeepAFailedMessageWithoutDeadLetters() throws Exception {
        JetStreamManagement streams = fixture.jetStream().execute(Connection::jetStreamManagement);
        String name = "kept";
        bind(name);
        fixture.send(name).send(message("bad"));
        fixture.send(name).send(message("marker"));

        assertThatThrownBy(() -> source.poll(message -> {
                    throw new IllegalStateException("never");
                }))
                .hasRootCauseMessage("never");
        source.poll(message -> callbackOf(message).noAutoAck());

        assertThat(streams.getConsumerInfo(name, name + "-group").getNumAckPending())
                .isEqualTo(2);
        streams.deleteStream(name);
    }

    @Test
    void shouldLetTheServerStoreADeadLetterAtMaxDeliverButNoneForARejection() throws Exception {
        JetStreamManagement streams = fixture.jetStream().execute(Connection::jetStreamManagement);
        properties.getExtension().setAutoBindDlq(true);
        properties.getExtension().setMaxDeliver(1);
        bind("limited");
        fixture.send("limited").send(message("rejected"));
        fixture.send("limited").send(message("exhausted"));

        for (AcknowledgmentCallback.Status status :
                List.of(AcknowledgmentCallback.Status.REJECT, AcknowledgmentCallback.Status.REQUEUE)) {
            source.poll(message -> callbackOf(message).acknowledge(status));
        }

        await().until(() -> streams.getConsumerInfo("limited", "limited-group")
                        .getAckFloor()
                        .getStreamSequence()
                == 2);
        String letters = "dead_limited_limited-group";
        assertThat(streams.getStreamInfo(letters).getStreamState().getMsgCount())
                .isOne();
        assertThat(streams.getMessage(letters, 1).getData()).asString().isEqualTo("exhausted");
    }

    private static AcknowledgmentCallback callbackOf(Message<?> message) {
        return Objects.requireNonNull(StaticMessageHeaderAccessor.getAcknowledgmentCallback(message));
    }
}
