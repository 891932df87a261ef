package dev.natsbroker.spring.listener.jetstream;

import static dev.natsbroker.spring.Wait.await;
import static dev.natsbroker.spring.listener.jetstream.JetStreamFixture.quickRetries;
import static dev.natsbroker.spring.listener.jetstream.JetStreamFixture.text;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.BrokerFixture;
import dev.natsbroker.spring.listener.jetstream.run.StreamListenerContainer;
import dev.natsbroker.spring.support.converter.PayloadConversionException;
import io.nats.client.Message;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Messages that have used up their attempts fill {@code max-ack-pending}. */
@Tag("full")
class StoppedConsumerTest {
    private static final Duration STEP = Duration.ofSeconds(5);

    @RegisterExtension
    static final BrokerFixture nats = BrokerFixture.inVirtualTime();

    /** The ticks of a listener come in real time, and must keep up with the moved clock. */
    private static final ScheduledExecutorService ticks = new ScheduledThreadPoolExecutor(1) {
        @Override
        public ScheduledFuture<?> scheduleWithFixedDelay(Runnable task, long first, long delay, TimeUnit unit) {
            return super.scheduleWithFixedDelay(task, 5, 5, TimeUnit.MILLISECONDS);
        }
    };

    @RegisterExtension
    final JetStreamFixture fixture = new JetStreamFixture(nats);

    private final List<String> calls = new CopyOnWriteArrayList<>();
    private final List<String> done = new CopyOnWriteArrayList<>();
    private volatile boolean isDown = true;

    @AfterAll
    static void stopTicks() {
        ticks.shutdownNow();
    }

    private void handle(Message message, Ack ack) {
        String text = text(message);
        calls.add(text);
        if (text.equals("unreadable")) {
            throw new PayloadConversionException(text, null);
        }
        if (isDown || text.equals("bad")) {
            throw new IllegalStateException(text);
        }
        done.add(text);
    }

    private StreamListenerContainer start(int maxAckPending) {
        StreamListenerContainer listener = fixture.container(
                nats.connectionFactory(),
                fixture.consumerSettings().maxAckPending(maxAckPending),
                fixture.settings().errorHandler(quickRetries(1)),
                this::handle);
        listener.setScheduler(ticks);
        listener.start();
        return listener;
    }

    private void publish(String... payloads) throws Exception {
        fixture.createStream();
        for (String payload : payloads) {
            fixture.publish("a", payload);
        }
    }

    private static void passUntil(Callable<Boolean> condition) {
        await().pollInterval(Duration.ofMillis(50)).until(() -> {
            nats.clock().advance(STEP);
            nats.clientTime().advance(STEP);
            return condition.call();
        });
    }

    @Test
    void shouldTryOneEveryThirtySecondsInTurns() throws Exception {
        publish("one", "two", "unreadable", "three", "behind");
        StreamListenerContainer listener = start(4);
        long begun = listener.getConnectionFactory().getClock().nanoTime();
        await().until(() -> listener.countKept() == 4);

        passUntil(() -> calls.size() >= 4 + 6);

        long seconds = TimeUnit.NANOSECONDS.toSeconds(
                listener.getConnectionFactory().getClock().nanoTime() - begun);
        assertThat(seconds).isGreaterThanOrEqualTo(6 * 30);
        assertThat(calls.subList(4, calls.size())).containsOnly("one", "two", "three");
    }

    @Test
    void shouldRecoverAlthoughTheFirstAndTheLastMessageAreBad() throws Exception {
        publish("bad", "one", "two", "unreadable", "bad", "behind");
        StreamListenerContainer listener = start(5);
        await().until(() -> listener.countKept() == 5);

        isDown = false;
        passUntil(() -> done.size() == 3);

        assertThat(done).containsExactlyInAnyOrder("one", "two", "behind");
        assertThat(Collections.frequency(calls, "unreadable")).isOne();
        assertThat(listener.getJetStreamState().terminated()).isZero();
    }

    @Test
    void shouldGiveNewAttemptsOnEveryInstance() throws Exception {
        publish("one", "two", "three", "four");
        StreamListenerContainer first = start(4);
        await().until(() -> first.countKept() == 4);
        first.pause();
        StreamListenerContainer second = start(4);
        passUntil(() -> second.countKept() == 4);
        fixture.publish("a", "behind");

        // when: only the second has a trial
        isDown = false;
        passUntil(() -> !done.isEmpty());
        second.pause();
        first.resume();

        // then: the consumer is not full any more, so the first has none
        passUntil(() -> done.size() >= 5);
        assertThat(done).containsOnly("one", "two", "three", "four", "behind");
    }

    @Test
    void shouldTryNothingWhileTheConsumerHasRoom() throws Exception {
        publish("one", "two");
        StreamListenerContainer listener = start(3);
        await().until(() -> listener.countKept() == 2);
        isDown = false;

        passUntil(() -> listener.getJetStreamState().nacked() >= 2 * 4);

        assertThat(calls).containsExactly("one", "two");
    }
}
