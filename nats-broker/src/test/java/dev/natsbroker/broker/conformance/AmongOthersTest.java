package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.budget.CountedSteps;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ManualClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** An operation on one message or subject takes no more steps among ten times the other subjects, schedules, consumers and connections. */
@Tag("full")
class AmongOthersTest {
    private static final int FEW = 40;
    private static final int REPEATS = 100;

    /** For deeper trees and heaps, and for batches that happen to be cut differently. */
    private static final double TOLERANCE = 1.25;

    private static Function<List<Object>, Map<String, Map<String, Long>>> operations;

    @BeforeAll
    @SuppressWarnings("unchecked") // only types of the JDK are the same on both sides
    static void load() throws ReflectiveOperationException {
        operations = (Function<List<Object>, Map<String, Map<String, Long>>>) CountedSteps.copyOf(Operations.class);
    }

    @ParameterizedTest
    @CsvSource({"file,limits", "memory,limits", "file,workqueue", "file,interest"})
    void shouldTakeNoMoreStepsAmongTenTimesTheOthers(String storage, String retention, @TempDir Path folder) {
        String stream = "'storage':'" + storage + "','retention':'" + retention + "'";

        Map<String, Map<String, Long>> few = operations.apply(List.of(folder.resolve("few"), stream, FEW));
        Map<String, Map<String, Long>> many = operations.apply(List.of(folder.resolve("many"), stream, 10 * FEW));

        SoftAssertions.assertSoftly(softly -> few.forEach((operation, steps) -> {
            Map<String, Long> grown = many.getOrDefault(operation, Map.of());
            softly.assertThat(sum(grown))
                    .as("steps of %s, of which most are added by %s", operation, mostGrown(steps, grown))
                    .isBetween((long) REPEATS, (long) (TOLERANCE * sum(steps)));
        }));
    }

    private static long sum(Map<String, Long> steps) {
        return steps.values().stream().mapToLong(Long::longValue).sum();
    }

    private static List<Map.Entry<String, Long>> mostGrown(Map<String, Long> before, Map<String, Long> after) {
        return after.entrySet().stream()
                .map(type -> Map.entry(type.getKey(), type.getValue() - before.getOrDefault(type.getKey(), 0L)))
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(5)
                .toList();
    }

    /** Takes the store's folder, the stream's fields and the number of others, and returns the steps of each operation. */
    public static final class Operations implements Function<List<Object>, Map<String, Map<String, Long>>> {
        public Operations() {}

        @Override
        public Map<String, Map<String, Long>> apply(List<Object> arguments) {
            try (Crowd crowd = new Crowd((Path) arguments.get(0), (String) arguments.get(1))) {
                IntStream.range(0, (int) arguments.get(2)).forEach(crowd::addOther);
                return crowd.measure();
            }
        }
    }

    private static final class Crowd implements AutoCloseable {
        private final ManualClock clock = new ManualClock(EmbeddedServer.START);
        private final List<JetStreamWire> others = new ArrayList<>();
        private final Map<String, Map<String, Long>> steps = new LinkedHashMap<>();
        private final NatsBroker broker;
        private final JetStreamWire js;

        Crowd(Path store, String stream) {
            BrokerOptions options = BrokerOptions.builder()
                    .host("127.0.0.1")
                    .port(0)
                    .jetStream(jetStream -> jetStream.enabled(true).storeDirectory(store))
                    .build();
            broker = NatsBroker.builder().options(options).clock(clock).start();
            js = new JetStreamWire(broker.port());
            js.stream("S", stream + ",'allow_rollup_hdrs':true,'allow_msg_ttl':true,'allow_msg_schedules':true");
            js.consumer("S", "OWN", "'filter_subject':'S.own.>'");
            js.consumer("S", "SCHEDULES", "'filter_subject':'S.schedule.>'");
        }

        /** A connection with a consumer, which has one message pending and waits for the next; and a schedule. */
        void addOther(int number) {
            JetStreamWire other = new JetStreamWire(broker.port());
            others.add(other);
            other.consumer("S", "C" + number, "'filter_subject':'S.other." + number + "'");
            publish("S.other." + number, "Nats-TTL: 1h");
            other.fetch("S", "C" + number);
            other.pull("S", "C" + number, "{'batch':1}");
            other.listen("other." + number + ".>");
            publish("S.schedule.other" + number, "Nats-Schedule: @every 1h", "Nats-Schedule-Target: S.other.due");
        }

        Map<String, Map<String, Long>> measure() {
            List<JetStreamWire.Message> fetched = new ArrayList<>();
            LoopTurns.await(broker);
            clock.advance(Duration.ofSeconds(3)); // past the first PING of each connection
            LoopTurns.await(broker);
            int core = js.listen("core.*");
            repeat("core publish", i -> {
                js.post("core." + i, "");
                js.next(core);
            });
            repeat("publish", i -> publish("S.own." + i));
            repeat("delivery", i -> fetched.add(js.fetch("S", "OWN")));
            repeat("nak", i -> js.ack(fetched.get(i), "-NAK"));
            repeat("ack", i -> js.ack(fetched.get(i), "+ACK"));
            long first = publishEach("S.own.deleted.");
            repeat("delete", i -> succeed("MSG.DELETE", "{'no_erase':true,'seq':" + (first + i) + "}"));
            publishEach("S.own.");
            repeat("rollup", i -> publish("S.own." + i, "Nats-Rollup: sub"));
            repeat("purge", i -> succeed("PURGE", "{'filter':'S.own." + i + "'}"));
            repeat("purge of nothing", i -> succeed("PURGE", "{'filter':'S.own." + i + "'}"));
            measureTimers();
            return steps;
        }

        private void measureTimers() {
            repeat("publish with a TTL", i -> publish("S.own.brief." + i, "Nats-TTL: 1s"));
            long last = js.state("S").path("last_seq").asLong();
            steps.put("expiry", CountedSteps.during(() -> {
                clock.advance(Duration.ofMillis(1500));
                Await.until("the expiry", () -> js.stored("S", last).status().startsWith("404"));
            }));
            String due = "Nats-Schedule: @at " + EmbeddedServer.START.plusSeconds(6);
            repeat("schedule", i -> publish("S.schedule.own" + i, due, "Nats-Schedule-Target: S.own.due"));
            int pull = js.pull("S", "OWN", "{'batch':" + REPEATS + "}");
            steps.put("due schedule", CountedSteps.during(() -> {
                clock.advance(Duration.ofMillis(1600));
                IntStream.range(0, REPEATS).forEach(i -> js.next(pull));
            }));
        }

        private void repeat(String operation, IntConsumer once) {
            steps.put(
                    operation,
                    CountedSteps.during(() -> IntStream.range(0, REPEATS).forEach(once)));
        }

        /** Returns the first sequence. */
        private long publishEach(String prefix) {
            IntStream.range(0, REPEATS).forEach(i -> publish(prefix + i));
            return js.state("S").path("last_seq").asLong() - REPEATS + 1;
        }

        private void publish(String subject, String... headers) {
            assertThat(js.publish(subject, "", headers)).doesNotContain("error");
        }

        private void succeed(String request, String body) {
            assertThat(js.api("STREAM." + request + ".S", body)).contains("\"success\":true");
        }

        @Override
        public void close() {
            others.forEach(JetStreamWire::close);
            js.close();
            broker.stop();
        }
    }
}
