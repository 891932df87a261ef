package dev.natsbroker.spring.cloud.stream;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.consumer;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.message;
import static dev.natsbroker.spring.cloud.stream.BinderFixture.text;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.spring.cloud.stream.properties.NatsConsumerProperties;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.test.DeadLetter;
import dev.natsbroker.test.EmbeddedNats;
import dev.natsbroker.test.NatsAssertions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.springframework.cloud.stream.annotation.StreamRetryTemplate;
import org.springframework.cloud.stream.binder.ExtendedConsumerProperties;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.retry.RetryPolicy;
import org.springframework.core.retry.RetryTemplate;
import org.springframework.integration.IntegrationMessageHeaderAccessor;
import org.springframework.integration.acks.AcknowledgmentCallback;
import org.springframework.integration.channel.DirectChannel;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.messaging.Message;
import org.springframework.messaging.MessageHandler;
import org.springframework.messaging.SubscribableChannel;
import org.springframework.messaging.support.ErrorMessage;

/** What becomes of messages that the application fails on. */
@EmbeddedNats
@Tag("full")
class RedeliveryTest {
    private final BlockingQueue<String> handled = new LinkedBlockingQueue<>();
    private final ExtendedConsumerProperties<NatsConsumerProperties> properties = consumer();
    private BinderFixture fixture;

    @BeforeEach
    void open(NatsBroker broker, NatsAssertions nats) {
        nats.forgetPublished();
        fixture = new BinderFixture(broker);
    }

    @AfterEach
    void close() {
        fixture.close();
    }

    private void handle(String destination, MessageHandler handler) {
        DirectChannel channel = new DirectChannel();
        channel.subscribe(handler);
        fixture.bind(destination, "group", channel, properties);
    }

    private void fail(Message<?> message) {
        handled.add(text(message));
        throw new IllegalArgumentException("no " + text(message));
    }

    private String next() throws InterruptedException {
        String text = handled.poll(LIMIT.toSeconds(), TimeUnit.SECONDS);
        if (text == null) {
            throw new AssertionError("Nothing was handled within " + LIMIT);
        }
        return text;
    }

    @Test
    void shouldDeliverAgainAndGoOnWithOthersMeanwhile() throws Exception {
        // given
        properties.setBackOffInitialInterval(200);
        properties.setBackOffMaxInterval(200);
        properties.getExtension().setPrefetch(2);
        CountDownLatch bothSent = new CountDownLatch(1);
        handle("redelivered", message -> {
            boolean again = message.getHeaders().get(NatsHeaders.DELIVERY, Long.class) > 1;
            handled.add(text(message) + (again ? " again" : ""));
            if (text(message).equals("1") && !again) {
                awaitQuietly(bothSent); // the delay must not be over before the other message is there
                throw new IllegalStateException("first");
            }
        });

        // when
        var output = fixture.send("redelivered");
        output.send(message("1"));
        output.send(message("2"));
        bothSent.countDown();

        // then
        assertThat(List.of(next(), next(), next())).containsExactly("1", "2", "1 again");
    }

    @Test
    void shouldMakeADeadLetterAfterTheLastAttempt(NatsAssertions nats) throws Exception {
        // given
        properties.getExtension().setAutoBindDlq(true);
        handle("orders.created", this::fail);

        // when
        fixture.send("orders.created").send(message("1"));

        // then
        assertThat(List.of(next(), next(), next())).containsExactly("1", "1", "1");
        DeadLetter letter = nats.deadLettered("dead.orders_created.orders_created-group")
                .awaitCount(1, LIMIT)
                .deadLetters()
                .get(0);
        assertThat(letter.originalSubject()).isEqualTo("orders.created");
        assertThat(letter.cause()).isEqualTo(IllegalArgumentException.class.getName());
        assertThat(letter.causeMessage()).isEqualTo("no 1");
        assertThat(letter.message().text()).isEqualTo("1");
        nats.awaitIdle(LIMIT);
        assertThat(handled).isEmpty();
        assertThat(messagesIn("dead_orders_created_orders_created-group")).isEqualTo(1);
    }

    private long messagesIn(String stream) {
        return fixture.jetStream()
                .<Long>execute(connection -> connection
                        .jetStreamManagement()
                        .getStreamInfo(stream)
                        .getStreamState()
                        .getMsgCount());
    }

    @Test
    void shouldTellTheErrorChannelOfTheLastFailureOnly(NatsAssertions nats) throws Exception {
        // given
        BlockingQueue<ErrorMessage> errors = new LinkedBlockingQueue<>();
        properties.setMaxAttempts(2);
        properties.getExtension().setAutoBindDlq(true);
        properties.populateBindingName("orders-in-0");
        handle("handled", this::fail);
        SubscribableChannel channel = fixture.context()
                .getBean(fixture.binder().getBinderIdentity() + ".orders-in-0.errors", SubscribableChannel.class);
        channel.subscribe(error -> errors.add((ErrorMessage) error));

        // when
        fixture.send("handled").send(message("1"));

        // then
        ErrorMessage error = errors.poll(LIMIT.toSeconds(), TimeUnit.SECONDS);
        assertThat(error).isNotNull();
        assertThat(error.getPayload()).hasRootCauseMessage("no 1");
        assertThat(text(error.getOriginalMessage())).isEqualTo("1");
        assertThat(List.of(next(), next())).containsExactly("1", "1");
        nats.deadLettered("dead.>").awaitCount(1, LIMIT);
        nats.awaitIdle(LIMIT);
        assertThat(errors).isEmpty();
    }

    @Test
    void shouldTellTheErrorChannelOfTheServersLastDelivery() throws Exception {
        // given
        BlockingQueue<Message<?>> errors = new LinkedBlockingQueue<>();
        properties.getExtension().setMaxDeliver(2);
        properties.populateBindingName("limited-in-0");
        handle("limited", this::fail);
        fixture.context()
                .getBean(fixture.binder().getBinderIdentity() + ".limited-in-0.errors", SubscribableChannel.class)
                .subscribe(errors::add);

        // when
        fixture.send("limited").send(message("1"));

        // then
        assertThat(errors.poll(LIMIT.toSeconds(), TimeUnit.SECONDS)).isNotNull();
        assertThat(handled).containsExactly("1", "1");
    }

    @Test
    void shouldNotTryAgainWhatIsNotRetryable(NatsAssertions nats) throws Exception {
        // given
        properties.getExtension().setDeadLetterSubject("letters.{subject}");
        properties.setRetryableExceptions(Map.of(IllegalArgumentException.class, false));
        QueueChannel letters = fixture.receive("letters.>", "reader");
        handle("terminal", this::fail);

        // when
        fixture.send("terminal").send(message("1"));

        // then
        assertThat(BinderFixture.next(letters)).isEqualTo("1");
        nats.deadLettered("letters.terminal").hasCount(1);
        nats.awaitIdle(LIMIT);
        assertThat(next()).isEqualTo("1");
        assertThat(handled).isEmpty();
    }

    @Test
    void shouldLetTheApplicationAcknowledge(NatsAssertions nats) throws Exception {
        // given
        properties.getExtension().setAckMode(AckMode.MANUAL);
        handle("manual", message -> {
            handled.add(text(message));
            if (message.getHeaders().get(NatsHeaders.DELIVERY, Long.class) == 1) {
                message.getHeaders().get(NatsHeaders.ACK, Ack.class).nak(Duration.ofMillis(1));
            } else {
                message.getHeaders()
                        .get(IntegrationMessageHeaderAccessor.ACKNOWLEDGMENT_CALLBACK, AcknowledgmentCallback.class)
                        .acknowledge();
            }
        });

        // when
        fixture.send("manual").send(message("1"));

        // then
        assertThat(List.of(next(), next())).containsExactly("1", "1");
        nats.awaitIdle(LIMIT);
    }

    @Test
    void shouldTryAgainOnTheSpotWithoutAcknowledgements() throws Exception {
        // given
        properties.getExtension().setAckMode(AckMode.NONE);
        handle("unacknowledged", this::fail);

        // when
        fixture.send("unacknowledged").send(message("1"));

        // then
        assertThat(List.of(next(), next(), next())).containsExactly("1", "1", "1");
    }

    @Configuration(proxyBeanMethods = false)
    static class OwnRetries {
        @StreamRetryTemplate
        RetryTemplate twice() {
            return new RetryTemplate(
                    RetryPolicy.builder().maxRetries(1).delay(Duration.ZERO).build());
        }
    }

    @Test
    void shouldTryAgainAsTheApplicationSays(NatsBroker broker, NatsAssertions nats) throws Exception {
        // given
        fixture.close();
        fixture = new BinderFixture(broker, OwnRetries.class);
        properties.getExtension().setAutoBindDlq(true);
        handle("own", this::fail);

        // when
        fixture.send("own").send(message("1"));

        // then: on the spot, so that the server has delivered the message once
        DeadLetter letter = nats.deadLettered("dead.own.>")
                .awaitCount(1, LIMIT)
                .deadLetters()
                .get(0);
        assertThat(letter.deliveries()).isEqualTo(1);
        assertThat(letter.causeMessage()).isEqualTo("no 1");
        assertThat(handled).containsExactly("1", "1");
    }

    @Test
    void shouldLoseNothingWhenItIsUnbound() throws Exception {
        // given
        CountDownLatch first = new CountDownLatch(1);
        CountDownLatch release = new CountDownLatch(1);
        handle("unbound", message -> {
            handled.add(text(message));
            first.countDown();
            awaitQuietly(release);
        });
        var binding = fixture.lastBinding();
        var output = fixture.send("unbound");
        for (int i = 0; i < 5; i++) {
            output.send(message(Integer.toString(i)));
        }
        first.await(LIMIT.toSeconds(), TimeUnit.SECONDS);

        // when
        Thread unbinding = new Thread(binding::unbind);
        unbinding.start();
        release.countDown();
        unbinding.join();
        handle("unbound", message -> handled.add(text(message)));

        // then: what was handled was acknowledged, and the rest comes to the next
        assertThat(List.of(next(), next(), next(), next(), next())).containsExactly("0", "1", "2", "3", "4");
        assertThat(handled).isEmpty();
    }

    private static void awaitQuietly(CountDownLatch latch) {
        try {
            latch.await(LIMIT.toSeconds(), TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void shouldRefuseDeadLettersOfAChangingName() {
        // given
        properties.getExtension().setAutoBindDlq(true);

        // then
        assertThatThrownBy(() -> fixture.receive("nobody", null, properties))
                .hasMessageContaining("has auto-bind-dlq, but no group");
    }
}
