package dev.natsbroker.broker.jetstream.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.model.ConsumerConfigBuilder;
import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.store.memory.MemoryStreamStore;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Delivering and acknowledging runs of messages has the outcome of doing it for each, and is what happens to ordinary messages. */
@Tag("full")
class RunsTest {
    private static final long SECOND = Duration.ofSeconds(1).toNanos();

    private final AtomicInteger singleReads = new AtomicInteger();

    /** Without buffered messages a consumer makes no runs. */
    private ConsumerFixture fixture(boolean withRuns) {
        StreamStore real = new MemoryStreamStore(1);
        StreamStore watched = (StreamStore) Proxy.newProxyInstance(
                StreamStore.class.getClassLoader(), new Class<?>[] {StreamStore.class}, (proxy, method, arguments) -> {
                    singleReads.addAndGet(method.getName().equals("read") ? 1 : 0);
                    return !withRuns && method.getName().equals("readBuffered")
                            ? false
                            : method.invoke(real, arguments);
                });
        return new ConsumerFixture(RetentionPolicy.LIMITS, builder -> builder, watched);
    }

    static LongStream seeds() {
        Long chosen = Long.getLong("test.seed");
        return chosen == null ? LongStream.rangeClosed(1, 60) : LongStream.of(chosen);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    void shouldSendLogAndKeepTheSameWithAndWithoutRuns(long seed) {
        try (ConsumerFixture fast = fixture(true);
                ConsumerFixture plain = fixture(false)) {
            History withRuns = new History(fast, seed);
            History without = new History(plain, seed);
            for (int step = 0; step < 150; step++) {
                assertThat(withRuns.step()).as("seed %d, step %d", seed, step).isEqualTo(without.step());
            }
            assertThat(withRuns.stepsWithRuns).as("seed %d", seed).isPositive();
            assertThat(without.stepsWithRuns).isZero();
        }
    }

    private static final class History {
        private final ConsumerFixture fixture;
        private final PackedReader reader;
        private final Random random;
        private final ConsumerState follower = new ConsumerState();

        /** One of so many steps is unusual. */
        private final int rarity;

        private int replicated;
        private long published;
        private int stepsWithRuns;

        History(ConsumerFixture fixture, long seed) {
            this.fixture = fixture;
            this.reader = new PackedReader(fixture);
            this.random = new Random(seed);
            this.rarity = 2 + random.nextInt(8);
            fixture.create(this::configure);
        }

        private ConsumerConfigBuilder configure(ConsumerConfigBuilder consumer) {
            consumer.maxAckPending(random.nextBoolean() ? 200 : 20 + random.nextInt(60));
            return switch (random.nextInt(5)) {
                case 0 -> consumer.maxDeliver(1 + random.nextInt(2));
                case 1 -> consumer.filterSubject("s.usual");
                case 2 -> consumer.backoffNanos(List.of(30 * SECOND, 5 * SECOND));
                default -> consumer;
            };
        }

        /** Does something, and returns all that has come of it. */
        List<String> step() {
            boolean isUnusual = random.nextInt(rarity) == 0;
            if (isUnusual) {
                doSomethingUnusual();
            } else {
                doSomethingUsual();
            }
            fixture.advance(Duration.ZERO); // a timer that is due at once would otherwise fire at any time
            List<String> seen = new ArrayList<>(reader.transcript);
            reader.transcript.clear();
            List<byte[]> log = fixture.journal().effects;
            for (byte[] effect : log.subList(replicated, log.size())) {
                follower.apply(effect, 0, effect.length);
                seen.add(HexFormat.of().formatHex(effect));
            }
            replicated = log.size();
            Consumer consumer = fixture.consumer();
            stepsWithRuns += consumer.state().pending().hasRuns() ? 1 : 0;
            seen.add(fixture.stream()
                    .services()
                    .lane()
                    .ask(() -> consumer.info(consumer.config()).toString())
                    .join());
            assertThat(figuresOf(follower)).isEqualTo(figuresOf(consumer.state()));
            if (isUnusual && random.nextInt(4) == 0) { // seldom, because it ends all runs
                byte[] snapshot = fixture.lane.ask(consumer.state()::snapshot);
                assertThat(follower.snapshot()).isEqualTo(snapshot);
                seen.add(HexFormat.of().formatHex(snapshot));
                seen.add(fixture.lane.ask(() -> consumer.progress().toString()));
            }
            return seen;
        }

        private static List<Number> figuresOf(ConsumerState state) {
            return List.of(
                    state.deliveredConsumer(),
                    state.deliveredStream(),
                    state.floorConsumer(),
                    state.floorStream(),
                    state.settledStream(),
                    state.pending().pendingCount());
        }

        private void doSomethingUsual() {
            int held = reader.unanswered.size();
            switch (random.nextInt(held == 0 ? 3 : 6)) {
                case 0 -> publishWhilePaused();
                case 1, 2 ->
                    reader.pull("\"batch\":" + (1 + random.nextInt(40)) + ",\"expires\":" + 3 * SECOND
                            + ",\"max_bytes\":" + (random.nextBoolean() ? 0 : 100 + random.nextInt(3000)));
                case 3 -> {
                    int from = random.nextInt(held);
                    reader.acknowledge(from, Math.min(held, from + 1 + random.nextInt(10)));
                }
                default -> reader.acknowledge(0, 1 + random.nextInt(Math.min(held, 30)));
            }
            if (random.nextInt(3) == 0) {
                fixture.advance(Duration.ofSeconds(1));
            }
        }

        /** Otherwise the rounds would depend on where the lane happens to end its batches. */
        private void publishWhilePaused() {
            fixture.lane.run(() -> {
                fixture.consumer().pause(fixture.lane.clock().now().plusSeconds(1));
                publish(1 + random.nextInt(60));
            });
            fixture.lane.run(() -> fixture.consumer().pause(null));
        }

        private void publish(int count) {
            for (int i = 0; i < count; i++) {
                int size = random.nextInt(40) == 0 ? 3000 : random.nextInt(60);
                String headers = random.nextInt(5) == 0 ? "NATS/1.0\r\nA: b\r\n\r\n" : "";
                fixture.lane.post(random.nextInt(20) == 0 ? "s.rare" : "s.usual", null, headers, "x".repeat(size));
                published++;
            }
        }

        private void doSomethingUnusual() {
            Consumer consumer = fixture.consumer();
            long near = Math.max(1, Math.min(published, consumer.state().deliveredStream() + 20 - random.nextInt(60)));
            switch (random.nextInt(reader.unanswered.isEmpty() ? 7 : 14)) {
                case 0 -> fixture.advance(Duration.ofSeconds(random.nextInt(35)));
                case 1 -> fixture.lane.ask(() -> fixture.stream().operations().purge("s.rare", 0, 0));
                case 2 -> fixture.lane.ask(() -> fixture.stream().operations().purge("s.*", near, 0));
                case 3 -> fixture.lane.run(() -> delete(near));
                case 4 -> fixture.lane.ask(() -> consumer.reset(random.nextBoolean() ? 0 : near));
                case 5 -> fixture.restart(); // as a new leader does
                case 6 -> fixture.lane.setClockBy(Duration.ofSeconds(random.nextInt(200) - 100L));
                case 7 -> reader.answer(reader.unanswered.get(random.nextInt(reader.unanswered.size())), "+WPI");
                default ->
                    reader.answer(
                            reader.unanswered.remove(random.nextInt(reader.unanswered.size())),
                            List.of("+ACK", "+ACK", "-NAK", "-NAK 2s", "+TERM").get(random.nextInt(5)));
            }
        }

        private void delete(long sequence) {
            if (fixture.stream().store().has(sequence)) {
                fixture.stream().operations().delete(sequence, false);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"+ACK", "-NAK 1h", "-NAK"})
    void shouldNeedNeitherAReadNorAnEntryForMostMessagesWhateverBecomesOfTheFirst(String answer) {
        try (ConsumerFixture fixture = fixture(true)) {
            PackedReader reader = new PackedReader(fixture);
            fixture.publishMany(1_001);
            fixture.create(consumer -> consumer.maxDeliver(answer.equals("-NAK") ? 1 : -1));
            reader.pull("\"batch\":1");
            reader.answer(reader.unanswered.remove(0), answer);
            singleReads.set(0);

            for (int round = 0; round < 2; round++) {
                reader.pull("\"batch\":500");
                while (!reader.unanswered.isEmpty()) {
                    reader.acknowledge(0, 100);
                }
            }

            PendingMessages pending = fixture.consumer().state().pending();
            assertThat(fixture.consumer().state().deliveredStream()).isEqualTo(1_001);
            assertThat(pending.pendingCount()).isEqualTo(answer.equals("-NAK 1h") ? 1 : 0);
            assertThat(singleReads).hasValueLessThan(50);
            assertThat(pending.capacity()).isLessThan(50);
        }
    }

    @Test
    void shouldTakeARangeWhoseLastMessageWasRemovedFarBehindTheNewestDelivery() {
        try (ConsumerFixture fixture = fixture(true)) {
            PackedReader reader = new PackedReader(fixture);
            fixture.publishMany(3_000);
            fixture.create(consumer -> consumer.maxAckPending(3_000));
            reader.pull("\"batch\":3000");
            fixture.lane.run(() -> fixture.stream().operations().delete(100, false));

            reader.acknowledge(0, 100);

            assertThat(fixture.consumer().state().floorStream()).isEqualTo(100);
        }
    }

    @Test
    void shouldKeepEachMessagePendingWhenAcksSplitMoreRunsThanItMayHave() {
        try (ConsumerFixture fixture = fixture(true)) {
            PackedReader reader = new PackedReader(fixture);
            fixture.publishMany(1_400);
            fixture.create(consumer -> consumer.maxAckPending(1_400));
            reader.pull("\"batch\":1400");

            for (int kept = 1; kept <= 700; kept++) {
                reader.acknowledge(kept, kept + 1);
            }
            reader.unanswered.clear();
            fixture.advance(Duration.ofMinutes(1));
            reader.pull("\"batch\":1400");

            assertThat(reader.unanswered)
                    .map(PackedReader.Delivered::sequence)
                    .isEqualTo(
                            LongStream.range(0, 700).map(i -> 2 * i + 1).boxed().toList());
        }
    }

    @Test
    void shouldIgnoreARangeWithTheTimestampOfAnotherStream() {
        try (ConsumerFixture fixture = fixture(true)) {
            PackedReader reader = new PackedReader(fixture);
            fixture.publishMany(50);
            fixture.create(consumer -> consumer);
            reader.pull("\"batch\":50");

            reader.answer(new PackedReader.Delivered(50, "$JS.ACK.S.C.1.50.50.1700000000000000000.0"), "+ACKS 1-50");

            assertThat(fixture.consumer().state().pending().pendingCount()).isEqualTo(50);
        }
    }
}
