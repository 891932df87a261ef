package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.await;
import static dev.natsbroker.spring.listener.jetstream.JetStreamFixture.quickRetries;
import static dev.natsbroker.spring.listener.jetstream.JetStreamFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.LogCapture;
import dev.natsbroker.spring.listener.jetstream.run.StreamListenerContainer;
import dev.natsbroker.spring.listener.method.InvalidMessageException;
import io.nats.client.Message;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.ConnectException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A service that the listener calls is down. The listener's clock is moved. */
@Tag("full")
class OutagesTest {
    private static final Duration OUTAGE = Duration.ofMinutes(10);
    private static final Duration STEP = Duration.ofSeconds(5);
    private static final int MESSAGES = 5_000;
    private static final int CALLS_MAX = 30;

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private final Queue<Integer> handled = new ConcurrentLinkedQueue<>();
    private final AtomicInteger refused = new AtomicInteger();
    private volatile boolean isDown = true;

    @BeforeEach
    void createStreams() throws Exception {
        fixture.createStream().createDeadLetterStream();
    }

    private void callService(Message message, Ack ack) {
        callServiceForAll(List.of(message), ack);
    }

    private void callServiceForAll(List<Message> messages, Ack ack) {
        if (isDown) {
            throw refusal();
        }
        messages.forEach(message -> handled.add(Integer.valueOf(text(message))));
    }

    private UncheckedIOException refusal() {
        refused.incrementAndGet();
        return new UncheckedIOException(new ConnectException("refused"));
    }

    /** The first counted attempt would make a dead letter. */
    private ListenerSettings.Builder settings() {
        return fixture.settings().errorHandler(quickRetries(1)).deadLetterSubject(fixture.deadLetters());
    }

    private ListenerSettings.Builder pausing() {
        return settings().pauseOn(List.of(ConnectException.class));
    }

    private static void pass(Duration time) {
        AtomicInteger steps = new AtomicInteger();
        await().until(() -> {
            nats.clientTime().advance(STEP);
            return steps.incrementAndGet() >= time.dividedBy(STEP);
        });
    }

    private void awaitHandled(int count) {
        await().until(() -> {
            nats.clientTime().advance(Duration.ofSeconds(1));
            return handled.size() >= count;
        });
    }

    private void endOutage(int count) throws Exception {
        isDown = false;
        awaitHandled(count);
        fixture.awaitAllAcknowledged(count);
        assertThat(fixture.deadLetterCount()).isZero();
    }

    private static List<Integer> numbers(int count) {
        return IntStream.range(0, count).boxed().toList();
    }

    @ParameterizedTest
    @CsvSource({"false, -1, AUTO", "false, 1, AUTO", "false, 1, BATCH", "true, -1, AUTO", "true, 1, CONFIRMED"})
    void shouldHandleEveryMessageOnceAndInOrderAfterAnOutage(boolean batches, int maxDeliver, AckMode ackMode)
            throws Exception {
        // given
        fixture.publishNumbers(MESSAGES);
        ConsumerSettings.Builder consumer = fixture.consumerSettings().maxDeliver(maxDeliver);
        StreamListenerContainer listener = batches
                ? fixture.startBatch(consumer, pausing().ackMode(ackMode), this::callServiceForAll)
                : fixture.start(consumer, pausing().ackMode(ackMode), this::callService);
        await().until(() -> listener.getWait() != null);

        // when
        pass(OUTAGE);

        // then
        assertThat(refused).hasValueBetween(2, CALLS_MAX);
        assertThat(listener.getWait()).isNotNull().satisfies(wait -> {
            assertThat(wait.cause()).isInstanceOf(ConnectException.class);
            assertThat(wait.outage().duration()).isGreaterThanOrEqualTo(OUTAGE);
        });
        assertThat(listener.getProblem()).isNull();

        endOutage(MESSAGES);
        assertThat(List.copyOf(handled)).isEqualTo(numbers(MESSAGES));
        assertThat(fixture.consumerInfo().getDelivered().getConsumerSequence()).isEqualTo(MESSAGES);
        assertThat(listener.getWait()).isNull();
    }

    @Test
    void shouldKeepTheOrderOfEachKeyWithTwoInstances() throws Exception {
        // given
        int count = 500;
        int keys = 10;
        for (int i = 0; i < count; i++) {
            fixture.publish("k" + i % keys, Integer.toString(i));
        }
        for (int i = 0; i < 2; i++) {
            fixture.start(
                    fixture.consumerSettings().orderByKey(true).maxDeliver(1),
                    pausing().concurrency(2).prefetch(2),
                    this::callService);
        }
        await().until(() -> refused.get() >= 4);

        // when
        pass(OUTAGE);
        endOutage(count);

        // then
        assertThat(refused.get()).isLessThanOrEqualTo(4 * CALLS_MAX);
        assertThat(handled).hasSize(count).doesNotHaveDuplicates();
        for (int key : numbers(keys)) {
            assertThat(handled.stream().filter(number -> number % keys == key)).isSorted();
        }
    }

    @Test
    void shouldUseUpNoAttemptWhenTheErrorHandlerPauses() throws Exception {
        // given
        List<Long> attempts = new CopyOnWriteArrayList<>();
        fixture.publishNumbers(3);
        fixture.start(
                fixture.consumerSettings().maxDeliver(1),
                settings().errorHandler((message, failure, attempt) -> {
                    attempts.add(attempt);
                    return new ErrorAction.Pause();
                }),
                this::callService);

        // when
        await().until(() -> attempts.size() >= 4);
        assertThat(log.tracesBelow("waits for the end of an outage")).hasSize(1);
        endOutage(3);

        // then
        assertThat(handled).containsExactly(0, 1, 2);
        assertThat(attempts).containsOnly(1L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldLetNoMessageOfABatchOvertakeTheOneAtWhichItHasStopped(boolean byErrorHandler) throws Exception {
        // given: the service refuses three calls, from the third message on
        List<String> asked = new CopyOnWriteArrayList<>();
        fixture.publishNumbers(6);
        ListenerSettings.Builder settings = byErrorHandler
                ? settings().errorHandler((message, failure, attempts) -> {
                    asked.add(text(message));
                    return new ErrorAction.Pause();
                })
                : pausing();

        // when
        fixture.startBatch(
                fixture.consumerSettings(), settings.batchSize(6).batchWait(Duration.ofHours(1)), (messages, ack) -> {
                    for (int i = 0; i < messages.size(); i++) {
                        if (handled.size() >= 2 && refused.get() < 3) {
                            throw new BatchStoppedException(i, refusal());
                        }
                        handled.add(Integer.valueOf(text(messages.get(i))));
                    }
                });

        // then
        endOutage(6);
        assertThat(List.copyOf(handled)).isEqualTo(numbers(6));
        assertThat(asked).isEqualTo(byErrorHandler ? List.of("2", "2", "2") : List.of());
    }

    @Test
    void shouldRepeatOnlyTheMessagesOfABatchThatHaveMetTheOutage() throws Exception {
        // given
        List<List<String>> calls = new CopyOnWriteArrayList<>();
        fixture.publishNumbers(3);

        // when
        fixture.startBatch(
                fixture.consumerSettings(), pausing().batchSize(3).batchWait(Duration.ofHours(1)), (messages, ack) -> {
                    calls.add(messages.stream().map(JetStreamFixture::text).toList());
                    if (calls.size() == 1) {
                        throw new BatchFailureException(Map.of(0, new IllegalStateException(), 2, refusal()));
                    }
                });

        // then
        fixture.awaitAllAcknowledged(3);
        assertThat(calls).containsExactly(List.of("0", "1", "2"), List.of("2"));
        assertThat(fixture.deadLetterCount()).isOne();
    }

    @Test
    void shouldEndTheWaitAtAnotherKindOfFailure() throws Exception {
        fixture.publishNumbers(2);

        fixture.start(fixture.consumerSettings(), pausing(), (message, ack) -> {
            if (text(message).equals("0")) {
                throw refused.get() < 2 ? refusal() : new IllegalStateException("own fault");
            }
        });

        fixture.awaitAllAcknowledged(2);
        assertThat(refused).hasValue(2);
        assertThat(fixture.deadLetterCount()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldReturnTheMessageFirstAndAtOnceAtAStopOrPause(boolean stops) throws Exception {
        // given: the next call is half a minute away, and the clock is not moved any more
        fixture.publishNumbers(5);
        StreamListenerContainer listener = fixture.start(
                fixture.consumerSettings(),
                pausing().prefetch(5).shutdownTimeout(Duration.ofHours(1)),
                this::callService);
        await().until(() -> listener.getJetStreamState().inFlight() == 5);
        pass(OUTAGE);

        // when
        if (stops) {
            listener.stop();
        } else {
            listener.pause();
        }

        // then
        await().until(() -> listener.getJetStreamState().inFlight() == 0 && listener.getWait() == null);
        assertThat(listener.getJetStreamState().nacked()).isEqualTo(5);
        isDown = false;
        fixture.start(fixture.consumerSettings(), pausing(), this::callService);
        fixture.awaitAllAcknowledged(5);
        assertThat(List.copyOf(handled)).isEqualTo(numbers(5));
        assertThat(fixture.deadLetterCount()).isZero();
    }

    @Test
    void shouldReturnTheMessageFirstAlsoIfAPauseComesDuringItsCall() throws Exception {
        // given: the second call is slow to fail, as with a timeout
        fixture.publishNumbers(5);
        CountDownLatch called = new CountDownLatch(2);
        CountDownLatch mayFail = new CountDownLatch(1);
        StreamListenerContainer listener = fixture.start(fixture.consumerSettings(), pausing(), (message, ack) -> {
            called.countDown();
            if (called.getCount() == 0) {
                JetStreamFixture.awaitLatch(mayFail);
            }
            throw refusal();
        });
        await().until(() ->
                called.getCount() == 0 && listener.getJetStreamState().inFlight() == 5);

        // when
        listener.pause();
        mayFail.countDown();

        // then
        await().until(() -> listener.getJetStreamState().inFlight() == 0);
        isDown = false;
        fixture.start(fixture.consumerSettings(), pausing(), this::callService);
        fixture.awaitAllAcknowledged(5);
        assertThat(List.copyOf(handled)).isEqualTo(numbers(5));
    }

    @Test
    void shouldKeepALastDeliveryThroughAPause() throws Exception {
        fixture.publishNumbers(1);
        StreamListenerContainer listener =
                fixture.start(fixture.consumerSettings().maxDeliver(1), pausing(), this::callService);
        await().until(() -> listener.getWait() != null);

        listener.pause();

        endOutage(1);
        assertThat(handled).containsExactly(0);
    }

    @Test
    void shouldBeginTheNextStartOfAnOrderedListenerWithTheMessageThatHasWaited() throws Exception {
        // given
        fixture.publishNumbers(3);
        StreamListenerContainer listener = fixture.start(
                ConsumerSettings.builder(fixture.stream(), null).mode(DeliveryMode.ORDERED),
                pausing(),
                this::callService);
        await().until(() -> listener.getWait() != null);

        // when
        listener.stop();
        isDown = false;
        listener.start();

        // then
        awaitHandled(3);
        assertThat(handled).containsExactly(0, 1, 2);
        assertThat(fixture.deadLetterCount()).isZero();
    }

    @Test
    void shouldLoseNothingWithoutAcknowledgements() throws Exception {
        fixture.publishNumbers(3);
        fixture.start(fixture.consumerSettings(), pausing().ackMode(AckMode.NONE), this::callService);
        await().until(() -> refused.get() >= 3);

        endOutage(3);

        assertThat(handled).containsExactly(0, 1, 2);
    }

    @ParameterizedTest
    @EnumSource(names = {"PULL", "PUSH"})
    void shouldSignalProgressWhileItWaitsAlthoughThatIsTurnedOff(DeliveryMode mode) throws Exception {
        // given
        fixture.publishNumbers(2);
        List<String> signalled = new CopyOnWriteArrayList<>();
        fixture.connection()
                .createDispatcher(signal -> signalled.add(text(signal)))
                .subscribe("$JS.ACK." + fixture.stream() + ".>");
        fixture.connection().flush(Duration.ofMinutes(1));

        // when
        fixture.start(fixture.consumerSettings().mode(mode), pausing().progress(false), this::callService);

        // then
        await().until(() -> {
            nats.clientTime().advance(Duration.ofMinutes(1));
            return signalled.contains("+WPI");
        });
    }

    @Test
    void shouldNotTakeALongWaitForAHungMethod() throws Exception {
        // given
        fixture.publishNumbers(1);
        StreamListenerContainer listener = fixture.start(fixture.consumerSettings(), pausing(), this::callService);
        await().until(() -> listener.getWait() != null);
        List<String> problems = new ArrayList<>();

        // when: the line of each minute comes from the tick that also looks for hung methods
        await().until(() -> {
            nats.clientTime().advance(STEP);
            problems.add(listener.getProblem());
            return log.tracesBelow("within a minute").size() >= 3;
        });

        // then
        assertThat(problems).containsOnlyNulls();
    }

    @Test
    void shouldNotWaitForAMessageThatCannotBeRead() throws Exception {
        fixture.publishNumbers(1);

        fixture.start(fixture.consumerSettings(), settings().pauseOn(List.of(IOException.class)), (message, ack) -> {
            throw new InvalidMessageException("unreadable", new IOException());
        });

        fixture.awaitAllAcknowledged(1);
        assertThat(fixture.deadLetterCount()).isOne();
    }
}
