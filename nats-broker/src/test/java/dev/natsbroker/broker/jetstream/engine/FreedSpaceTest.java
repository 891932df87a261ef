package dev.natsbroker.broker.jetstream.engine;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.SimulatedDisk;
import dev.natsbroker.broker.jetstream.journal.JournalOptions;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.file.lsm.DiskIndexOptions;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import dev.natsbroker.broker.runtime.ManualClock;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** After a minute of rest, the files of streams take at most twice what they store, and 256 KiB each. With the usual size of segments. */
@Tag("full")
class FreedSpaceTest {

    private static final int BLOCK_BYTES = 4096;
    private static final JournalOptions JOURNAL = JournalOptions.DEFAULTS.forDiskOf(0);

    private final ManualClock clock = new ManualClock(Instant.parse("2026-11-25T12:00:00Z"));
    private final List<EngineLife.Heard> heard = new ArrayList<>();
    private EngineLife.Shape shape = new EngineLife.Shape(1, true, JOURNAL, FileStoreOptions.DEFAULT);
    private SimulatedDisk disk = new SimulatedDisk(1);
    private EngineLife server = new EngineLife(disk, clock, shape, 1, heard::add);
    private long unsettledBytes;

    private void start() throws IOException {
        disk.createDirectories(EngineLife.STORE);
        disk.syncDirectory(EngineLife.STORE.getParent());
        server = new EngineLife(disk, clock, shape, 1, heard::add);
        server.start();
    }

    private void cutPower() throws IOException {
        disk = disk.image(true);
        start();
    }

    private void ask(String request, String body) {
        server.settle();
        heard.clear();
        server.publish("$JS.API." + request, "_R.1", "", body.replace('\'', '"'));
        server.settle();
        assertThat(heard.get(0).payload()).doesNotContain("error");
    }

    private void create(String name, String more) {
        ask("STREAM.CREATE." + name, "{'name':'" + name + "','subjects':['" + name + ".>']" + more + "}");
    }

    private void publish(String subject, int count, int bytes) {
        for (int i = 0; i < count; i++) {
            server.publish(subject, null, "", new byte[bytes]);
            unsettledBytes += bytes + 100;
            if (unsettledBytes > 100_000) {
                unsettledBytes = 0;
                server.settle();
            }
        }
    }

    private void rest(int seconds) {
        server.settle();
        for (int i = 0; i < seconds; i++) {
            clock.advance(Duration.ofSeconds(1));
            server.settle();
        }
    }

    private List<StreamStore> stores() {
        return server.served().snapshot().stream()
                .map(entry -> Objects.requireNonNull(entry.stream()).store())
                .toList();
    }

    private void assertBounded(long furtherBytes) throws IOException {
        Map<Path, Long> sizes = new TreeMap<>();
        for (Path path : disk.files(each -> each.toString().contains("streams"))) {
            try (DiskFile file = disk.openExisting(path)) {
                sizes.put(path, (file.size() + BLOCK_BYTES - 1) / BLOCK_BYTES * BLOCK_BYTES);
            }
        }
        long allowed = stores().stream()
                .mapToLong(store -> 2 * store.bytes() + (256 << 10))
                .sum();
        assertThat(sizes.values().stream().mapToLong(size -> size).sum())
                .as("%s", sizes)
                .isLessThanOrEqualTo(allowed + furtherBytes);
    }

    private List<Long> readAll() {
        List<Long> sequences = new ArrayList<>();
        for (StreamStore store : stores()) {
            for (long at = store.nextMatching(SubjectFilter.ALL, 1);
                    at > 0;
                    at = store.nextMatching(SubjectFilter.ALL, at + 1)) {
                assertThat(store.read(at, new StoredMessage())).isTrue();
                sequences.add(at);
            }
        }
        return sequences;
    }

    @AfterEach
    void shouldHaveFreedTheSpaceAndKeptTheMessages() throws IOException {
        rest(10);
        List<Long> kept = readAll();
        rest(50);
        assertBounded(0);
        long operations = disk.operations();
        rest(100);
        assertThat(disk.operations()).as("operations of an idle server").isEqualTo(operations);
        assertThat(readAll()).isEqualTo(kept);
        assertThat(server.troubles).isEmpty();
        cutPower();
        assertThat(readAll()).isEqualTo(kept);
        assertThat(server.troubles).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {200, 64 << 10})
    void shouldFreeWhatLimitsRemove(int bytes) throws IOException {
        start();
        create("A", ",'max_bytes':200000");
        create("B", ",'max_age':5000000000");
        publish("A.a", 1_500_000 / bytes, bytes);
        publish("B.a", 1_000_000 / bytes, bytes);
    }

    @Test
    void shouldFreeWhatAnEarlierRunHasLeft() throws IOException {
        shape = shape.encrypted(true);
        start();
        create("A", "");
        publish("A.a", 50, 30_000);
        ask("STREAM.PURGE.A", "{'keep':2}");
        cutPower();
        cutPower();
    }

    @Test
    void shouldFreeABlobFileOfWhichTheNextSegmentNeedsLittle() throws IOException {
        start();
        create("A", "");
        publish("A.a", 258, 64 << 10);
        ask("STREAM.PURGE.A", "{'keep':1}");
    }

    @Test
    void shouldCompactAgainAfterAFailedWrite() throws IOException {
        start();
        create("A", ",'max_msgs':1");
        publish("A.a", 500, 1000);
        disk.failWrites(path -> path.toString().endsWith(".seg.tmp"));
        rest(30);
        disk.failWrites(path -> false);

        assertThat(server.log).anyMatch(line -> line.contains("Simulated failure to write"));
        assertThat(stores().get(0).damage()).isNull();
        server.troubles.clear();
    }

    @Test
    void shouldFreeWhatIsAcknowledged() throws IOException {
        start();
        create("A", ",'retention':'workqueue'");
        create("B", ",'retention':'interest'");
        publish("B.unwanted", 12_000, 1);
        publish("A.a", 500, 2000);
        ask("CONSUMER.CREATE.A.d", "{'stream_name':'A','config':{'durable_name':'d','ack_policy':'explicit'}}");
        ask("CONSUMER.MSG.NEXT.A.d", "{'batch':500}");
        List.copyOf(heard)
                .subList(1, 500)
                .forEach(job -> server.publish(Objects.requireNonNull(job.reply()), null, "", "+ACK"));
    }

    @Test
    void shouldKeepNoFilesAndNoLargeIndexForAFewOldKeys() throws IOException {
        start();
        create("A", ",'max_msgs_per_subject':1");
        for (int round = 0; round < 40; round++) {
            publish("A.old" + round, 1, 10);
            publish("A.busy", 800, 200);
            rest(25);
        }
    }

    @Test
    void shouldFreeTheListsOfScatteredDeletions() throws IOException {
        start();
        create("A", "");
        publish("A.kept", 1, 1);
        Random random = new Random(1);
        for (int i = 0; i < 200_000; i++) {
            publish("A." + random.nextInt(10), 1, 1);
        }
        publish("A.large", 50, 200_000);
        ask("STREAM.PURGE.A", "{'filter':'A.large'}");
        rest(30);
        for (int i = 0; i < 10; i++) {
            ask("STREAM.PURGE.A", "{'filter':'A." + i + "'}");
        }
    }

    @Test
    void shouldFreeExpiredIdsAndSpilledSubjects() throws IOException {
        shape = new EngineLife.Shape(
                1,
                true,
                JOURNAL,
                new FileStoreOptions(16 << 20, 256 << 10, 48 << 20, 4, new DiskIndexOptions(2 << 20, 4096, 1024, 1)));
        start();
        create("A", ",'duplicate_window':30000000000");
        for (int i = 0; i < 6000; i++) {
            String name = i + "x".repeat(100);
            server.publish("A." + name, null, "NATS/1.0\r\nNats-Msg-Id: " + name + "\r\n\r\n", "");
            if (i % 100 == 0) {
                server.settle();
            }
        }
        ask("STREAM.PURGE.A", "{'keep':10}");
    }

    @Test
    void shouldBoundWhatBusyStreamsKeepTogether() throws IOException {
        start();
        for (int stream = 0; stream < 12; stream++) {
            create("S" + stream, ",'max_msgs':2");
        }
        for (int i = 0; i < 12 * 50; i++) {
            publish("S" + i % 12 + ".a", 1, 64 << 10);
            assertBounded(3L * JOURNAL.fileBytes());
        }
    }
}
