package dev.natsbroker.broker.lane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.broker.runtime.Slf4jLog;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Two lanes that do not run until the test lets them. */
class IntakeGroupTest {
    private static final int QUEUE_BYTES = 1000 << 10;
    private static final int MESSAGE_BYTES = 100 << 10;

    private final IntakeGroup group = new IntakeGroup(2, 300 << 10);
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final List<byte[]> buffers = new ArrayList<>();
    private final MessageSink first = sink();
    private final MessageSink second = sink();

    @Test
    void shouldReuseTheBatchOfABusyPair() {
        byte[] buffer = bufferOf(first, new DeliveryBatch(0, () -> {}));

        assertThat(bufferOf(first, new DeliveryBatch(0, () -> {}))).isSameAs(buffer);
    }

    @Test
    void shouldDropTheBatchesOfIdlePairsForOneThatIsBusyNow() {
        List<DeliveryBatch> threads = IntStream.range(0, 3)
                .mapToObj(i -> new DeliveryBatch(i, () -> {}))
                .toList();
        byte[] idle = bufferOf(first, threads.get(0));
        bufferOf(second, threads.get(1));

        byte[] busy = bufferOf(second, threads.get(2));

        assertThat(bufferOf(second, threads.get(2))).isSameAs(busy);
        assertThat(bufferOf(first, threads.get(0))).isNotSameAs(idle);
    }

    @Test
    void shouldSlowDownAPublisherOfLargeMessagesBeforeTheyAreRejected() {
        assertThat(stallAfter(5, first)).isZero();

        assertThat(stallAfter(4, first)).isGreaterThan(Duration.ofMillis(100).toNanos());
    }

    @Test
    void shouldCountTheQueuesOfAllLanesButSpareAShortOne() {
        stallAfter(8, first);

        assertThat(stallAfter(5, second)).isZero();
        assertThat(stallAfter(1, second)).isEqualTo(Duration.ofMillis(20).toNanos());
    }

    @Test
    void shouldNotStallAConnectionForAnAckToALaneWithALongQueue() {
        stallAfter(9, first);
        DeliveryBatch route = new DeliveryBatch(1, () -> {});

        publish(first, route, 0);

        assertThat(route.takeStallNanos()).isZero();
    }

    private MessageSink sink() {
        LaneHost host = new LaneHost() {
            @Override
            public void execute(Runnable task) {
                tasks.add(task);
            }

            @Override
            public boolean isCurrent() {
                return false;
            }

            @Override
            public Future<?> schedule(Runnable task, long delay, TimeUnit unit) {
                return new FutureTask<>(task, null);
            }
        };
        Lane lane = Lane.on(host, "lane", new ManualClock(Instant.EPOCH), failure -> fail(failure));
        return new LaneIntake(
                        lane,
                        new Slf4jLog(),
                        1000,
                        QUEUE_BYTES,
                        (receiver, failure) -> fail(failure),
                        UnaryOperator.identity(),
                        group)
                .sinkOf(message -> buffers.add(message.buffer()));
    }

    /** The array in which the lane gets the next message. */
    private byte[] bufferOf(MessageSink sink, DeliveryBatch thread) {
        publish(sink, thread, MESSAGE_BYTES);
        while (!tasks.isEmpty()) {
            tasks.remove().run();
        }
        return buffers.get(buffers.size() - 1);
    }

    private static long stallAfter(int messages, MessageSink sink) {
        DeliveryBatch thread = new DeliveryBatch(0, () -> {});
        IntStream.range(0, messages).forEach(i -> publish(sink, thread, MESSAGE_BYTES));
        return thread.takeStallNanos();
    }

    private static void publish(MessageSink sink, DeliveryBatch thread, int bytes) {
        byte[] subject = {'a'};
        Message message = new OutboundMessage()
                .to(subject)
                .body(new byte[0], new byte[bytes])
                .view();
        sink.deliver(message, new Subscription(sink, subject, null, subject), thread);
        thread.flush();
    }
}
