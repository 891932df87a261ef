package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.ManualScheduler;
import dev.natsbroker.spring.listener.jetstream.run.StreamListenerContainer;
import dev.natsbroker.spring.partition.Partitioning;
import dev.natsbroker.spring.topology.PartitionProvisioning;
import dev.natsbroker.spring.topology.Provision;
import io.nats.client.JetStream;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.PullSubscribeOptions;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerLimits;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** How many messages a listener holds, and what that leaves to other instances. */
@Tag("full")
class PrefetchTest {
    private static final int USUAL = 500;
    private static final int MANY = 30_000;
    private static final Duration JOB = Duration.ofMillis(400);

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    private final CountDownLatch testEnded = new CountDownLatch(1);

    @AfterEach
    void letCallsReturn() {
        testEnded.countDown();
    }

    /** Gets the number of messages that the listener holds at each call. */
    private interface Observer {
        void holds(int messages) throws Exception;
    }

    private StreamListenerContainer start(ConsumerSettings.Builder consumer, Observer observer) {
        return start(consumer, fixture.settings(), observer);
    }

    private StreamListenerContainer start(
            ConsumerSettings.Builder consumer, ListenerSettings.Builder settings, Observer observer) {
        return start(new ManualScheduler(), consumer, settings, observer);
    }

    private StreamListenerContainer start(
            ManualScheduler time,
            ConsumerSettings.Builder consumer,
            ListenerSettings.Builder settings,
            Observer observer) {
        AtomicReference<StreamListenerContainer> own = new AtomicReference<>();
        StreamListenerContainer listener = fixture.container(
                nats.connectionFactory(time),
                consumer,
                settings,
                (message, ack) -> observer.holds(own.get().getJetStreamState().inFlight()));
        own.set(listener);
        listener.setDefaultPrefetch(settings.hasDefaultPrefetch());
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

    /** Starts an instance whose jobs take 400 ms of its clock, and waits until it is in the tenth, where it stays. */
    private StreamListenerContainer startSlow(ListenerSettings.Builder settings) throws InterruptedException {
        ManualScheduler time = new ManualScheduler();
        CountDownLatch jobs = new CountDownLatch(10);
        StreamListenerContainer listener = start(time, fixture.consumerSettings(), settings, held -> {
            jobs.countDown();
            if (jobs.getCount() == 0) {
                JetStreamFixture.awaitLatch(testEnded);
            } else {
                time.advance(JOB);
            }
        });
        JetStreamFixture.awaitLatch(jobs);
        return listener;
    }

    private void createPartitions(int count, int messages) throws Exception {
        Partitioning stream = new Partitioning(fixture.stream(), count, "key", List.of(fixture.subject("{key}")));
        new PartitionProvisioning(fixture.connection(), JetStreamOptions.defaultOptions(), Provision.CREATE)
                .provision(stream.declare(fixture.streamConfiguration()), stream);
        JetStream jetStream = fixture.connection().jetStream();
        IntStream.range(0, messages)
                .mapToObj(i -> "k" + i)
                .map(key -> jetStream.publishAsync(
                        stream.prefixOf(stream.partitionOf(key)) + fixture.subject(key), new byte[0]))
                .toList()
                .forEach(CompletableFuture::join);
    }

    @ParameterizedTest
    @EnumSource(AckMode.class)
    void shouldShareABacklogOfSlowJobsWithNewInstances(AckMode mode) throws Exception {
        fixture.createStream().publishNumbers(469);

        for (int instance = 0; instance < 3; instance++) {
            StreamListenerContainer listener = startSlow(fixture.settings().ackMode(mode));

            assertThat(listener.getJetStreamState().inFlight()).isBetween(1, 4);
        }
    }

    @Test
    void shouldShareABacklogOfSlowJobsInPartitions() throws Exception {
        createPartitions(12, 469);

        for (int instance = 0; instance < 3; instance++) {
            StreamListenerContainer listener = startSlow(fixture.settings());

            assertThat(listener.getJetStreamState().inFlight()).isBetween(1, 3 + 12);
        }
    }

    @Test
    void shouldTakeAllOfAPrefetchThatIsSetHoweverSlowItIs() throws Exception {
        fixture.createStream().publishNumbers(469);

        StreamListenerContainer listener = startSlow(fixture.settings().prefetch(USUAL));

        await().until(() -> listener.getJetStreamState().received() == 469);
    }

    @Test
    void shouldTakeOneMessageForEachThreadWhileAllOfThemWait() throws Exception {
        fixture.createStream().publishNumbers(100);
        CountDownLatch waiting = new CountDownLatch(8);
        StreamListenerContainer first =
                start(fixture.consumerSettings(), fixture.settings().concurrency(8), held -> {
                    waiting.countDown();
                    JetStreamFixture.awaitLatch(testEnded);
                });
        JetStreamFixture.awaitLatch(waiting);

        StreamListenerContainer second = start(fixture.consumerSettings(), held -> {});

        await().until(() -> fixture.consumerInfo().getNumPending() == 0);
        assertThat(first.getJetStreamState().received()).isEqualTo(8);
        await().until(() -> second.getJetStreamState().acked() == 92);
    }

    @Test
    void shouldAskForLessOnceItHasBecomeSlow() throws Exception {
        fixture.createStream().publishNumbers(4_000);
        ManualScheduler time = new ManualScheduler();
        AtomicInteger calls = new AtomicInteger();
        AtomicInteger mostAtTheEnd = new AtomicInteger();

        start(time, fixture.consumerSettings(), fixture.settings(), held -> {
            int call = calls.incrementAndGet();
            if (call > 2_000) {
                time.advance(JOB);
            }
            if (call > 3_500) {
                mostAtTheEnd.accumulateAndGet(held, Math::max);
            }
        });

        fixture.awaitAllAcknowledged(4_000);
        assertThat(mostAtTheEnd).hasValueBetween(1, 4);
    }

    /** Its calls are quick until it holds more than so many messages; then the call stays. */
    private StreamListenerContainer growBeyond(
            int messages, ConsumerSettings.Builder consumer, ListenerSettings.Builder settings) {
        StreamListenerContainer listener = start(consumer, settings, held -> {
            if (held > messages) {
                JetStreamFixture.awaitLatch(testEnded);
            }
            // so that the server is the faster of the two
            LockSupport.parkNanos(1_000);
        });
        await().until(() -> listener.getJetStreamState().inFlight() > messages);
        return listener;
    }

    @Test
    void shouldGrowWithLimitedDeliveries() throws Exception {
        fixture.createStream().publishNumbers(MANY);

        StreamListenerContainer listener =
                growBeyond(USUAL, fixture.consumerSettings().maxDeliver(3), fixture.settings());

        assertThat(listener.getJetStreamState().inFlight()).isLessThanOrEqualTo(900);
    }

    @ParameterizedTest
    @CsvSource({"PULL, NONE, true", "ORDERED, NONE, true", "PULL, AUTO, false"})
    void shouldHoldLittleOfWhatItCanNeitherReturnNorKeep(DeliveryMode mode, AckMode ackMode, boolean progress)
            throws Exception {
        fixture.createStream().publishNumbers(5_000);
        AtomicInteger calls = new AtomicInteger();
        AtomicInteger most = new AtomicInteger();

        start(
                fixture.consumerSettings().mode(mode),
                fixture.settings().ackMode(ackMode).progress(progress),
                held -> {
                    most.accumulateAndGet(held, Math::max);
                    calls.incrementAndGet();
                    LockSupport.parkNanos(1_000);
                });

        await().until(() -> calls.get() == 5_000);
        assertThat(most).hasValueBetween(1, USUAL);
    }

    @Test
    void shouldKeepTheOrderWhenItReturnsMessagesASecondTime() throws Exception {
        // given: an earlier run has returned many messages, and the listener is in its first call
        fixture.createStream().publishNumbers(300);
        List<Message> earlier = fixture.connection()
                .jetStream()
                .subscribe(
                        null,
                        PullSubscribeOptions.builder().stream(fixture.stream())
                                .configuration(ConsumerConfiguration.builder()
                                        .durable(fixture.consumer())
                                        .ackWait(JetStreamFixture.ACK_WAIT)
                                        .build())
                                .build())
                .fetch(100, Duration.ofMinutes(1));
        earlier.forEach(Message::nak);
        fixture.connection().flush(Duration.ofMinutes(1));
        List<Integer> handled = new CopyOnWriteArrayList<>();
        CountDownLatch mayReturn = new CountDownLatch(1);
        StreamListenerContainer listener = fixture.container(
                nats.connectionFactory(), fixture.consumerSettings(), fixture.settings(), (message, ack) -> {
                    handled.add(Integer.valueOf(JetStreamFixture.text(message)));
                    JetStreamFixture.awaitLatch(mayReturn);
                });
        listener.setDefaultPrefetch(true);
        listener.start();
        await().until(() -> listener.getJetStreamState().inFlight() >= 100 && !handled.isEmpty());

        // when
        listener.pause();
        listener.resume();
        mayReturn.countDown();

        // then
        fixture.awaitAllAcknowledged(300);
        assertThat(handled).hasSize(300).isSorted();
    }

    @Test
    void shouldGrowToNineTenthsOfTheLimitsOfAllPartitions() throws Exception {
        createPartitions(4, MANY);

        StreamListenerContainer listener =
                growBeyond(200, fixture.consumerSettings().maxAckPending(100), fixture.settings());

        assertThat(listener.getJetStreamState().inFlight()).isLessThanOrEqualTo(360 + 3);
    }

    @Test
    void shouldFillEachBatchWhileItGrows() throws Exception {
        fixture.createStream().publishNumbers(70 * 50);
        Set<Integer> sizes = ConcurrentHashMap.newKeySet();
        StreamListenerContainer listener = fixture.batchContainer(
                fixture.consumerSettings(),
                fixture.settings().batchSize(70).batchWait(Duration.ofHours(1)).concurrency(2),
                (messages, ack) -> sizes.add(messages.size()));
        listener.setDefaultPrefetch(true);

        listener.start();

        fixture.awaitAllAcknowledged(70 * 50);
        assertThat(sizes).containsExactly(70);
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
