package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static dev.natsbroker.spring.listener.jetstream.JetStreamFixture.awaitLatch;
import static dev.natsbroker.spring.listener.jetstream.JetStreamFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.listener.ListenerCounters;
import dev.natsbroker.spring.listener.jetstream.answer.AckFloor;
import dev.natsbroker.spring.listener.jetstream.answer.Counters;
import dev.natsbroker.spring.listener.jetstream.answer.Delivery;
import dev.natsbroker.spring.topology.Provision;
import io.nats.client.Message;
import io.nats.client.PullSubscribeOptions;
import io.nats.client.Subscription;
import io.nats.client.api.AckPolicy;
import io.nats.client.api.ConsumerConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** With the ack policy all, an acknowledgement includes every earlier message. */
class AckAllTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    @BeforeEach
    void createConsumer() throws Exception {
        fixture.createStream().publishNumbers(10);
        fixture.management()
                .createConsumer(
                        fixture.stream(),
                        ConsumerConfiguration.builder()
                                .durable(fixture.consumer())
                                .ackPolicy(AckPolicy.All)
                                .ackWait(JetStreamFixture.ACK_WAIT)
                                .build());
    }

    private ConsumerSettings.Builder existing() {
        return fixture.consumerSettings().provision(Provision.NONE);
    }

    @Test
    void shouldAcknowledgeOnlyTheLastMessageOfABatch() throws Exception {
        // given
        Subscription acks = fixture.connection().subscribe("$JS.ACK.>");
        fixture.connection().flush(LIMIT);

        // when
        fixture.startBatch(
                existing(), fixture.settings().batchSize(10).batchWait(Duration.ofHours(1)), (messages, ack) -> {});

        // then
        Message first = acks.nextMessage(LIMIT);
        assertThat(text(first)).isEqualTo("+ACK");
        assertThat(first.getSubject()).contains(fixture.consumer() + ".1.10.10.");
        fixture.awaitAllAcknowledged(10);
    }

    @Test
    void shouldNotAcknowledgeBeyondAMessageThatAwaitsItsRetry() throws Exception {
        // given
        JetStreamListenerContainer listener = fixture.start(
                existing(),
                fixture.settings()
                        .errorHandler(
                                (message, failure, attempts) -> text(message).equals("3")
                                        ? new ErrorAction.Retry(Duration.ofHours(1))
                                        : new ErrorAction.Discard("of no use")),
                (message, ack) -> {
                    if (text(message).equals("3") || text(message).equals("6")) {
                        throw new IllegalStateException("failed");
                    }
                });
        await().until(() -> listener.getJetStreamState().acked() == 8);

        // when
        listener.stop();

        // then
        await().until(() -> fixture.consumerInfo().getAckFloor().getStreamSequence() == 3);
        assertThat(fixture.consumerInfo().getNumAckPending()).isEqualTo(7);
    }

    @Test
    void shouldAcknowledgeEverythingWhenTheRetryHasSucceeded() {
        // when
        JetStreamListenerContainer listener = fixture.start(
                existing(), fixture.settings().errorHandler(JetStreamFixture.quickRetries(2)), (message, ack) -> {
                    if (text(message).equals("3") && message.metaData().deliveredCount() == 1) {
                        throw new IllegalStateException("once");
                    }
                });

        // then
        fixture.awaitAllAcknowledged(10);
        assertThat(listener.getJetStreamState().received()).isEqualTo(11);
    }

    @Test
    void shouldStopWaitingForAMessageWhoseRedeliveryIsLongOverdue() throws Exception {
        // given
        List<Message> messages = fixture.connection()
                .jetStream()
                .subscribe(null, PullSubscribeOptions.bind(fixture.stream(), fixture.consumer()))
                .fetch(3, LIMIT);
        AckFloor floor = new AckFloor();
        floor.begin(Duration.ofNanos(100), 0);
        receive(floor, messages.get(0), 0);

        // when
        receive(floor, messages.get(1), 200).ackSync();
        long inTime = fixture.consumerInfo().getAckFloor().getStreamSequence();
        receive(floor, messages.get(2), 201).ackSync();

        // then
        assertThat(inTime).isZero();
        assertThat(fixture.consumerInfo().getAckFloor().getStreamSequence()).isEqualTo(3);
    }

    private static Delivery receive(AckFloor floor, Message message, long nowNanos) {
        Delivery delivery = new Delivery(
                message,
                new Delivery.DeliverySettings(
                        true, LIMIT, null, new Counters(new ListenerCounters()), NatsClock.system()),
                floor,
                nowNanos);
        floor.received(delivery, nowNanos);
        return delivery;
    }

    @Test
    void shouldNotAcknowledgeBeyondAMessageInProgress() throws Exception {
        // given
        CountDownLatch release = new CountDownLatch(1);

        // when
        JetStreamListenerContainer listener = fixture.start(
                existing(), fixture.settings().concurrency(2).ackMode(AckMode.CONFIRMED), (message, ack) -> {
                    if (text(message).equals("3")) {
                        awaitLatch(release);
                    }
                });

        // then
        await().until(() -> listener.getJetStreamState().acked() == 9);
        assertThat(fixture.consumerInfo().getAckFloor().getStreamSequence()).isEqualTo(3);
        release.countDown();
        fixture.awaitAllAcknowledged(10);
    }
}
