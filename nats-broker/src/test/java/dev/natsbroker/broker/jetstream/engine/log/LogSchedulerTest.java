package dev.natsbroker.broker.jetstream.engine.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.lane.LaneIntake;
import dev.natsbroker.broker.lane.LaneReceiver;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.broker.runtime.Slf4jLog;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** The streams of a log whose commits the test decides. */
class LogSchedulerTest {
    private static final int BLOCK_BYTES = 256 << 10;
    private static final int SPACE_BYTES = 4 << 20;

    private final List<Throwable> failures = new ArrayList<>();

    @AutoClose
    private final Lane lane = Lane.start("test-lane", new ManualClock(Instant.EPOCH), failures::add);

    private final LaneIntake intake =
            new LaneIntake(lane, new Slf4jLog(), 1 << 20, 1 << 30, (receiver, failure) -> failures.add(failure));
    private final DeliveryBatch batch = new DeliveryBatch(1, () -> {});
    private final Window window = new Window();
    private final LogScheduler shares = new LogScheduler(lane, window, new BacklogSpace(SPACE_BYTES));
    private final Writer busy = new Writer();
    private final Writer other = new Writer();

    private static final class Window implements LogWindow {
        private volatile boolean isShared = true;
        private volatile boolean isOverloaded;
        private long start;
        private long position;

        @Override
        public boolean isShared() {
            return isShared;
        }

        @Override
        public boolean isBlockFull() {
            return position - start >= BLOCK_BYTES;
        }

        @Override
        public long blockStart() {
            return start;
        }

        @Override
        public boolean isOverloaded() {
            return isOverloaded;
        }

        @Override
        public boolean isInDoubt() {
            return false;
        }
    }

    private final class Writer implements LaneReceiver {
        private final Subscription subscription =
                new Subscription(shares.newShare().new Gate(this).sinkIn(intake), bytes(">"), null, bytes("1"));
        private final List<String> received = new ArrayList<>();
        private int bytes;
        private int refused;

        @Override
        public void receive(Message message) {
            String subject = text(message.subjectBuffer(), message.subjectOffset(), message.subjectLength());
            if (subject.equals("bad")) {
                throw new IllegalStateException(subject);
            }
            received.add(subject
                    + ' '
                    + text(message.buffer(), message.replyOffset(), message.replyLength())
                    + ' '
                    + message.headersLength()
                    + ' '
                    + text(message.buffer(), message.bodyOffset(), message.bodyLength()));
            bytes += message.bodyLength();
            window.position += message.bodyLength();
        }

        @Override
        public boolean refused(Message message) {
            refused++;
            return true;
        }

        /** Returns whether the publisher has to pause. */
        boolean publish(String subject, String reply, String headers, String payload) {
            Message message = new OutboundMessage()
                    .to(bytes(subject))
                    .reply(bytes(reply), 0, reply.length())
                    .body(bytes(headers), bytes(payload))
                    .view();
            subscription.sink().deliver(message, subscription, batch);
            batch.flush();
            endBatch();
            return batch.takeStallNanos() > 0;
        }

        boolean publish(int count, int size) {
            boolean stalls = false;
            for (int i = 0; i < count; i++) {
                stalls = publish("s", "", "", "x".repeat(size));
            }
            return stalls;
        }
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    private static String text(byte[] bytes, int offset, int length) {
        return new String(bytes, offset, length, StandardCharsets.UTF_8);
    }

    /** Returns when what the step has scheduled is done, too. */
    private void onLane(Runnable step) {
        assertThat(CompletableFuture.runAsync(step, lane)).succeedsWithin(Await.LIMIT);
        assertThat(lane.ask(() -> true)).succeedsWithin(Await.LIMIT);
    }

    private void endBatch() {
        onLane(shares::review);
    }

    private void sendBlocks(int count) {
        for (int i = 0; i < count; i++) {
            onLane(() -> window.start = window.position);
            endBatch();
        }
    }

    @Test
    void shouldHoldNothingOfAStreamThatIsAlone() {
        window.isShared = false;

        assertThat(busy.publish(100, 64 << 10)).isFalse();
        assertThat(busy.received).hasSize(100);

        window.isOverloaded = true;
        assertThat(busy.publish(2, 1)).isTrue();
    }

    @Test
    void shouldLetAQuietStreamPassTheBacklog() {
        busy.publish(20, 64 << 10);

        other.publish(10, 100);

        assertThat(busy.bytes).isEqualTo(BLOCK_BYTES);
        assertThat(other.received).hasSize(10);
    }

    @Test
    void shouldGiveEqualBytesToStreamsWithLargeAndSmallMessages() {
        busy.publish(20, 100 << 10);
        other.publish(500, 4 << 10);
        int before = busy.bytes - other.bytes;

        sendBlocks(8);

        assertThat(other.bytes).isGreaterThan(3 * BLOCK_BYTES);
        assertThat(busy.bytes - other.bytes).isCloseTo(before, within(120 << 10));
    }

    @Test
    void shouldPauseAndThenRejectOnlyTheStreamWithTheLongBacklog() {
        assertThat(busy.publish(20, 64 << 10)).isFalse();
        assertThat(busy.publish(20, 64 << 10)).isTrue();
        assertThat(busy.refused).isZero();
        busy.publish(60, 64 << 10);

        assertThat(other.publish(3, 64 << 10)).isFalse();
        sendBlocks(20);

        assertThat(other.received).hasSize(3);
        assertThat(busy.bytes).isEqualTo(BLOCK_BYTES + SPACE_BYTES);
        assertThat(busy.received).hasSize(100 - busy.refused);
        assertThat(busy.publish(1, 1)).isFalse();
    }

    @Test
    void shouldDeliverWholeMessagesInTheirOrder() {
        Random random = new Random(1);
        List<String> sent = new ArrayList<>();
        other.publish(1, BLOCK_BYTES);

        for (int i = 0; i < 300; i++) {
            String headers = i % 2 == 0 ? "" : "NATS/1.0\r\nA: " + i + "\r\n\r\n";
            String reply = i % 3 == 0 ? "" : "r." + i;
            String payload = (i + ",").repeat(random.nextInt(i % 5 == 0 ? 15_000 : 3));
            busy.publish("s." + i, reply, headers, payload);
            sent.add("s." + i + ' ' + reply + ' ' + headers.length() + ' ' + headers + payload);
            sendBlocks(i % 70 == 69 ? 1 : 0);
        }
        sendBlocks(10);

        assertThat(busy.received).isEqualTo(sent);
    }

    @Test
    void shouldGoOnAfterAMessageThatFails() {
        busy.publish(2, BLOCK_BYTES);
        busy.publish("bad", "", "", "");
        busy.publish(1, 1);

        sendBlocks(2);

        assertThat(failures).hasSize(1);
        assertThat(busy.received).hasSize(3);
    }

    @Test
    void shouldGiveTheWholeLogBackWhenTheNeighboursHaveFallenSilent() {
        busy.publish(10, 64 << 10);

        window.isShared = false;
        endBatch();

        assertThat(busy.received).hasSize(10);
    }

    @Test
    void shouldLeaveNothingUndeliveredWhenTheLogEnds() {
        busy.publish(20, 64 << 10);
        other.publish(20, 64 << 10);

        onLane(shares::close);

        assertThat(List.of(busy.received, other.received)).allMatch(messages -> messages.size() == 20);
    }
}
