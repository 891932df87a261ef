package dev.natsbroker.broker.jetstream.stream.core;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.model.ConsumerConfig;
import dev.natsbroker.broker.jetstream.model.DeliverPolicy;
import dev.natsbroker.broker.jetstream.model.MissCause;
import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import dev.natsbroker.broker.jetstream.model.StreamConfigBuilder;
import dev.natsbroker.broker.jetstream.store.IncrementalTask;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.stream.LaneFixture;
import dev.natsbroker.broker.jetstream.stream.LaneFixture.Inbox;
import dev.natsbroker.broker.jetstream.stream.ReadyFilter;
import dev.natsbroker.broker.jetstream.stream.StreamFixture;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import dev.natsbroker.broker.lane.Lane;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What takes a stream long is done in steps, between which the lane does everything else. */
class IncrementalTasksTest {
    /** Many more messages than a turn removes: half of them of {@code s.a}, the others of 50 subjects {@code s.b.*}. */
    private static final int MANY = 20_000;

    private static StreamFixture filled(UnaryOperator<StreamConfigBuilder> change) {
        StreamFixture s = new StreamFixture(change);
        s.lane().run(() -> {
            IncomingMessage message = new IncomingMessage();
            for (int i = 0; i < MANY; i++) {
                String subject = i % 2 == 0 ? "s.a" : "s.b." + i % 100;
                message.take(subject.getBytes(), new byte[0], new byte[0], false);
                s.stream().ingest().publish(message);
            }
        });
        assertThat(s.state().messages()).isEqualTo(MANY);
        return s;
    }

    /** How many messages leave at most before the lane does something else, from now on. */
    private static AtomicLong largestStep(StreamFixture s) {
        AtomicLong largest = new AtomicLong();
        s.lane().run(() -> {
            StreamStore store = s.stream().store();
            long[] before = {store.messages()};
            s.lane().streamLane().lane().atBatchEnd(() -> {
                largest.accumulateAndGet(before[0] - store.messages(), Math::max);
                before[0] = store.messages();
            });
        });
        return largest;
    }

    @ParameterizedTest
    @CsvSource({
        "s.>, 0, 0, 20000",
        "s.a, 0, 0, 10000",
        "s.b.*, 0, 0, 10000",
        "s.b.1, 0, 0, 200",
        "'', 15001, 0, 15000",
        "'', 0, 5000, 15000",
        "s.a, 0, 1000, 9000",
        "s.*.*, 0, 1000, 9000",
        "s.*, 10001, 0, 5000"
    })
    void shouldPurgeInSteps(String filter, long sequence, long keep, long expected) {
        try (var s = filled(c -> c)) {
            AtomicLong largest = largestStep(s);

            long purged = s.lane()
                    .ask(() -> s.stream().operations().purge(filter, sequence, keep))
                    .join();

            assertThat(purged).isEqualTo(expected);
            assertThat(s.state().messages()).isEqualTo(MANY - expected);
            assertThat(largest).hasValueLessThanOrEqualTo(IncrementalTasks.TURN);
        }
    }

    @Test
    void shouldStoreAndServeDuringAPurge() {
        try (var s = filled(c -> c)) {
            // given
            List<CompletableFuture<Long>> purges = new ArrayList<>();
            List<Long> answered = new ArrayList<>();
            Lane lane = s.lane().streamLane().lane();

            // when
            lane.ask(() -> {
                        purges.add(s.stream().operations().purge("s.a", 0, 0));
                        IncomingMessage message = new IncomingMessage();
                        message.take("s.a".getBytes(), new byte[0], new byte[0], false);
                        answered.add(s.stream().ingest().publish(message));
                        assertThat(purges.get(0)).isNotDone();
                        return true;
                    })
                    .join();
            s.lane().drain();

            // then
            assertThat(answered).containsExactly(MANY + 1L);
            assertThat(purges.get(0)).isCompletedWithValue(MANY / 2L);
            assertThat(s.state().messages()).isEqualTo(MANY / 2 + 1);
            assertThat(s.state().subjects()).containsEntry("s.a", 1L);
        }
    }

    @Test
    void shouldCompleteAPurgeBeforeItStops() {
        try (var s = filled(c -> c)) {
            CompletableFuture<Long> purge = s.lane()
                    .streamLane()
                    .lane()
                    .ask(() -> {
                        CompletableFuture<Long> begun = s.stream().operations().purge("s.a", 0, 0);
                        s.stream().stop(false);
                        return begun;
                    })
                    .join();

            assertThat(purge).isCompletedWithValue(MANY / 2L);
        }
    }

    @Test
    void shouldRejectThePurgeOfAStreamThatIsDeletedMeanwhile() {
        try (var s = filled(c -> c)) {
            CompletableFuture<Long> purge = s.lane()
                    .streamLane()
                    .lane()
                    .ask(() -> {
                        CompletableFuture<Long> begun = s.stream().operations().purge("s.a", 0, 0);
                        s.stream().stop(true);
                        return begun;
                    })
                    .join();

            assertThat(purge).failsWithin(Duration.ZERO).withThrowableThat().withMessageContaining("stream not found");
        }
    }

    @Test
    void shouldLowerLimitsInSteps() {
        List<UnaryOperator<StreamConfigBuilder>> changes = List.of(
                c -> c.maxMsgs(100),
                c -> c.maxBytes(2_100),
                c -> c.maxMsgsPerSubject(1),
                c -> c.maxMsgs(15_000).maxMsgsPerSubject(50));
        List<Long> left = List.of(100L, 102L, 51L, 2_550L);
        for (int i = 0; i < changes.size(); i++) {
            try (var s = filled(c -> c)) {
                AtomicLong largest = largestStep(s);

                s.update(changes.get(i));

                assertThat(s.state().messages()).as("change %d", i).isEqualTo(left.get(i));
                assertThat(largest).hasValueLessThanOrEqualTo(IncrementalTasks.TURN);
            }
        }
    }

    @Test
    void shouldSayWhenALoweredLimitIsInForce() {
        try (var s = filled(c -> c)) {
            Lane lane = s.lane().streamLane().lane();
            CompletableFuture<Long> inForce = lane.ask(() -> {
                        var operations = s.stream().operations();
                        operations.update(
                                s.stream().config().toBuilder().maxMsgs(10).build());
                        CompletableFuture<Boolean> done = operations.whenInForce(true);
                        assertThat(done).isNotDone();
                        return done.thenApply(yes -> s.stream().store().messages());
                    })
                    .join();
            s.lane().drain();

            assertThat(inForce).isCompletedWithValue(10L);
        }
    }

    /** Else publishers could be faster than the steps. */
    @Test
    void shouldGetFewerMessagesWithEachNewOneWhileThereAreTooMany() {
        try (var s = filled(c -> c)) {
            s.lane()
                    .streamLane()
                    .lane()
                    .ask(() -> {
                        StreamStore store = s.stream().store();
                        s.stream()
                                .operations()
                                .update(s.stream().config().toBuilder()
                                        .maxMsgs(10)
                                        .build());
                        long before = store.messages();
                        IncomingMessage message = new IncomingMessage();
                        for (int i = 0; i < 100; i++) {
                            message.take("s.a".getBytes(), new byte[0], new byte[0], false);
                            s.stream().ingest().publish(message);
                        }
                        assertThat(before - store.messages()).isEqualTo(100);
                        return true;
                    })
                    .join();
        }
    }

    @Test
    void shouldExpireInSteps() {
        try (var s = filled(c -> c.maxAgeNanos(Duration.ofSeconds(1).toNanos()))) {
            AtomicLong largest = largestStep(s);

            s.lane().advance(Duration.ofSeconds(2));

            assertThat(s.state().messages()).isZero();
            assertThat(largest).hasValueLessThanOrEqualTo(IncrementalTasks.TURN);
        }
    }

    @Test
    void shouldLoseInterestInSteps() {
        try (var s = filled(c -> c)) {
            s.lane().run(() -> s.stream().addListener(new NobodysFriend(new AtomicLong())));
            AtomicLong largest = largestStep(s);

            s.update(c -> c.retention(RetentionPolicy.INTEREST));

            assertThat(s.state().messages()).isZero();
            assertThat(largest).hasValueLessThanOrEqualTo(IncrementalTasks.TURN);
        }
    }

    @Test
    void shouldAnswerARollUpWhenTheOthersAreGone() {
        try (var s = filled(c -> c.allowRollup(true))) {
            AtomicLong largest = largestStep(s);
            List<Long> leftWhenAnswered = new ArrayList<>();
            Inbox answers = s.lane().subscribe("_INBOX.1");
            s.lane()
                    .run(() -> s.lane().streamLane().lane().atBatchEnd(() -> {
                        if (answers.all().size() == 1 && leftWhenAnswered.isEmpty()) {
                            leftWhenAnswered.add(s.stream().store().messages());
                        }
                    }));

            assertThat(s.publish("s.a", "x", "Nats-Rollup: sub")).contains("\"seq\":" + (MANY + 1));

            assertThat(leftWhenAnswered).containsExactly(MANY / 2 + 1L);
            assertThat(largest).hasValueLessThanOrEqualTo(IncrementalTasks.TURN);
        }
    }

    /** Who comes after a purge of everything has begun sees it done. */
    @Test
    void shouldTellFromWhereOnSomethingWillBeLeft() {
        try (var s = filled(c -> c)) {
            s.lane()
                    .streamLane()
                    .lane()
                    .ask(() -> {
                        var purge = s.stream().operations().purge("", 15_001, 0);
                        assertThat(purge).isNotDone();
                        assertThat(s.stream().purges().emptyBelow()).isEqualTo(15_001);
                        return true;
                    })
                    .join();
            s.lane().drain();

            assertThat(s.lane().ask(s.stream().purges()::emptyBelow)).isZero();
            assertThat(s.state().firstSequence()).isEqualTo(15_001);
        }
    }

    @Test
    void shouldMakeReadyForAConsumerOfManySubjectsInSteps() {
        try (var s = new StreamFixture()) {
            // given: two messages of each subject
            int subjects = 10_000;
            s.lane().run(() -> publishEach(s, subjects, 2));
            ConsumerConfig config = ConsumerConfig.builder()
                    .deliverPolicy(DeliverPolicy.LAST_PER_SUBJECT)
                    .filterSubject("s.*")
                    .build();

            // when
            CompletableFuture<ReadyFilter> ready = s.lane()
                    .streamLane()
                    .lane()
                    .ask(() -> {
                        var begun = s.stream().operations().prepare(config, SubjectFilter.of(config.filters()), -1);
                        assertThat(begun).isNotDone();
                        s.stream().store().remove(subjects + 1L, false);
                        publishEach(s, 1, 1);
                        return begun;
                    })
                    .join();
            s.lane().drain();

            // then: what has left is not there, what came later is for the consumer to find
            ReadyFilter found = ready.join().sort();
            assertThat(found.end()).isEqualTo(2L * subjects);
            long[] lasts = s.lane()
                    .ask(() -> found.during(() -> {
                        assertThat(s.stream().filters().filterOf(List.of("s.*")))
                                .isSameAs(found.filter());
                        return Objects.requireNonNull(s.stream().filters().withLasts())
                                .lasts();
                    }));
            assertThat(lasts).hasSize(subjects).isSorted().contains(1, subjects + 2, 2 * subjects);
        }
    }

    private static void publishEach(StreamFixture s, int subjects, int rounds) {
        IncomingMessage message = new IncomingMessage();
        for (int i = 0; i < subjects * rounds; i++) {
            message.take(("s." + i % subjects).getBytes(), new byte[0], new byte[0], false);
            s.stream().ingest().publish(message);
        }
    }

    /** Each counts again what is left for it. */
    @Test
    void shouldTellManyConsumersOfAPurgeInSteps() {
        try (var s = new StreamFixture()) {
            s.lane().run(() -> publishEach(s, 10_000, 1));
            AtomicLong told = new AtomicLong();
            s.lane().run(() -> {
                for (int i = 0; i < 100; i++) {
                    s.stream().addListener(new NobodysFriend(told));
                }
            });

            CompletableFuture<Long> purge = s.lane()
                    .streamLane()
                    .lane()
                    .ask(() -> {
                        var begun = s.stream().operations().purge("*.1", 0, 0);
                        assertThat(begun).isNotDone();
                        assertThat(told).hasValueLessThan(100);
                        return begun;
                    })
                    .join();
            s.lane().drain();

            assertThat(purge).isCompletedWithValue(1L);
            assertThat(told).hasValue(100);
        }
    }

    @Test
    void shouldShowManySubjectsInSteps() {
        try (var s = new StreamFixture()) {
            int subjects = 10_000;
            s.lane().run(() -> publishEach(s, subjects, 1));
            List<Long> counts = new ArrayList<>();

            CompletableFuture<Void> shown = s.lane()
                    .streamLane()
                    .lane()
                    .ask(() -> {
                        var begun = s.stream()
                                .operations()
                                .subjects("s.*", (subject, offset, length, count, first, last) -> counts.add(count));
                        assertThat(begun).isNotDone();
                        assertThat(counts).hasSizeLessThanOrEqualTo(IncrementalTasks.TURN);
                        return begun;
                    })
                    .join();
            s.lane().drain();

            assertThat(shown).isCompleted();
            assertThat(counts).hasSize(subjects).containsOnly(1L);
        }
    }

    @Test
    void shouldListenToManySubjectsInSteps() {
        try (var s = new StreamFixture()) {
            List<String> subjects =
                    IntStream.range(0, 5_000).mapToObj(i -> "t." + i).toList();

            CompletableFuture<Void> listening = s.lane()
                    .streamLane()
                    .lane()
                    .ask(() -> {
                        s.stream()
                                .operations()
                                .update(s.stream().config().toBuilder()
                                        .subjects(subjects)
                                        .build());
                        assertThat(s.stream().listening()).isNotDone();
                        return s.stream().listening();
                    })
                    .join();
            s.lane().drain();

            assertThat(listening).isCompleted();
            assertThat(s.publish("t.4999", "x")).contains("\"seq\":1}");
            assertThat(s.publish("s.1", "x")).isEmpty();
        }
    }

    @Test
    void shouldGiveEachWorkItsTurn() {
        try (var lane = new LaneFixture()) {
            // given
            List<String> done = new ArrayList<>();
            IncrementalTasks work = lane.streamLane().work();

            // when
            lane.run(() -> {
                work.begin(counting("a", 5_000, done));
                work.begin(counting("b", 2_500, done));
                work.begin(counting("c", 8, done));
                done.add("others");
            });

            // then
            assertThat(done).containsExactly("a 2048", "b 16", "c 8", "others", "a 2048", "b 2048", "a 904", "b 436");
        }
    }

    private static IncrementalTask counting(String name, int total, List<String> done) {
        int[] left = {total};
        return work -> {
            int now = Math.min(work, left[0]);
            left[0] -= now;
            done.add(name + ' ' + now);
            return left[0] > 0 ? 0 : Math.max(1, work - now);
        };
    }

    /** A consumer that needs nothing. */
    private static final class NobodysFriend implements StreamListener {
        private final AtomicLong purges;

        NobodysFriend(AtomicLong purges) {
            this.purges = purges;
        }

        @Override
        public void committed(long sequence) {}

        @Override
        public void removed(
                long sequence,
                byte[] subject,
                int subjectOffset,
                int subjectLength,
                long bytes,
                @Nullable MissCause cause) {}

        @Override
        public void purged(byte[] filter, long fromSequence, long toSequence, long first, MissCause cause) {
            purges.incrementAndGet();
        }

        @Override
        public boolean isInterestedIn(byte[] subject, int offset, int length) {
            return false;
        }

        @Override
        public boolean needs(long sequence) {
            return false;
        }

        @Override
        public void streamUpdated() {}

        @Override
        public void streamClosed(boolean deleted) {}
    }
}
