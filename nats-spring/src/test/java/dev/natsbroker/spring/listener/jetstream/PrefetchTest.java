package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.listener.jetstream.run.StreamListenerContainer;
import io.nats.client.api.ConsumerLimits;
import io.nats.client.api.StreamConfiguration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How many messages a listener holds, and what that leaves to other instances. */
@Tag("full")
class PrefetchTest {
    private static final int USUAL = 500;
    private static final int MANY = 30_000;

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    /** Gets the number of messages that the listener holds at each call. */
    private interface Observer {
        void holds(int messages) throws Exception;
    }

    private StreamListenerContainer start(ConsumerSettings.Builder consumer, Observer observer) {
        return start(consumer, fixture.settings(), observer);
    }

    private StreamListenerContainer start(
            ConsumerSettings.Builder consumer, ListenerSettings.Builder settings, Observer observer) {
        AtomicReference<StreamListenerContainer> own = new AtomicReference<>();
        StreamListenerContainer listener = fixture.container(
                nats.connectionFactory(),
                consumer,
                settings,
                (message, ack) -> observer.holds(own.get().getJetStreamState().inFlight()));
        own.set(listener);
        listener.setDefaultPrefetch(true);
        listener.start();
        return listener;
    }

    @Test
    void shouldLeaveAShareToASecondInstanceWhenOneGetsStuckWithAGrownPrefetch() throws Exception {
        fixture.createStream().publishNumbers(MANY);
        CountDownLatch stuck = new CountDownLatch(1);
        CountDownLatch mayReturn = new CountDownLatch(1);
        StreamListenerContainer first = start(fixture.consumerSettings(), held -> {
            if (held > USUAL && stuck.getCount() > 0) {
                stuck.countDown();
                JetStreamFixture.awaitLatch(mayReturn);
            }
        });
        await().until(() -> {
            // A busy machine may need several attempts to be fast.
            if (stuck.getCount() > 0 && fixture.consumerInfo().getNumPending() < MANY / 10) {
                fixture.publishNumbers(MANY);
            }
            return stuck.getCount() == 0;
        });
        fixture.publishNumbers(2_000);

        start(fixture.consumerSettings(), held -> {});

        await().until(() -> fixture.consumerInfo().getNumPending() == 0);
        assertThat(first.getJetStreamState().inFlight()).isBetween(USUAL + 1, 900);
        mayReturn.countDown();
    }

    @Test
    void shouldNotGrowWhereAReturnedMessageUsesUpADelivery() throws Exception {
        fixture.createStream().publishNumbers(MANY);
        AtomicInteger most = new AtomicInteger();

        start(fixture.consumerSettings().maxDeliver(3), held -> most.accumulateAndGet(held, Math::max));

        fixture.awaitAllAcknowledged(MANY);
        assertThat(most).hasValueBetween(1, USUAL);
    }

    @Test
    void shouldNotGrowWhereTheAckWaitOfHeldMessagesIsNotExtended() throws Exception {
        fixture.createStream().publishNumbers(MANY);
        AtomicInteger most = new AtomicInteger();

        start(
                fixture.consumerSettings(),
                fixture.settings().progress(false),
                held -> most.accumulateAndGet(held, Math::max));

        fixture.awaitAllAcknowledged(MANY);
        assertThat(most).hasValueBetween(1, USUAL);
    }

    @ParameterizedTest(name = "prefetch {0}, own limit {1}, limit of the stream {2}: {3}")
    @CsvSource({"8000,,0,8000", "800,,0,1000", "8000,50,0,50", "8000,,2000,2000", "2000,,50000,50000"})
    void shouldCreateAConsumerThatAllowsTheWholePrefetchIfItMay(int prefetch, Integer own, int ofStream, long expected)
            throws Exception {
        fixture.management()
                .addStream(StreamConfiguration.builder(fixture.streamConfiguration())
                        .consumerLimits(
                                ConsumerLimits.builder().maxAckPending(ofStream).build())
                        .build());

        fixture.start(
                fixture.consumerSettings().maxAckPending(own),
                fixture.settings().prefetch(prefetch),
                (message, ack) -> {});

        assertThat(fixture.consumerInfo().getConsumerConfiguration().getMaxAckPending())
                .isEqualTo(expected);
    }
}
