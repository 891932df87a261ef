package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.LIMIT;
import static dev.natsbroker.spring.Wait.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.listener.jetstream.answer.Batch;
import dev.natsbroker.spring.listener.jetstream.answer.SlicedBatch;
import io.nats.client.Message;
import io.nats.client.Subscription;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A batch listener takes slices of packs, and looks at single messages only when one of them needs that. */
@Tag("full")
class SlicedBatchesTest {
    private static final Duration NEVER = Duration.ofHours(1);

    @RegisterExtension
    static final BrokerFixture nats = new BrokerFixture();

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    private final Queue<Integer> handled = new ConcurrentLinkedQueue<>();
    private final AtomicInteger inSlices = new AtomicInteger();

    private static int numberOf(Message message) {
        return Integer.parseInt(JetStreamFixture.text(message));
    }

    private static List<Integer> numbers(int from, int to) {
        return IntStream.range(from, to).boxed().toList();
    }

    /** Fails the messages with these numbers, and notes the others. */
    private JetStreamBatchHandler failing(Integer... numbers) {
        return (messages, ack) -> {
            if (((Batch) ack).all() instanceof SlicedBatch) {
                inSlices.addAndGet(messages.size());
            }
            Map<Integer, Throwable> failures = new HashMap<>();
            for (int i = 0; i < messages.size(); i++) {
                int number = numberOf(messages.get(i));
                if (List.of(numbers).contains(number)) {
                    failures.put(i, new IllegalStateException("bad"));
                } else {
                    handled.add(number);
                }
            }
            if (!failures.isEmpty()) {
                throw new BatchFailureException(failures);
            }
        };
    }

    @Test
    void shouldGoOnWithSlicesWhileAFailedMessageStaysPending() throws Exception {
        fixture.createStream().publishNumbers(3_000);

        JetStreamListenerContainer listener = fixture.startBatch(
                fixture.consumerSettings(),
                fixture.settings().errorHandler((message, failure, attempts) -> new ErrorAction.Retry(NEVER)),
                failing(7));

        await().until(() -> listener.getJetStreamState().acked() == 2_999);
        await().until(() -> fixture.consumerInfo().getNumAckPending() == 1);
        assertThat(fixture.consumerInfo().getAckFloor().getStreamSequence()).isEqualTo(7);
        assertThat(handled)
                .containsExactlyElementsOf(
                        numbers(0, 3_000).stream().filter(number -> number != 7).toList());
        assertThat(inSlices).hasValueGreaterThan(2_000);
    }

    @Test
    void shouldHandleEachOnceWithSeveralWorkersAndStoreTheDeadLettersOfTheFailed() throws Exception {
        fixture.createStream().publishNumbers(3_000);
        fixture.createDeadLetterStream();

        fixture.startBatch(
                fixture.consumerSettings(),
                fixture.settings()
                        .concurrency(4)
                        .batchSize(70)
                        .errorHandler(JetStreamFixture.quickRetries(2))
                        .deadLetterSubject(fixture.deadLetters()),
                failing(0, 1_500, 2_999));

        fixture.awaitAllAcknowledged(3_000);
        assertThat(fixture.storedDeadLetters())
                .map(SlicedBatchesTest::numberOf)
                .containsExactlyInAnyOrder(0, 1_500, 2_999);
        assertThat(handled).hasSize(2_997).doesNotHaveDuplicates();
        assertThat(inSlices).hasValueGreaterThan(1_000);
    }

    @Test
    void shouldReturnTheRestOfAPackAtAStop() throws Exception {
        fixture.createStream().publishNumbers(300);
        CountDownLatch called = new CountDownLatch(1);
        CountDownLatch mayReturn = new CountDownLatch(1);
        JetStreamListenerContainer first =
                fixture.startBatch(fixture.consumerSettings(), fixture.settings(), (messages, ack) -> {
                    called.countDown();
                    JetStreamFixture.awaitLatch(mayReturn);
                    failing().onMessages(messages, ack);
                });
        JetStreamFixture.awaitLatch(called);

        CompletableFuture<Void> stopped = CompletableFuture.runAsync(first::stop);
        await().until(() -> first.getJetStreamState().nacked() == 200);
        mayReturn.countDown();
        stopped.join();

        assertThat(inSlices).hasValue(100);
        fixture.startBatch(fixture.consumerSettings(), fixture.settings(), failing());
        fixture.awaitAllAcknowledged(300);
        assertThat(handled).containsExactlyElementsOf(numbers(0, 300));
    }

    @Test
    void shouldLeaveOutOfTheRangeWhatTheHandlerHasAnswered() throws Exception {
        fixture.createStream().publishNumbers(10);
        Subscription acks = watchAcks();
        CompletableFuture<Ack> handle = new CompletableFuture<>();

        fixture.startBatch(fixture.consumerSettings(), fixture.settings().batchSize(10), (messages, ack) -> {
            messages.get(2).nakWithDelay(NEVER);
            ((Batch) ack).all().get(5).nak(NEVER);
            failing().onMessages(messages, ack);
            handle.complete(ack);
        });

        assertThat(JetStreamFixture.text(acks.nextMessage(LIMIT))).startsWith("-NAK");
        assertThat(JetStreamFixture.text(acks.nextMessage(LIMIT))).startsWith("-NAK");
        assertThat(JetStreamFixture.text(acks.nextMessage(LIMIT))).isEqualTo("+ACKS 1-2,4-5,7-10");
        assertThat(handle.join().isSettled()).isTrue();
        assertThat(inSlices).hasValue(10);
    }

    @Test
    void shouldSignalProgressForThePartOfAPackThatStillWaits() throws Exception {
        fixture.createStream().publishNumbers(150);
        Subscription acks = watchAcks();
        CountDownLatch mayReturn = new CountDownLatch(1);

        fixture.startBatch(
                fixture.consumerSettings().ackWait(Duration.ofSeconds(3)),
                fixture.settings(),
                (messages, ack) -> JetStreamFixture.awaitLatch(mayReturn));

        Message signal = acks.nextMessage(LIMIT);
        while (!signal.getSubject().contains(".1.150.150.")) {
            signal = acks.nextMessage(LIMIT);
        }
        mayReturn.countDown();
        assertThat(JetStreamFixture.text(signal)).isEqualTo("+WPI");
        fixture.awaitAllAcknowledged(150);
    }

    private Subscription watchAcks() throws Exception {
        Subscription acks = fixture.connection().subscribe("$JS.ACK." + fixture.stream() + ".>");
        fixture.connection().flush(LIMIT);
        return acks;
    }
}
