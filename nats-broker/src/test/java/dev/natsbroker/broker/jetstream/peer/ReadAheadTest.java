package dev.natsbroker.broker.jetstream.peer;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Comparator;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.LongPredicate;
import java.util.function.LongToIntFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A server at the end of a line with a round trip and a rate, in virtual time. */
@Tag("full")
class ReadAheadTest {

    private static final int MIB = 1 << 20;
    private static final long MILLISECOND = 1_000_000;

    private final Line line = new Line();
    private ReadAheadMemory memory = new ReadAheadMemory(256 * MIB);

    @Test
    void shouldAskANearServerForOnePageAtATime() {
        line.roundTripNanos = MILLISECOND / 2;

        copy(1_000, sequence -> 100_000);

        assertThat(line.mostUnanswered).isOne();
    }

    @Test
    void shouldFillALongLine() {
        Duration time = copy(5_000, sequence -> 100_000);

        assertThat(time).as("4 s without a delay").isLessThan(Duration.ofSeconds(5));
        assertThat(line.sentBytes).isEqualTo(500_000_000);
    }

    @Test
    void shouldKeepTheQueueOfASlowLineShort() {
        line.bytesPerSecond = 1_000_000;

        Duration time = copy(20_000, sequence -> 1_000);

        assertThat(Duration.ofNanos(line.longestQueueNanos)).isLessThan(Duration.ofMillis(400));
        assertThat(time).isLessThan(Duration.ofSeconds(25));
    }

    @Test
    void shouldFillTheLineWhenFewMessagesAreLarge() {
        Duration time = copy(300_000, sequence -> sequence % 997 == 0 ? 700_000 : 100);

        assertThat(time).as("18 s with one page at a time").isLessThan(Duration.ofSeconds(6));
        assertThat(line.sentBytes).as("240 MB are needed").isLessThan(275_000_000);
    }

    @Test
    void shouldFillTheLineAfterTheMessagesHaveBecomeLarger() {
        Duration time = copy(203_000, sequence -> sequence <= 200_000 ? 100 : 100_000);

        assertThat(time).as("25 s with one page at a time").isLessThan(Duration.ofSeconds(7));
    }

    @Test
    void shouldFillTheLineAcrossGaps() {
        Duration time = copy(
                4_000_000, sequence -> sequence % 2_000_000 > 1_998_000 || sequence % 2_000_000 == 0 ? 100_000 : 0);

        assertThat(time).as("30 s with one page at a time").isLessThan(Duration.ofSeconds(7));
    }

    @Test
    void shouldStayWithinItsMemoryWhenTheMessagesBecomeHuge() {
        memory = new ReadAheadMemory(12 * MIB);

        copy(1_030, sequence -> sequence <= 1_000 ? 100_000 : 8 * MIB);

        assertThat(line.mostUntakenBytes).as("and the page that is needed").isLessThan((12 + 9) * MIB);
    }

    @Test
    void shouldCopyWithoutMemory() {
        memory = new ReadAheadMemory(0);

        Duration time = copy(500, sequence -> 100_000);

        assertThat(line.mostUnanswered).isOne();
        assertThat(time).as("pages of a full MiB").isLessThan(Duration.ofSeconds(5));
    }

    @Test
    void shouldAskAgainForPagesThatHaveFailed() {
        line.rejectsAhead = request -> request % 5 == 0;

        copy(1_000, sequence -> 100_000);

        assertThat(line.sentBytes).isEqualTo(100_000_000);
    }

    @Test
    void shouldReachTheEndOfAStreamThatGrows() {
        line.addedPerSecond = 1_000;

        assertThat(copy(50_000, sequence -> 1_000)).isLessThan(Duration.ofSeconds(3));
    }

    @Test
    void shouldReleaseItsMemoryWhenItIsClosedHalfway() {
        line.messages = 5_000;
        ReadAhead pages = new ReadAhead(line, new PageWindow(line, 64 << 10), memory, 1);
        for (int i = 0; i < 100; i++) {
            line.await(pages.next());
        }
        assertThat(memory.used()).isPositive();

        pages.close();
        line.drain();

        assertThat(memory.used()).isZero();
    }

    /** Asserts that the pages follow each other up to the end, and that no memory stays reserved. */
    private Duration copy(long messages, LongToIntFunction sizes) {
        line.messages = messages;
        line.sizes = sizes;
        ReadAhead pages = new ReadAhead(line, new PageWindow(line, 64 << 10), memory, 1);
        long end = 0;
        byte[] page;
        do {
            page = line.await(pages.next());
            line.untakenBytes -= page.length;
            assertThat(ByteBuffer.wrap(page).getLong(0)).isEqualTo(end + 1);
            assertThat(Duration.ofNanos(line.now)).isLessThan(Duration.ofMinutes(1));
            end = line.endOf(page);
        } while (end < line.lastAfter(page));
        Duration time = Duration.ofNanos(line.now);
        pages.close();
        line.drain();
        assertThat(end).isGreaterThanOrEqualTo(messages);
        assertThat(memory.used()).isZero();
        return time;
    }

    /** A page begins with its first sequence, its last one, and that of the stream. */
    private static final class Line implements ClusterClock, ReadAhead.Source {

        private record Event(long at, long number, Runnable task) {}

        private final Queue<Event> events =
                new PriorityQueue<>(Comparator.comparingLong(Event::at).thenComparingLong(Event::number));
        long roundTripNanos = 80 * MILLISECOND;
        long bytesPerSecond = 125_000_000;
        long messages;
        long addedPerSecond;
        LongToIntFunction sizes = sequence -> 100_000;
        LongPredicate rejectsAhead = request -> false;
        long now;
        long sentBytes;
        long untakenBytes;
        long mostUntakenBytes;
        long longestQueueNanos;
        int mostUnanswered;
        private int unanswered;
        private long scheduled;
        private long requests;
        private long freeAt;

        @Override
        public CompletableFuture<byte[]> ask(ReadAhead.Range range) {
            long last = messages + addedPerSecond * now / (1_000 * MILLISECOND);
            long end = range.from() - 1;
            int length = 0;
            while (length < range.bytesMax() && end < Math.min(last, range.to())) {
                length += sizes.applyAsInt(++end);
            }
            byte[] page = ByteBuffer.allocate(Math.max(length, 3 * Long.BYTES))
                    .putLong(range.from())
                    .putLong(end)
                    .putLong(last)
                    .array();
            boolean isRejected = !ReadAhead.Range.fits(page, range.reservedBytes())
                    || range.reservedBytes() != 0 && rejectsAhead.test(++requests);
            return isRejected ? transmit(new byte[0]).thenCompose(nothing -> Retries.unavailable()) : transmit(page);
        }

        private CompletableFuture<byte[]> transmit(byte[] page) {
            sentBytes += page.length;
            mostUnanswered = Math.max(mostUnanswered, ++unanswered);
            freeAt = Math.max(freeAt, now) + MILLISECOND * 1_000 * page.length / bytesPerSecond;
            longestQueueNanos = Math.max(longestQueueNanos, freeAt - now);
            CompletableFuture<byte[]> arrived = new CompletableFuture<>();
            after(Duration.ofNanos(freeAt - now + roundTripNanos), Runnable::run, () -> {
                unanswered--;
                untakenBytes += page.length;
                mostUntakenBytes = Math.max(mostUntakenBytes, untakenBytes);
                arrived.complete(page);
            });
            return arrived;
        }

        @Override
        public long endOf(byte[] page) {
            return ByteBuffer.wrap(page).getLong(Long.BYTES);
        }

        @Override
        public long lastAfter(byte[] page) {
            return ByteBuffer.wrap(page).getLong(2 * Long.BYTES);
        }

        @Override
        public long nanoTime() {
            return now;
        }

        @Override
        public void after(Duration delay, Executor owner, Runnable task) {
            events.add(new Event(now + delay.toNanos(), scheduled++, () -> owner.execute(task)));
        }

        byte[] await(CompletableFuture<byte[]> page) {
            while (!page.isDone()) {
                step();
            }
            return page.join();
        }

        void drain() {
            while (!events.isEmpty()) {
                step();
            }
        }

        private void step() {
            Event event = events.remove();
            now = event.at;
            event.task.run();
        }
    }
}
