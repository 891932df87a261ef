package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static dev.natsbroker.spring.listener.jetstream.JetStreamFixture.quickRetries;
import static dev.natsbroker.spring.listener.jetstream.JetStreamFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.LogCapture;
import dev.natsbroker.spring.core.NatsHeaders;
import io.nats.client.ConsumerContext;
import io.nats.client.Message;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An attempt is a call of the handler that failed, whatever the server counts as a delivery. */
@Tag("full")
class AttemptsTest {
    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private final List<String> calls = new CopyOnWriteArrayList<>();

    private void fail(Message message, Ack ack) {
        calls.add(text(message));
        throw new IllegalStateException("own fault");
    }

    private ListenerSettings.Builder deadLetterAfter(int attempts) {
        return fixture.settings().errorHandler(quickRetries(attempts)).deadLetterSubject(fixture.deadLetters());
    }

    private long deliveries() throws Exception {
        return fixture.consumerInfo().getDelivered().getConsumerSequence();
    }

    @Test
    void shouldOnlyTryTheDeadLetterAgainAfterTheLastAttempt() throws Exception {
        // given: nobody takes dead letters
        fixture.createStream().publish("a", "x");

        // when
        fixture.start(fixture.consumerSettings(), deadLetterAfter(2), this::fail);
        await().until(() -> deliveries() >= 6);

        // then
        assertThat(calls).containsExactly("x", "x");
        assertThat(log.tracesBelow("gives up on"))
                .singleElement()
                .satisfies(failure ->
                        assertThat(failure).hasMessage("own fault").hasStackTraceContaining("AttemptsTest.fail"));

        // when
        fixture.createDeadLetterStream();

        // then
        fixture.awaitAllAcknowledged(1);
        assertThat(calls).containsExactly("x", "x");
        Message letter = fixture.storedDeadLetters().get(0);
        assertThat(letter.getHeaders().getFirst(NatsHeaders.DEAD_LETTER_MESSAGE))
                .isEqualTo("own fault");
    }

    @Test
    void shouldTakeNoDeliveryWhenItStartsPaused() throws Exception {
        fixture.createStream().publish("a", "x");
        JetStreamListenerContainer listener = fixture.container(
                nats.connectionFactory(), fixture.consumerSettings(), fixture.settings(), (message, ack) -> {});

        listener.pause();
        listener.start();

        assertThat(deliveries()).isZero();
        listener.resume();
        fixture.awaitAllAcknowledged(1);
        assertThat(deliveries()).isOne();
    }

    @Test
    void shouldUseUpNoAttemptForAFailureThatIsToBeRetriedLater() throws Exception {
        fixture.createStream().publish("a", "x");
        fixture.createDeadLetterStream();

        fixture.start(fixture.consumerSettings(), deadLetterAfter(1), (message, ack) -> {
            calls.add(text(message));
            if (calls.size() < 4) {
                throw new IllegalStateException(new RetryLaterException("The database is away", null));
            }
        });

        fixture.awaitAllAcknowledged(1);
        assertThat(calls).hasSize(4);
        assertThat(fixture.deadLetterCount()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"WorkQueue", "Interest"})
    void shouldLeaveTheOnlyCopyInItsStreamWithoutADeadLetterSubject(RetentionPolicy retention) throws Exception {
        fixture.management()
                .addStream(StreamConfiguration.builder(fixture.streamConfiguration())
                        .retentionPolicy(retention)
                        .build());
        JetStreamListenerContainer listener = fixture.start(
                fixture.consumerSettings(), fixture.settings().errorHandler(quickRetries(1)), (message, ack) -> {
                    if (text(message).equals("bad")) {
                        fail(message, ack);
                    }
                });

        fixture.publish("a", "bad");
        fixture.publish("a", "good");

        await().until(() -> listener.getJetStreamState().acked() == 1);
        await().until(() -> fixture.management()
                        .getStreamInfo(fixture.stream())
                        .getStreamState()
                        .getMsgCount()
                < 2);
        assertThat(fixture.management().getMessage(fixture.stream(), 1).getData())
                .asString()
                .isEqualTo("bad");
        assertThat(log.tracesBelow("stays unacknowledged")).hasSize(1);
    }

    @Test
    void shouldOnlyTryTheDeadLettersOfABatchAgain() throws Exception {
        // given
        fixture.createStream().publishNumbers(2);

        // when
        fixture.startBatch(fixture.consumerSettings(), deadLetterAfter(1).batchSize(10), (messages, ack) -> {
            messages.forEach(message -> calls.add(text(message)));
            if (!calls.contains("later")) {
                throw new IllegalStateException("own fault");
            }
        });
        await().until(() -> deliveries() >= 6);
        fixture.publish("a", "later");
        fixture.createDeadLetterStream();

        // then
        fixture.awaitAllAcknowledged(3);
        assertThat(calls).containsExactlyInAnyOrder("0", "1", "later");
        assertThat(fixture.deadLetterCount()).isEqualTo(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNotCountWhatWasHandedBackBeforeItsTurn(boolean restart) throws Exception {
        // given
        fixture.createStream().createDeadLetterStream();
        fixture.publishNumbers(2);
        Semaphore permits = new Semaphore(0);
        AtomicBoolean busy = new AtomicBoolean(true);
        JetStreamListenerContainer container = fixture.start(
                fixture.consumerSettings(), deadLetterAfter(2).shutdownTimeout(Duration.ofHours(1)), (message, ack) -> {
                    if (!busy.get()) {
                        fail(message, ack);
                    }
                    permits.acquire();
                    ack.nak();
                });

        // when: one is at the handler, the other waits and goes back, three times
        for (int i = 0; i < 3; i++) {
            await().until(() -> container.getJetStreamState().inFlight() == 2);
            if (restart) {
                nats.clientTime().advanceThrough(Duration.ofHours(1), container::stop);
                container.start();
            } else {
                container.pause();
                permits.release();
                await().until(() -> container.getJetStreamState().inFlight() == 0);
                container.resume();
            }
        }
        busy.set(false);
        permits.release();

        // then
        await().until(() -> fixture.deadLetterCount() == 2);
        assertThat(calls).containsExactlyInAnyOrder("0", "0", "1", "1");
    }

    @Test
    void shouldNotCountWhatAnotherInstanceHandedBack() throws Exception {
        // given: what the listener of an earlier process did
        fixture.createStream().createDeadLetterStream();
        fixture.publish("a", "x");
        ConsumerContext earlier = fixture.connection()
                .getStreamContext(fixture.stream())
                .createOrUpdateConsumer(ConsumerConfiguration.builder()
                        .durable(fixture.consumer())
                        .ackWait(JetStreamFixture.ACK_WAIT)
                        .build());
        for (int i = 0; i < 7; i++) {
            earlier.next(LIMIT).nak();
        }

        // when
        fixture.start(fixture.consumerSettings(), deadLetterAfter(2), this::fail);

        // then
        await().until(() -> fixture.deadLetterCount() == 1);
        assertThat(calls).containsExactly("x", "x");
    }

    @Test
    void shouldHandleTheLastDeliveryOfTheServerAlthoughPaused() throws Exception {
        // given
        fixture.createStream().createDeadLetterStream();
        fixture.publish("a", "slow");
        fixture.publish("a", "last");
        CountDownLatch release = new CountDownLatch(1);
        JetStreamListenerContainer container =
                fixture.start(fixture.consumerSettings().maxDeliver(1), deadLetterAfter(5), (message, ack) -> {
                    calls.add(text(message));
                    release.await();
                });
        await().until(() -> container.getJetStreamState().inFlight() == 2);

        // when
        container.pause();
        release.countDown();

        // then
        fixture.awaitAllAcknowledged(2);
        assertThat(calls).containsExactly("slow", "last");
        assertThat(fixture.deadLetterCount()).isZero();
    }
}
