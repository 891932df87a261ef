package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.blob.BlobOptions;
import dev.natsbroker.broker.jetstream.journal.JournalOptions;
import dev.natsbroker.broker.jetstream.journal.SyncPolicy;
import dev.natsbroker.broker.jetstream.store.file.lsm.DiskIndexOptions;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import dev.natsbroker.broker.jetstream.stream.TestProducer;
import dev.natsbroker.broker.runtime.ManualClock;
import dev.natsbroker.broker.runtime.Sweep;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The disk fills at a random moment of a burst: each publish gets exactly one answer. */
@Tag("full")
class PublishesInFlightTest {

    private final ManualClock clock = new ManualClock(Instant.parse("2026-11-25T12:00:00Z"));
    private final SimulatedDisk disk = new SimulatedDisk(1);
    private final Map<String, List<String>> answers = new TreeMap<>();
    private EngineLife server = serverOf(new Random(1), 1);
    private int streams;

    private EngineLife serverOf(Random random, int lanes) {
        EngineLife.Shape shape = new EngineLife.Shape(
                        lanes,
                        random.nextInt(4) > 0,
                        new JournalOptions(1 << 16, 1 << 13, 1 << 12, 4, 2, SyncPolicy.ALWAYS, Duration.ofSeconds(1)),
                        new FileStoreOptions(1 << 16, 1 << 12, 1 << 20, 2, DiskIndexOptions.DEFAULT))
                .withBlobs(random.nextBoolean() ? BlobOptions.NONE : new BlobOptions(500, 500, 0, 1 << 14, 8));
        return new EngineLife(
                disk,
                clock,
                shape,
                1,
                heard -> Objects.requireNonNull(answers.get(heard.subject())).add(heard.payload()));
    }

    private void start(Random random, int streamsMax) throws IOException {
        disk.createDirectories(EngineLife.STORE);
        disk.syncDirectory(EngineLife.STORE.getParent());
        server = serverOf(random, 1 + random.nextInt(3));
        server.start();
        streams = 1 + random.nextInt(streamsMax);
        for (int i = 0; i < streams; i++) {
            send(
                    "$JS.API.STREAM.CREATE.S" + i,
                    "{\"name\":\"S" + i + "\",\"allow_atomic\":true,\"allow_rollup_hdrs\":true}");
            server.settle();
        }
        letTimePass(1);
    }

    private List<String> send(String subject, String payload, String... headers) {
        return send("_R." + answers.size(), subject, payload, List.of(headers));
    }

    private List<String> send(String reply, String subject, String payload, List<String> headers) {
        List<String> heard = new ArrayList<>();
        answers.put(reply, heard);
        server.publish(
                subject,
                reply,
                headers.isEmpty() ? "" : "NATS/1.0\r\n" + String.join("\r\n", headers) + "\r\n\r\n",
                payload);
        return heard;
    }

    private void sendAnyKind(Random random, String stream, String payload) {
        switch (random.nextInt(20)) {
            case 0 -> send(stream, payload, "Nats-Msg-Id: " + answers.size() / 100);
            case 1 -> send(stream, payload, "Nats-Expected-Last-Sequence: 1");
            case 2 -> send(stream, payload, "Nats-Rollup: all");
            case 3 -> {
                String batch = "Nats-Batch-Id: " + answers.size();
                send(stream, payload, batch, "Nats-Batch-Sequence: 1");
                send(stream, payload, batch, "Nats-Batch-Sequence: 2", "Nats-Batch-Commit: 1");
            }
            case 4 -> send(new TestProducer("_R.", answers.size()).open(), stream, payload, List.of());
            default -> send(stream, payload);
        }
    }

    /** @param isRivalled whether another program takes all space that becomes free */
    private void burst(Random random, boolean isRivalled) {
        int bytes = List.of(1, 100, 2000, 10_000).get(random.nextInt(4));
        int window = 1 + random.nextInt(20_000 / (bytes + 40) + 10);
        disk.fillAfter(random.nextInt(300));
        for (int roundsLeft = 3; roundsLeft > 0; roundsLeft -= disk.isFilled() ? 1 : 0) {
            for (int i = 0; i < window; i++) {
                String stream = "S" + random.nextInt(streams);
                if (isRivalled) {
                    sendAnyKind(random, stream, "x".repeat(bytes));
                } else {
                    send(stream, "x".repeat(bytes));
                }
            }
            for (int steps = random.nextInt(10); steps >= 0; steps--) {
                server.moveLanes();
                server.moveDevice(random);
                if (isRivalled && disk.isFilled()) {
                    disk.capacity(0);
                }
            }
        }
    }

    private void letTimePass(int seconds) {
        server.settle();
        for (int i = 0; i < 4 * seconds; i++) {
            clock.advance(Duration.ofMillis(250));
            server.settle();
        }
    }

    private void assertAnsweredOnce() {
        assertThat(answers.values().stream().filter(heard -> heard.size() != 1).count())
                .as("publishes without exactly one answer")
                .isZero();
    }

    private void assertAnswersAndGoesOn() {
        letTimePass(2);
        assertAnsweredOnce();
        disk.capacity(Long.MAX_VALUE);
        letTimePass(5);
        List<String> again = send("S0", "again");
        letTimePass(1);
        assertThat(again).singleElement().asString().doesNotContain("error");
        assertAnsweredOnce();
        assertThat(server.troubles).isEmpty();
    }

    @Sweep(20)
    void shouldAnswerEachWithTheReserve(long seed) throws IOException {
        Random random = new Random(seed);
        start(random, 3);

        burst(random, false);

        assertAnswersAndGoesOn();
    }

    /** In these histories an index file, a repeated write of the journal, or the zeros of another lane could take the reserve. */
    @ParameterizedTest
    @ValueSource(longs = {8, 27, 52})
    void shouldSpendTheReserveOnThePublishesInFlight(long seed) throws IOException {
        shouldAnswerEachWithTheReserve(seed);

        assertThat(answers.values().stream()
                        .filter(heard -> heard.get(0).contains("\"err_code\":10008"))
                        .count())
                .as("unknown outcomes")
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(longs = {2, 3})
    void shouldNotCallAnUnknownOutcomeAFailure(long seed) throws IOException {
        shouldAnswerEachWithoutTheReserve(seed);

        assertThat(answers.values().stream().flatMap(List::stream))
                .filteredOn(answer -> answer.contains("may still be stored"))
                .isNotEmpty()
                .allMatch(answer -> answer.contains("\"err_code\":10008"));
    }

    @Test
    void shouldNameAQuota() throws IOException {
        Random random = new Random(1);
        start(random, 1);
        disk.reportQuota();

        burst(random, true);
        letTimePass(2);
        List<String> refusal = send("S0", "x".repeat(10_000));
        letTimePass(2);

        assertThat(refusal).singleElement().asString().contains("10023", "Disk quota exceeded");
        assertThat(server.log)
                .anyMatch(line -> line.contains("Disk quota exceeded"))
                .noneMatch(line -> line.contains("is full"));
    }

    @Sweep(20)
    void shouldAnswerEachWithoutTheReserve(long seed) throws IOException {
        Random random = new Random(seed);
        start(random, 8);

        burst(random, true);

        assertAnswersAndGoesOn();
    }
}
