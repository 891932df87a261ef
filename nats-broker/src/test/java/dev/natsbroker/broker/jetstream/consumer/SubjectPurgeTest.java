package dev.natsbroker.broker.jetstream.consumer;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import dev.natsbroker.broker.jetstream.model.DeliverPolicy;
import dev.natsbroker.broker.jetstream.model.RetentionPolicy;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.store.memory.MemoryStreamStore;
import dev.natsbroker.broker.jetstream.stream.LaneFixture.Received;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A purge of one subject has the effects of any purge, and looks at nothing else. */
class SubjectPurgeTest {
    private static final int SUBJECTS = 5;

    static LongStream seeds() {
        return LongStream.rangeClosed(1, 24);
    }

    /** The filter with a wildcard matches the same messages, and takes the general way. */
    @ParameterizedTest
    @MethodSource("seeds")
    void shouldLeaveConsumersAsAPurgeWithAWildcardDoes(long seed) {
        assertThat(history(seed, ".x")).as("seed %d", seed).isEqualTo(history(seed, ".*"));
    }

    private static List<String> history(long seed, String lastToken) {
        Random random = new Random(seed);
        List<String> seen = new ArrayList<>();
        List<Received> unacknowledged = new ArrayList<>();
        try (ConsumerFixture fixture = new ConsumerFixture()) {
            for (int i = 0; i < 20; i++) {
                fixture.publish("s." + random.nextInt(SUBJECTS) + ".x", "old");
            }
            List<Consumer> consumers = List.of(
                    fixture.create("C0", c -> c),
                    fixture.create("C1", c -> c.filterSubject("s.1.x")),
                    fixture.create("C2", c -> c.filterSubjects(List.of("s.2.x", "s.3.x"))),
                    fixture.create("C3", c -> c.filterSubject("s.*.x").deliverPolicy(DeliverPolicy.LAST_PER_SUBJECT)));
            for (int step = 0; step < 150; step++) {
                String subject = "s." + random.nextInt(SUBJECTS);
                switch (random.nextInt(8)) {
                    case 0 -> {
                        long below = random.nextBoolean() ? 0 : 2 + random.nextInt(20 + step / 2);
                        long keep = below == 0 ? random.nextInt(3) : 0;
                        purge(fixture, subject + lastToken, below, keep);
                    }
                    case 1, 2 ->
                        fixture
                                .next("C" + random.nextInt(consumers.size()), "{\"batch\":2,\"no_wait\":true}")
                                .all()
                                .stream()
                                .filter(message -> message.reply() != null)
                                .forEach(message -> {
                                    unacknowledged.add(message);
                                    seen.add(ConsumerFixture.numbers(message).toString());
                                });
                    case 3 -> {
                        if (!unacknowledged.isEmpty()) {
                            fixture.ack(unacknowledged.remove(random.nextInt(unacknowledged.size())), "");
                        }
                    }
                    default -> fixture.publish(subject + ".x", "new");
                }
                consumers.forEach(consumer -> seen.add(describe(fixture, consumer)));
            }
            fixture.restart();
            seen.add(describe(fixture, fixture.consumer()));
        }
        return seen;
    }

    private static String describe(ConsumerFixture fixture, Consumer consumer) {
        return fixture.lane.ask(() -> consumer.info(consumer.config()).toString());
    }

    private static void purge(ConsumerFixture fixture, String filter, long below, long keep) {
        fixture.lane.ask(() -> fixture.stream().operations().purge(filter, below, keep));
    }

    @Test
    void shouldAskTheStoreNoMoreWithTenTimesTheSubjectsAndPendingMessages() {
        assertThat(callsOfAPurgeAmong(900)).isEqualTo(callsOfAPurgeAmong(90)).doesNotContain("countMatching");
    }

    private static List<String> callsOfAPurgeAmong(int subjects) {
        Queue<String> calls = new ConcurrentLinkedQueue<>();
        StreamStore real = new MemoryStreamStore(1);
        StreamStore watched = (StreamStore) Proxy.newProxyInstance(
                StreamStore.class.getClassLoader(), new Class<?>[] {StreamStore.class}, (proxy, method, arguments) -> {
                    calls.add(method.getName());
                    return method.invoke(real, arguments);
                });
        try (ConsumerFixture fixture = new ConsumerFixture(RetentionPolicy.LIMITS, builder -> builder, watched)) {
            for (int i = 0; i < subjects; i++) {
                fixture.publish("s." + i, "state");
            }
            fixture.create(c -> c.filterSubject("s.*"));
            fixture.next(String.valueOf(subjects / 2));
            calls.clear();

            purge(fixture, "s." + (subjects - 1), 0, 0);

            return List.copyOf(calls);
        }
    }

    @Test
    void shouldAllocateNoMoreWithTenTimesTheSchedules() {
        bytesOfAPurgeAmong(10); // loads the classes

        assertThat(bytesOfAPurgeAmong(2_000)).isLessThan(2 * bytesOfAPurgeAmong(200));
    }

    private static long bytesOfAPurgeAmong(int schedules) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        try (ConsumerFixture fixture = new ConsumerFixture(
                RetentionPolicy.LIMITS,
                builder -> builder.allowMsgSchedules(true).allowRollup(true))) {
            for (int i = 0; i < schedules; i++) {
                fixture.lane.publish(
                        "s." + i,
                        null,
                        "NATS/1.0\r\nNats-Schedule: @every 1h\r\nNats-Schedule-Target: s.due\r\n\r\n",
                        "");
            }
            return fixture.lane.ask(() -> {
                long before = threads.getCurrentThreadAllocatedBytes();
                fixture.stream().operations().purge("s." + (schedules - 1), 0, 0);
                long bytes = threads.getCurrentThreadAllocatedBytes() - before;
                assertThat(fixture.stream().store().messages()).isEqualTo(schedules - 1);
                return bytes;
            });
        }
    }
}
