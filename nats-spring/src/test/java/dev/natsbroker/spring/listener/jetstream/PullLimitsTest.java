package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.listener.jetstream.source.PullWindow;
import io.nats.client.api.ConsumerConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A listener asks for no more than its connection and its consumer allow, and still gets all messages and full batches. */
@Tag("full")
class PullLimitsTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    private final AtomicInteger handled = new AtomicInteger();
    private final List<Integer> batches = new CopyOnWriteArrayList<>();

    private void publish(int count, int bytes) throws Exception {
        for (int i = 0; i < count; i++) {
            fixture.connection().jetStream().publish(fixture.subject("scan"), new byte[bytes]);
        }
    }

    private ConsumerConfiguration.Builder existing() {
        return ConsumerConfiguration.builder().durable(fixture.consumer()).ackWait(JetStreamFixture.ACK_WAIT);
    }

    private void create(ConsumerConfiguration.Builder consumer) throws Exception {
        fixture.management().addOrUpdateConsumer(fixture.stream(), consumer.build());
    }

    private JetStreamListenerContainer start() {
        return fixture.start(
                fixture.consumerSettings(), fixture.settings(), (message, ack) -> handled.incrementAndGet());
    }

    private void startBatch(ConsumerSettings.Builder consumer, ListenerSettings.Builder settings) {
        fixture.startBatch(
                consumer, settings.batchWait(Duration.ofHours(1)), (messages, ack) -> batches.add(messages.size()));
    }

    @Test
    void shouldKeepTheConnectionWhenManyListenersHaveABacklogOfLargeMessages() throws Exception {
        fixture.createStream();
        NatsConnectionFactory shared = nats.connectionFactory();
        publish(12, 900_000);

        for (int i = 0; i < 20; i++) {
            ConsumerSettings.Builder consumer = ConsumerSettings.builder(fixture.stream(), "c" + i)
                    .mode(i % 2 == 0 ? DeliveryMode.PULL : DeliveryMode.ORDERED);
            fixture.container(shared, consumer, fixture.settings(), (message, ack) -> handled.incrementAndGet())
                    .start();
        }

        await().until(() -> handled.get() >= 20 * 12);
        assertThat(shared.getConnection().getStatistics().getReconnects()).isZero();
    }

    @Test
    void shouldKeepTheConnectionWhenABacklogOfLargeMessagesIsPushed() throws Exception {
        fixture.createStream();
        NatsConnectionFactory connections = nats.connectionFactory();
        publish(120, 900_000);

        fixture.container(
                        connections,
                        fixture.consumerSettings().mode(DeliveryMode.PUSH),
                        fixture.settings(),
                        (message, ack) -> {})
                .start();

        fixture.awaitAllAcknowledged(120);
        assertThat(connections.getConnection().getStatistics().getReconnects()).isZero();
    }

    @Test
    void shouldHoldFewerLargeMessagesThanItsPrefetch() throws Exception {
        fixture.createStream();
        publish(70, 900_000);
        AtomicInteger mostHeld = new AtomicInteger();
        CountDownLatch release = new CountDownLatch(1);
        JetStreamListenerContainer listener =
                fixture.start(fixture.consumerSettings(), fixture.settings(), (message, ack) -> {
                    release.await();
                    mostHeld.accumulateAndGet((int) fixture.consumerInfo().getNumAckPending(), Math::max);
                });

        await().until(() -> listener.getJetStreamState().inFlight() >= 30);
        release.countDown();

        fixture.awaitAllAcknowledged(70);
        assertThat(mostHeld).hasValueLessThan(50);
    }

    @Test
    void shouldGetMessagesThatAreLargerThanItsConsumerAllowsForARequest() throws Exception {
        fixture.createStream().publishNumbers(50);
        publish(3, (int) fixture.connection().getMaxPayload());
        fixture.publishNumbers(50);
        create(existing().maxBytes(1_000));

        start();

        fixture.awaitAllAcknowledged(103);
        assertThat(handled).hasValue(103);
    }

    @Test
    void shouldAdoptLimitsThatItsConsumerGetsLater() throws Exception {
        fixture.createStream();
        create(existing());
        start();

        create(existing().maxBytes(10_000).maxBatch(50));
        fixture.publishNumbers(700);

        fixture.awaitAllAcknowledged(700);
        assertThat(handled).hasValue(700);
    }

    @Test
    void shouldEndARoundOnlyWhenTheMessagesThatAStatusHasOvertakenAreThere() {
        PullWindow window = new PullWindow();
        window.requested(500, 1_000);

        window.noteTooFewBytes();
        assertThat(window.unsent(498, 200)).isFalse();

        assertThat(window.admits(1_000)).isFalse();
        assertThat(window.received(1, 400)).isFalse();
        assertThat(window.received(1, 400)).isTrue();
    }

    @Test
    void shouldEndARoundWhoseBytesAreUsedUpExactly() {
        PullWindow window = new PullWindow();
        window.requested(500, 1_000);

        assertThat(window.received(1, 1_000)).isTrue();
    }

    @ParameterizedTest
    @EnumSource(
            value = DeliveryMode.class,
            names = {"PULL", "ORDERED"})
    void shouldFillBatchesThatAreLargerThanTheDefaultLimits(DeliveryMode mode) throws Exception {
        fixture.createStream().publishNumbers(4_000);

        startBatch(fixture.consumerSettings().mode(mode), fixture.settings().batchSize(2_000));

        await().untilAsserted(() -> assertThat(batches).containsExactly(2_000, 2_000));
    }

    @Test
    void shouldFillOneBatchAtATimeWhenItHasSeveralThreads() throws Exception {
        fixture.createStream();
        startBatch(fixture.consumerSettings(), fixture.settings().batchSize(200).concurrency(4));

        fixture.publishNumbers(400);

        await().untilAsserted(() -> assertThat(batches).containsExactly(200, 200));
    }

    @Test
    void shouldRaiseMaxAckPendingToThePrefetchAndNotToTheBatchSizeWhenItTakesNoBatches() throws Exception {
        fixture.createStream();

        fixture.start(
                fixture.consumerSettings(), fixture.settings().prefetch(2_000).concurrency(20), (message, ack) -> {});

        assertThat(fixture.consumerInfo().getConsumerConfiguration().getMaxAckPending())
                .isEqualTo(2_000);
    }

    @Test
    void shouldFillABatchFromSeveralRequests() throws Exception {
        fixture.createStream().publishNumbers(600);
        create(existing().maxBatch(70).maxBytes(3_000));

        startBatch(fixture.consumerSettings(), fixture.settings().batchSize(600));

        await().untilAsserted(() -> assertThat(batches).containsExactly(600));
    }

    @Test
    void shouldNotStartWhenNoBatchCouldBeFull() throws Exception {
        fixture.createStream();
        create(existing());

        assertThatThrownBy(() -> startBatch(
                        fixture.consumerSettings(),
                        fixture.settings().batchSize(2_000).prefetch(500)))
                .hasMessageContaining("batchSize 2000, but its prefetch is 500");
        assertThatThrownBy(() -> startBatch(
                        fixture.consumerSettings().maxAckPending(10),
                        fixture.settings().batchSize(20)))
                .hasMessageContaining("batchSize 20, but its maxAckPending is 10");
        assertThatThrownBy(() -> startBatch(
                        fixture.consumerSettings(), fixture.settings().batchSize(2_000)))
                .hasMessageContainingAll("batchSize 2000, but max_ack_pending of consumer", "is 1000");
    }
}
