package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.journal.JournalOptions;
import dev.natsbroker.broker.jetstream.journal.LogSource;
import dev.natsbroker.broker.jetstream.journal.MemoryLogs;
import dev.natsbroker.broker.jetstream.journal.SyncPolicy;
import dev.natsbroker.broker.jetstream.store.file.FileStoreOptions;
import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.broker.runtime.Seeds;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The streams of one lane are thrown away and recovered while those of another lane are served. */
class LogRestartTest {
    private static final EngineLife.Shape SHAPE = new EngineLife.Shape(
            2,
            true,
            new JournalOptions(1 << 13, 2048, 1024, 4, 1, SyncPolicy.ALWAYS, Duration.ofSeconds(1)),
            new FileStoreOptions(4096, 1024, 1 << 16, 2));

    private final ManualClock clock = new ManualClock(Instant.parse("2026-11-25T12:00:00Z"));
    private final List<EngineLife.Heard> heard = new ArrayList<>();
    private final SimulatedDisk disk = new SimulatedDisk(1);

    private EngineLife start(UnaryOperator<LogSource> logs) throws IOException {
        disk.createDirectories(EngineLife.STORE);
        disk.syncDirectory(EngineLife.STORE.getParent());
        EngineLife server = new EngineLife(disk, clock, SHAPE, 1, heard::add, logs);
        server.start();
        server.listenToPushes();
        for (String name : List.of("A", "B")) {
            ask(server, "$JS.API.STREAM.CREATE." + name, config(name));
        }
        return server;
    }

    private static String config(String name) {
        return "{\"name\":\"" + name + "\",\"subjects\":[\"" + name + "\"],\"storage\":\"file\"}";
    }

    private String ask(EngineLife server, String subject, String payload) {
        heard.clear();
        server.publish(subject, "_R.1", "", payload);
        server.settle();
        return heard.isEmpty() ? "" : heard.get(0).payload();
    }

    private static int laneOf(EngineLife server, String stream) {
        var lane = Objects.requireNonNull(entry(server, stream).stream())
                .services()
                .lane();
        return Integer.parseInt(lane.toString().substring("nats-js-".length()));
    }

    private static StreamEntry entry(EngineLife server, String stream) {
        return server.served().snapshot().stream()
                .filter(each -> each.name().equals(stream))
                .findFirst()
                .orElseThrow();
    }

    private static String consumer(String stream, String more) {
        return "{\"stream_name\":\"" + stream
                + "\",\"config\":{\"durable_name\":\"C\",\"name\":\"C\",\"ack_policy\":\"explicit\"" + more + "}}";
    }

    /** What the account uses. */
    private String usage(EngineLife server) {
        String info = ask(server, "$JS.API.INFO", "");
        return info.substring(0, info.indexOf("\"api\""));
    }

    private static void moveUntil(EngineLife server, CompletableFuture<?> done) {
        server.settle();
        assertThat(done).isCompleted();
    }

    @Test
    void shouldRecoverTheStreamsOfAnAccountThatHasLostJetStream() throws IOException {
        // given
        EngineLife server = start(UnaryOperator.identity());
        ask(server, "A", "a1");
        ask(server, "B", "b1");
        int lane = laneOf(server, "A");
        server.disable();
        assertThat(ask(server, "$JS.API.STREAM.CREATE.A", config("A"))).contains("10039");

        // when
        moveUntil(server, server.restart(lane));
        server.enable();

        // then
        assertThat(ask(server, "A", "a2")).contains("\"seq\":2");
        assertThat(ask(server, "B", "b2")).contains("\"seq\":2");
    }

    @Test
    void shouldGoOnWithStreamsAndConsumers() throws IOException {
        // given
        EngineLife server = start(UnaryOperator.identity());
        for (int i = 1; i <= 40; i++) {
            assertThat(ask(server, "A", "a" + i)).contains("\"seq\":" + i);
        }
        ask(server, "$JS.API.CONSUMER.CREATE.A.C", consumer("A", ""));
        assertThat(ask(server, "$JS.API.CONSUMER.MSG.NEXT.A.C", "1")).isEqualTo("a1");
        String before = usage(server);

        // when
        CompletableFuture<Void> done = server.restart(laneOf(server, "A"));
        moveUntil(server, done);

        // then
        assertThat(usage(server)).isEqualTo(before).contains("\"consumers\":1");
        assertThat(ask(server, "$JS.API.STREAM.INFO.A", "")).contains("\"messages\":40", "\"consumer_count\":1");
        assertThat(ask(server, "$JS.API.CONSUMER.MSG.NEXT.A.C", "1")).isEqualTo("a2");
        assertThat(ask(server, "A", "a41")).contains("\"seq\":41");
        assertThat(server.troubles).isEmpty();
    }

    @Test
    void shouldServeTheOtherLaneMeanwhile() throws IOException {
        // given
        EngineLife server = start(UnaryOperator.identity());
        ask(server, "A", "a1");
        CompletableFuture<Void> done = server.restart(laneOf(server, "A"));
        server.moveLanes(); // what follows needs the device

        // when
        heard.clear();
        server.publish("$JS.API.STREAM.INFO.A", "_R.info", "", "");
        server.publish("$JS.API.STREAM.MSG.GET.B", "_R.get", "", "{\"seq\":7}");
        server.moveLanes();

        // then
        assertThat(done).isNotDone();
        assertThat(heard).extracting(EngineLife.Heard::subject).containsExactly("_R.get");
        moveUntil(server, done);
        assertThat(heard).extracting(EngineLife.Heard::subject).containsExactly("_R.get", "_R.info");
        assertThat(heard.get(1).payload()).contains("\"messages\":1");
    }

    @Test
    void shouldDeliverToSubscribersAgain() throws IOException {
        // given
        EngineLife server = start(UnaryOperator.identity());
        ask(server, "$JS.API.CONSUMER.CREATE.A.C", consumer("A", ",\"deliver_subject\":\"_P.1\""));
        ask(server, "A", "a1");

        // when
        moveUntil(server, server.restart(laneOf(server, "A")));
        heard.clear();
        server.publish("A", null, "", "a2");
        server.settle();

        // then
        assertThat(heard).extracting(EngineLife.Heard::payload).containsExactly("a2");
    }

    /** Not done by the server itself: a real device may hide more than this one does. */
    @Test
    void shouldRecoverWhatWasDurableWhenTheJournalHasFailed() throws IOException {
        // given
        EngineLife server = start(UnaryOperator.identity());
        for (int i = 1; i <= 5; i++) {
            ask(server, "A", "a" + i);
        }
        disk.failForce(1);
        assertThat(ask(server, "A", "lost")).contains("\"err_code\":10077");
        assertThat(server.hasFailed()).isTrue();
        assertThat(ask(server, "B", "b1")).contains("\"seq\":1");

        // when
        moveUntil(server, server.restart(laneOf(server, "A")));

        // then
        assertThat(server.hasFailed()).isFalse();
        String next = ask(server, "A", "a6");
        assertThat(next).containsAnyOf("\"seq\":6", "\"seq\":7"); // what was refused may have been written
        assertThat(ask(server, "$JS.API.STREAM.MSG.GET.A", "{\"seq\":5}")).contains("\"seq\":5");
    }

    @Test
    void shouldAnswerWhenTheRecoveryFails() throws IOException {
        // given
        EngineLife server = start(UnaryOperator.identity());
        ask(server, "A", "a1");
        int lane = laneOf(server, "A");
        disk.failReads(path -> path.toString().contains("lane-" + lane));

        // when
        CompletableFuture<Void> done = server.restart(lane);
        server.settle();

        // then
        assertThat(done).isCompletedExceptionally();
        assertThat(server.hasFailed()).isTrue();
        assertThat(ask(server, "$JS.API.STREAM.INFO.A", "")).contains("\"messages\":1");
        assertThat(ask(server, "$JS.API.STREAM.PURGE.A", "")).contains("\"err_code\":10077");
        assertThat(ask(server, "B", "b1")).contains("\"seq\":1");
    }

    /** Memory streams of the lane have no log. */
    @Test
    void shouldLeaveMemoryStreamsAlone() throws IOException {
        // given
        EngineLife server = start(UnaryOperator.identity());
        for (String name : List.of("M", "N")) {
            ask(server, "$JS.API.STREAM.CREATE." + name, config(name).replace("file", "memory"));
            ask(server, name, "1");
        }

        // when
        moveUntil(server, server.restart(0));
        moveUntil(server, server.restart(1));

        // then
        assertThat(ask(server, "M", "2")).contains("\"seq\":2");
        assertThat(ask(server, "N", "2")).contains("\"seq\":2");
    }

    @Test
    void shouldSurviveAKillAfterARestart() throws IOException {
        // given
        EngineLife server = start(UnaryOperator.identity());
        ask(server, "A", "a1");
        ask(server, "B", "b1");
        moveUntil(server, server.restart(laneOf(server, "A")));
        ask(server, "A", "a2");
        ask(server, "B", "b2");

        // when
        EngineLife next = new EngineLife(disk.image(true), clock, SHAPE, 1, heard::add);
        next.start();

        // then
        assertThat(next.troubles).isEmpty();
        assertThat(ask(next, "$JS.API.STREAM.INFO.A", "")).contains("\"messages\":2");
        assertThat(ask(next, "$JS.API.STREAM.INFO.B", "")).contains("\"messages\":2");
    }

    /** As when a server loses the leadership of a replicated log again and again. */
    @Test
    @Tag("sweep")
    void shouldKeepWhatWasAcknowledgedWhenLogsLoseTheRest() throws IOException {
        long[] seeds = Seeds.sweep(1, 30).toArray();
        int losses = 0;
        for (long seed : seeds) {
            losses += loseAndRecover(seed);
        }
        assertThat(losses).isGreaterThanOrEqualTo(seeds.length);
    }

    private int loseAndRecover(long seed) throws IOException {
        Random random = new Random(seed);
        MemoryLogs logs = new MemoryLogs(seed, 12);
        SimulatedDisk own = new SimulatedDisk(seed);
        own.createDirectories(EngineLife.STORE);
        TreeMap<String, String> acknowledged = new TreeMap<>();
        List<String> sent = new ArrayList<>();
        EngineLife server = new EngineLife(
                own,
                clock,
                SHAPE,
                seed,
                answer -> {
                    if (answer.payload().startsWith("{\"stream\"")) {
                        String sequence = answer.payload().replaceAll("\\D", "");
                        String name = answer.payload().contains("\"A\"") ? "A" : "B";
                        String message =
                                sent.get(Integer.parseInt(answer.subject().substring("_R.".length())));
                        assertThat(acknowledged.put(name + ' ' + sequence, message))
                                .as("seed " + seed)
                                .isNull();
                    }
                },
                journals -> logs);
        server.start();
        for (String name : List.of("A", "B")) {
            while (server.served().snapshot().stream()
                    .noneMatch(each -> each.name().equals(name))) {
                server.publish("$JS.API.STREAM.CREATE." + name, "_R.x", "", config(name));
                server.settle();
            }
        }
        for (int i = 0; i < 200; i++) {
            String name = random.nextBoolean() ? "A" : "B";
            sent.add("m" + i);
            server.publish(name, "_R." + i, "", "m" + i);
            server.publish(
                    "$JS.API.STREAM.MSG.GET." + name, "_R.x", "", "{\"seq\":" + (1 + random.nextInt(i + 1)) + "}");
            for (int j = random.nextInt(4); j > 0; j--) {
                server.moveLanes();
                server.moveDevice(random);
            }
        }
        server.settle();
        acknowledged.forEach((place, message) -> {
            String[] parts = place.split(" ");
            assertThat(payload(server, parts[0], Long.parseLong(parts[1])))
                    .as("seed " + seed + ", " + place)
                    .isEqualTo(message);
        });
        assertThat(acknowledged).as("seed " + seed).isNotEmpty();
        return logs.losses();
    }

    private static String payload(EngineLife server, String stream, long sequence) {
        var store = Objects.requireNonNull(entry(server, stream).stream()).store();
        return Objects.requireNonNull(MessageView.of(store, sequence)).payload();
    }
}
