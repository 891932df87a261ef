package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.core.NatsHeaders;
import dev.natsbroker.spring.topology.Provision;
import io.nats.client.Message;
import io.nats.client.Subscription;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Ack waits and retry delays, on a broker whose time stands still until the test moves it. */
class RedeliveryTimersTest {

    @RegisterExtension
    static final BrokerFixture nats = BrokerFixture.inVirtualTime();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    private final AtomicInteger calls = new AtomicInteger();

    private void createConsumerWithoutDeadLetters(int maxDeliver) {
        fixture.container(
                        nats.connectionFactory(),
                        fixture.consumerSettings().maxDeliver(maxDeliver),
                        fixture.settings(),
                        (message, ack) -> {})
                .provision();
    }

    private void passAckWaitAfterCalls(int count) {
        await().until(() -> calls.get() == count);
        nats.clock().advance(JetStreamFixture.ACK_WAIT);
    }

    @Test
    void shouldWaitBeforeItDeliversAgain() throws Exception {
        // given
        fixture.createStream().publish("a", "x");
        JetStreamListenerContainer container =
                fixture.start(fixture.consumerSettings(), fixture.settings(), (message, ack) -> {
                    calls.incrementAndGet();
                    throw new IllegalStateException("no luck");
                });
        await().until(() -> container.getJetStreamState().nacked() == 1);

        // when
        fixture.publish("a", "y");

        // then
        await().until(() -> container.getJetStreamState().nacked() == 2);
        assertThat(calls).hasValue(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLetTheServerStoreTheDeadLetterOfAMessageThatCrashesTheProcess(boolean isConsumerOld) throws Exception {
        // given
        fixture.createStream().createDeadLetterStream();
        if (isConsumerOld) {
            createConsumerWithoutDeadLetters(1);
        }
        fixture.publish("a", "x");
        JetStreamListenerContainer crashing = fixture.start(
                fixture.consumerSettings().maxDeliver(1),
                fixture.settings().ackMode(AckMode.MANUAL).deadLetterSubject(fixture.deadLetters()),
                (message, ack) -> calls.incrementAndGet());
        await().until(() -> calls.get() == 1);

        // when
        crashing.stop();
        passAckWaitAfterCalls(1);

        // then
        await().until(() -> fixture.deadLetterCount() == 1);
        assertThat(fixture.storedDeadLetters().get(0).getHeaders().getFirst(NatsHeaders.DEAD_LETTER_CAUSE))
                .isEqualTo("max_deliver");
    }

    @Test
    void shouldMakeADeadLetterOfWhatTheServerGaveUpOn() throws Exception {
        // given
        fixture.management()
                .addStream(StreamConfiguration.builder(fixture.streamConfiguration())
                        .retentionPolicy(RetentionPolicy.WorkQueue)
                        .build());
        fixture.createDeadLetterStream();
        fixture.publish("a", "x");
        createConsumerWithoutDeadLetters(2);
        fixture.start(
                fixture.consumerSettings().maxDeliver(2).provision(Provision.NONE),
                fixture.settings().ackMode(AckMode.MANUAL).deadLetterSubject(fixture.deadLetters()),
                (message, ack) -> calls.incrementAndGet());

        // when
        passAckWaitAfterCalls(1);
        passAckWaitAfterCalls(2);

        // then
        await().until(() -> fixture.deadLetterCount() == 1);
        Message letter = fixture.storedDeadLetters().get(0);
        assertThat(calls).hasValue(2);
        assertThat(letter.getHeaders().getFirst(NatsHeaders.DEAD_LETTER_CAUSE))
                .isEqualTo(DeliveriesExhaustedException.class.getName());
        assertThat(letter.getHeaders().getFirst(NatsHeaders.DEAD_LETTER_DELIVERIES))
                .isEqualTo("2");
        await().until(() -> fixture.management()
                        .getStreamInfo(fixture.stream())
                        .getStreamState()
                        .getMsgCount()
                == 0);
    }

    @Test
    void shouldMakeOneDeadLetterWhenSeveralInstancesListen() throws Exception {
        // given
        fixture.createStream().createDeadLetterStream();
        createConsumerWithoutDeadLetters(1);
        for (int i = 0; i < 2; i++) {
            fixture.start(
                    fixture.consumerSettings().maxDeliver(1).provision(Provision.NONE),
                    fixture.settings().ackMode(AckMode.MANUAL).deadLetterSubject(fixture.deadLetters()),
                    (message, ack) -> calls.incrementAndGet());
        }
        fixture.publishNumbers(5);

        // when
        passAckWaitAfterCalls(5);

        // then
        await().until(() -> fixture.deadLetterCount() == 5);
        assertThat(calls).hasValue(5);
    }

    @Test
    void shouldDeliverAgainAfterTheAckWaitWhatTheHandlerForgot() throws Exception {
        // given
        fixture.createStream().publish("a", "x");
        fixture.start(fixture.consumerSettings(), fixture.settings().ackMode(AckMode.MANUAL), (message, ack) -> {
            if (calls.incrementAndGet() == 2) {
                ack.ack();
            }
        });

        // when
        passAckWaitAfterCalls(1);

        // then
        fixture.awaitAllAcknowledged(1);
        assertThat(calls).hasValue(2);
    }

    @Test
    void shouldSignalProgressForSlowHandlersAndForWhatWaits() throws Exception {
        // given: the listener signals in real time, so that a short ack wait makes the test short
        Duration ackWait = Duration.ofMillis(60);
        fixture.createStream().publishNumbers(3);
        CountDownLatch release = new CountDownLatch(1);
        JetStreamListenerContainer container = fixture.container(
                nats.connectionFactory(),
                fixture.consumerSettings().ackWait(ackWait),
                fixture.settings(),
                (message, ack) -> {
                    calls.incrementAndGet();
                    release.await();
                });
        RecordingScheduler scheduler = new RecordingScheduler();
        container.setScheduler(scheduler);
        container.start();
        await().until(() -> container.getJetStreamState().inFlight() == 3);

        // when: four ack waits pass
        for (int i = 0; i < 12; i++) {
            nats.clock().advance(ackWait.dividedBy(3));
            awaitProgressOf(3);
        }
        release.countDown();

        // then
        fixture.awaitAllAcknowledged(3);
        ConsumerInfo info = fixture.consumerInfo();
        assertThat(calls).hasValue(3);
        assertThat(info.getRedelivered()).isZero();
        assertThat(info.getDelivered().getConsumerSequence()).isEqualTo(3);
        assertThat(scheduler.periods)
                .isNotEmpty()
                .allSatisfy(period -> assertThat(period).isLessThanOrEqualTo(ackWait.dividedBy(6)));
        container.stop();
        scheduler.shutdown();
    }

    /** Waits until the server has had a new progress signal for each of so many messages. */
    private void awaitProgressOf(int messages) throws Exception {
        Subscription acks = fixture.connection().subscribe("$JS.ACK.>");
        Set<String> signalled = new HashSet<>();
        while (signalled.size() < messages) {
            Message signal = acks.nextMessage(LIMIT);
            assertThat(signal).as("a progress signal").isNotNull();
            assertThat(signal.getData()).asString().isEqualTo("+WPI");
            signalled.add(signal.getSubject());
        }
        acks.unsubscribe();
        assertThat(fixture.consumerInfo().getNumAckPending()).isEqualTo(messages);
    }

    /** Tells how often the listener looks for messages whose signal is due. */
    private static final class RecordingScheduler extends ScheduledThreadPoolExecutor {
        final Queue<Duration> periods = new ConcurrentLinkedQueue<>();

        RecordingScheduler() {
            super(1);
        }

        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long initialDelay, long delay, TimeUnit unit) {
            periods.add(Duration.ofNanos(unit.toNanos(delay)));
            return super.scheduleWithFixedDelay(task, initialDelay, delay, unit);
        }
    }
}
