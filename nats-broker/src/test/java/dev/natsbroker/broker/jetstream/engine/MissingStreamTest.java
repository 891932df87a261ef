package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.disk.Folders;
import dev.natsbroker.broker.disk.SideBySide.Work;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.blob.BlobOptions;
import dev.natsbroker.broker.jetstream.journal.JournalOptions;
import dev.natsbroker.broker.jetstream.journal.SyncPolicy;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import dev.natsbroker.broker.runtime.ManualClock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a crash, the server starts without the directory of a stream, as when its volume is mounted late. */
class MissingStreamTest {
    private static final Path ROOT = EngineLife.STORE.resolve("jetstream");
    private static final Path STREAM = ROOT.resolve("accounts/+a/streams/orders");
    private static final Path KEPT = ROOT.resolve("journal-kept-0");
    private static final Path AWAY = EngineLife.STORE.resolve("away");

    private final ManualClock clock = new ManualClock(Instant.parse("2026-11-25T12:00:00Z"));
    private final List<EngineLife.Heard> heard = new ArrayList<>();
    private EngineLife.Shape shape = new EngineLife.Shape(
            1,
            true,
            new JournalOptions(1 << 16, 4096, 1024, 4, 1, SyncPolicy.ALWAYS, Duration.ofSeconds(1)),
            FileStoreOptions.DEFAULT);
    private SimulatedDisk disk = new SimulatedDisk(1);
    private EngineLife server = new EngineLife(disk, clock, shape, 0, heard::add);
    private int starts;

    private void start() throws IOException {
        server.close();
        server = new EngineLife(disk, clock, shape, ++starts, heard::add);
        server.start();
    }

    private void crash() {
        disk = disk.image(true);
    }

    private String ask(String subject, String payload) {
        heard.clear();
        server.publish(subject, "_R.1", "", payload.replace('\'', '"'));
        server.settle();
        return heard.get(0).payload().replace('"', '\'');
    }

    private void move(Path from, Path to) throws IOException {
        disk.move(from, to);
        Folders.sync(disk, EngineLife.STORE);
    }

    private List<Path> keptFiles() {
        return disk.files(path -> path.startsWith(KEPT));
    }

    /** Ten messages, and a consumer that has acknowledged the first. Only the journal has them. */
    private void fill() throws IOException {
        Folders.make(disk, EngineLife.STORE);
        start();
        ask("$JS.API.STREAM.CREATE.orders", "{'name':'orders'}");
        for (int i = 1; i <= 10; i++) {
            ask("orders", "secret-" + i + "x".repeat(2000));
        }
        ask(
                "$JS.API.CONSUMER.CREATE.orders.c",
                "{'stream_name':'orders','config':{'durable_name':'c','ack_policy':'explicit'}}");
        ask("$JS.API.CONSUMER.MSG.NEXT.orders.c", "1");
        ask(Objects.requireNonNull(heard.get(0).reply()), "+ACK");
    }

    private void startWithout(Path directory) throws IOException {
        fill();
        crash();
        move(directory, AWAY);
        start();
    }

    private void startWith(Path directory) throws IOException {
        crash();
        Folders.remove(disk, directory);
        move(AWAY, directory);
        start();
    }

    private void assertComplete() {
        assertThat(server.troubles).isEmpty();
        assertThat(ask("$JS.API.STREAM.INFO.orders", "")).contains("'messages':10,", "'last_seq':10,");
        assertThat(ask("$JS.API.CONSUMER.INFO.orders.c", "")).contains("'num_ack_pending':0,", "'num_pending':9");
        assertThat(ask("$JS.API.CONSUMER.MSG.NEXT.orders.c", "1")).startsWith("secret-2x");
    }

    @ParameterizedTest
    @ValueSource(strings = {"accounts/+a/streams/orders", "accounts/+a", "accounts"})
    void shouldKeepItsChangesThroughSeveralStarts(String directory) throws IOException {
        startWithout(ROOT.resolve(directory));
        server.stop();
        start();
        assertThat(keptFiles()).hasSize(1);
        assertThat(server.log)
                .anyMatch(line -> line.contains("(10 messages, the first on 'orders') are kept in "
                        + keptFiles().get(0)));

        startWith(ROOT.resolve(directory));

        assertComplete();
        assertThat(keptFiles()).isEmpty();
    }

    @Test
    void shouldKeepThemWhileItIsUnreadable() throws IOException {
        fill();
        crash();
        disk.delete(STREAM.resolve("stream.copy"));
        move(STREAM.resolve("stream.meta"), AWAY);
        start();

        startWith(STREAM.resolve("stream.meta"));

        assertComplete();
    }

    @Test
    void shouldEncryptThem() throws IOException {
        shape = shape.encrypted(true);
        startWithout(STREAM);
        assertThat(disk.read(keptFiles().get(0)))
                .asString(StandardCharsets.ISO_8859_1)
                .doesNotContain("secret");

        startWith(STREAM);

        assertComplete();
    }

    @Test
    void shouldNotChangeTheKeyWithoutIt() throws IOException {
        startWithout(STREAM);
        crash();
        shape = shape.encrypted(true);

        assertThatThrownBy(this::start)
                .hasMessageContainingAll(
                        "a stream is missing", keptFiles().get(0).toString());

        shape = shape.encrypted(false);
        startWith(STREAM);
        crash();
        shape = shape.encrypted(true);
        start();
        assertComplete();
    }

    @Test
    void shouldKeepMessagesOfBlobFiles() throws IOException {
        shape = shape.withBlobs(new BlobOptions(512, 512, 512, 8192, 4));
        fill();
        assertThat(disk.files(path -> path.toString().endsWith(".blob"))).isNotEmpty();
        crash();
        move(STREAM, AWAY);
        start();

        startWith(STREAM);

        assertComplete();
    }

    @Test
    void shouldNotMixItWithANewStreamOfItsName() throws IOException {
        startWithout(STREAM);
        ask("$JS.API.STREAM.CREATE.orders", "{'name':'orders'}");
        crash();
        start();
        assertThat(ask("orders", "new")).contains("'seq':1}");

        startWith(STREAM);

        assertComplete();
        assertThat(server.log).anyMatch(line -> line.contains("(1 messages, the first on 'orders') are kept"));
    }

    @Test
    void shouldLeaveItsMountPoint() throws IOException {
        startWithout(STREAM);
        Folders.make(disk, STREAM);

        crash();
        start();

        assertThat(disk.isDirectory(STREAM)).isTrue();
        assertThat(server.troubles).isEmpty();
    }

    @Test
    void shouldForgetItWhenTheOperatorDeletesTheFile() throws IOException {
        startWithout(STREAM);

        disk.delete(keptFiles().get(0));
        server.stop();
        start();

        assertThat(server.log).noneMatch(line -> line.contains("missing"));
    }

    @Test
    void shouldUseNoSequenceTwiceIfTheFileIsDamaged() throws IOException {
        startWithout(STREAM);
        disk.flipBit(keptFiles().get(0), 11_000, 1);

        startWith(STREAM);

        assertThat(server.troubles).anyMatch(line -> line.contains("everything after message 5 may be lost"));
        assertThat(ask("orders", "new")).matches(".*'seq':\\d{7}.*");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldNotReplayThemAfterAnEarlierReleaseHasContinuedTheStream(boolean stops) throws IOException {
        startWithout(STREAM);
        Path unseen = EngineLife.STORE.resolve("unseen");
        move(KEPT, unseen);
        startWith(STREAM);
        ask("orders", "new");
        if (stops) {
            server.stop();
        }
        crash();
        move(unseen, KEPT);

        start();

        assertThat(ask("$JS.API.STREAM.INFO.orders", "")).contains("'messages':1,", "'consumer_count':0");
        assertThat(server.troubles)
                .singleElement()
                .asString()
                .contains(keptFiles().get(0) + " cannot be replayed");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldKeepNothingOfADeletedStream(boolean cutsPower) throws IOException {
        fill();
        crash();

        crashAtEachMoment(
                cutsPower,
                () -> {
                    start();
                    ask("orders", "last");
                },
                () -> {
                    server.publish("$JS.API.STREAM.DELETE.orders", "_R.1", "", "");
                    server.settle();
                    assertThat(disk.list(Objects.requireNonNull(STREAM.getParent())))
                            .isEmpty();
                },
                this::start);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldSurviveACrashWhileItKeepsThem(boolean cutsPower) throws IOException {
        fill();
        crash();

        crashAtEachMoment(cutsPower, () -> move(STREAM, AWAY), this::start, () -> {
            startWith(STREAM);
            assertComplete();
        });
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldSurviveACrashWhileItReplaysThem(boolean cutsPower) throws IOException {
        startWithout(STREAM);
        crash();

        crashAtEachMoment(cutsPower, () -> move(AWAY, STREAM), this::start, () -> {
            start();
            assertComplete();
        });
    }

    /** In the end, nothing is kept. */
    private void crashAtEachMoment(boolean cutsPower, Work before, Work interrupted, Work after) throws IOException {
        SimulatedDisk original = disk;
        boolean wasInterrupted = true;
        for (int moment = 0; wasInterrupted; moment++) {
            disk = original.copy();
            before.run();
            disk.takeImageAfter(moment, cutsPower);
            interrupted.run();
            wasInterrupted = disk.isImageTaken();
            disk = disk.image(cutsPower);
            after.run();
            assertThat(keptFiles()).as("after operation %d", moment).isEmpty();
        }
    }
}
