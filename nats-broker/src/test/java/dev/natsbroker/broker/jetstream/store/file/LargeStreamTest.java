package dev.natsbroker.broker.jetstream.store.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.Search;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.Purge;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.SubjectListing;
import dev.natsbroker.broker.jetstream.store.SubjectTotals;
import dev.natsbroker.broker.jetstream.store.file.lsm.DiskIndexOptions;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Subjects and message ids beyond the memory budget: their files, their recovery, and damage to them. */
class LargeStreamTest {
    private static final int KEYS = 2_000;

    private final FileStoreRig rig = new FileStoreRig(3).with(IndexSizes.SMALL);
    private FileStreamStore store = rig.create();

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    private void append(String subject) {
        NewMessage message = new NewMessage();
        message.sequence = store.lastSequence() + 1;
        byte[] id = bytes("id" + message.sequence);
        byte[] headers = bytes("NATS/1.0\r\nNats-Msg-Id: id" + message.sequence + "\r\n\r\n");
        message.subject(bytes(subject), 0, subject.length());
        message.headers(headers, 0, headers.length);
        store.append(message);
        store.ids().put(id, 0, id.length, message.sequence, 0);
    }

    private void appendKeys(int from, int to) {
        IntStream.range(from, to).forEach(key -> append("key." + key));
    }

    private long lastOf(String subject) {
        return store.lastOf(bytes(subject), 0, subject.length());
    }

    private long find(String id) {
        return store.ids().find(bytes(id), 0, id.length());
    }

    private void assertKeys(int count) {
        for (int key = 0; key < count; key++) {
            assertThat(lastOf("key." + key)).isEqualTo(key + 1);
            assertThat(find("id" + (key + 1))).isEqualTo(key + 1);
        }
        assertThat(List.of(store.subjectCount(), store.ids().size())).containsOnly((long) count);
        assertThat(List.of(lastOf("key." + count), find("id0"))).containsOnly(0L);
    }

    private List<Path> files(String directory, String suffix) throws IOException {
        return rig.disk.list(FileStoreRig.DIRECTORY.resolve(directory)).stream()
                .filter(path -> path.toString().endsWith(suffix))
                .toList();
    }

    private void overwrite(Path path, long position) throws IOException {
        try (DiskFile file = rig.disk.openExisting(path)) {
            file.write(ByteBuffer.wrap(bytes("damage")), position);
            file.force();
        }
    }

    @Test
    @Tag("full")
    void shouldStayWithinTheBudgetAndSayThatItIsLarge() {
        AtomicBoolean isLarge = new AtomicBoolean();
        store.whenLarge(() -> isLarge.set(true));
        appendKeys(0, 10);
        assertThat(isLarge).isFalse();

        appendKeys(10, 10 * KEYS);

        assertKeys(10 * KEYS);
        assertThat(isLarge).isTrue();
        assertThat(rig.memory.usedBytes()).isBetween(1L, IndexSizes.SMALL.memoryBytes());
        store.close();
        assertThat(rig.memory.usedBytes()).isZero();
    }

    @Test
    void shouldKeepTheFilesOfASmallStream() throws IOException {
        appendKeys(0, 10);
        rig.checkpoint(store);

        assertThat(files("", ""))
                .extracting(path -> String.valueOf(path.getFileName()))
                .doesNotContain("subjects", "ids");
    }

    @Test
    void shouldOpenWithoutReadingIndexesOfSegmentsOrSpilledIds() throws IOException {
        appendKeys(0, KEYS);
        store.remove(5, false);
        rig.checkpoint(store);
        List<Path> segments = files("msgs", ".seg");
        for (Path path : segments.subList(0, segments.size() - 1)) {
            overwrite(path, 100); // a start that read it would report that
        }
        for (Path path : files("msgs", ".idx")) {
            rig.disk.delete(path);
        }
        overwrite(FileStoreRig.DIRECTORY.resolve("msgs/50.1.ids"), 40);
        rig.disk.syncDirectory(FileStoreRig.DIRECTORY.resolve("msgs"));

        store = rig.crashAndOpen();

        assertThat(store.damage()).isNull();
        assertThat(List.of(store.messages(), store.subjectCount())).containsOnly(KEYS - 1L);
        assertThat(List.of(lastOf("key.4"), lastOf("key.5"), find("id810"))).containsExactly(0L, 6L, 810L);
    }

    @ParameterizedTest
    @ValueSource(strings = {"subjects", "ids"})
    @Tag("full")
    void shouldRebuildAnIndexWithADamagedPage(String index) throws IOException {
        appendKeys(0, KEYS);
        rig.checkpoint(store);
        for (Path path : files(index, ".run")) {
            overwrite(path, 3);
        }
        store = rig.crashAndOpen();

        assertKeys(KEYS);

        assertThat(store.newlyMended()).singleElement().asString().contains("is rebuilt", "is damaged");
        assertThat(store.damage()).isNull();
        rig.checkpoint(store);
        store = rig.crashAndOpen();
        assertKeys(KEYS);
        assertThat(store.newlyMended()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {".manifest", ".run"})
    @Tag("full")
    void shouldRebuildIndexesWhoseFilesAreMissing(String suffix) throws IOException {
        appendKeys(0, KEYS);
        rig.checkpoint(store);
        for (String index : List.of("subjects", "ids")) {
            for (Path path : files(index, suffix)) {
                rig.disk.delete(path);
            }
            rig.disk.syncDirectory(FileStoreRig.DIRECTORY.resolve(index));
        }
        appendKeys(KEYS, KEYS + 100);

        store = rig.crashAndOpen();

        assertKeys(KEYS + 100);
        assertThat(store.damage()).isNull();
    }

    @Test
    void shouldNotListTheSubjectsOfALostSegment() throws IOException {
        appendKeys(0, KEYS);
        rig.checkpoint(store);
        rig.disk.delete(files("msgs", ".seg").get(0));
        rig.disk.syncDirectory(FileStoreRig.DIRECTORY.resolve("msgs"));

        store = rig.crashAndOpen();

        assertThat(store.subjectCount()).isEqualTo(store.messages()).isLessThan(KEYS);
        assertThat(lastOf("key.0")).isZero();
    }

    @Test
    void shouldCompleteACheckpointWhoseRunsNoThreadHasWritten() {
        rig.background = task -> {};
        store = rig.crashAndOpen();
        appendKeys(0, KEYS);
        rig.checkpoint(store);

        store = rig.crashAndOpen();

        assertKeys(KEYS);
    }

    @Test
    void shouldRecognizeTheIdsOfErasedMessagesWithoutStoringThem() {
        for (int key = 0; key < KEYS; key++) {
            append("key");
            if (key % 500 == 199) {
                rig.checkpoint(store);
                store.remove(key + 1, true);
                assertThat(find("id" + (key + 1))).isEqualTo(key + 1);
            }
        }
        rig.checkpoint(store);

        store = rig.crashAndOpen();

        assertThat(IntStream.rangeClosed(1, KEYS)).allMatch(number -> find("id" + number) == number);
        assertThat(List.of("id1200", "id1700"))
                .allMatch(id -> Search.filesWith(id, rig.disk).isEmpty());
    }

    @Test
    void shouldEraseAnExpiredIdThatSharesItsFileWithOthers() {
        appendKeys(0, 3);
        rig.checkpoint(store);
        store.ids().removeFirst();

        store.remove(1, true);
        rig.checkpoint(store);

        assertThat(Search.filesWith("id1", rig.disk)).isEmpty();
        store = rig.crashAndOpen();
        assertThat(List.of(find("id1"), find("id2"), find("id3"))).containsExactly(0L, 2L, 3L);
    }

    @Test
    void shouldExpireSpilledIdsAndDeleteTheirFiles() throws IOException {
        appendKeys(0, KEYS);
        for (int i = 0; i < 1_001; i++) {
            assertThat(store.ids().firstSequence()).isEqualTo(i + 1);
            store.ids().removeFirst();
        }
        rig.checkpoint(store);
        store = rig.crashAndOpen();
        assertThat(List.of(find("id1001"), find("id1002"), store.ids().size())).containsExactly(0L, 1_002L, 999L);
        List<Long> visited = new ArrayList<>();
        assertThat(store.ids().forEach(1_500, 490, (sequence, date, ids, offset, length) -> visited.add(sequence)))
                .isEqualTo(1_990);
        assertThat(visited).isEqualTo(LongStream.range(1_500, 1_990).boxed().toList());

        while (store.ids().size() > 0) {
            store.ids().removeFirst();
        }
        store.purge(bytes(">"), Long.MAX_VALUE - 1, 0);
        rig.checkpoint(store);

        assertThat(List.of(files("msgs", ".ids"), files("ids", ""), files("subjects", "")))
                .allMatch(List::isEmpty);
    }

    @Test
    void shouldListEachSubjectOnceWhileTheyMoveToDisk() {
        appendKeys(0, 20);
        Map<String, Long> counts = new TreeMap<>();
        SubjectTotals totals = (subject, offset, length, count, first, last) ->
                counts.put(new String(subject, offset, length, UTF_8), count) == null;
        SubjectListing listing = store.listSubjects(SubjectFilter.of("key.*"));
        listing.next(5, totals);

        IntStream.range(0, KEYS).forEach(other -> append("other." + other));
        append("key.19");
        store.remove(19, false);
        listing.forEach(totals);

        assertThat(counts).hasSize(19).containsEntry("key.19", 2L).doesNotContainKey("key.18");
    }

    @Test
    void shouldKnowWhetherASubjectExceedsALimit() {
        appendKeys(0, KEYS);
        append("key.7");
        rig.checkpoint(store);
        store = rig.crashAndOpen();
        assertThat(List.of(store.maySubjectExceed(1), store.maySubjectExceed(2)))
                .containsExactly(true, false);

        store.remove(8, false);

        assertThat(store.maySubjectExceed(1)).isFalse();
    }

    @Test
    @Tag("full")
    void shouldPurgeMostMessagesInOneStepWhileTheSubjectsAreInMemory() throws IOException {
        IntStream.range(0, 70_000).forEach(i -> append("key." + (i < 69_950 ? i % 3 : 1)));

        Purge purge = store.beginPurge(bytes(">"), 69_951, 0);

        assertThat(purge.step(10)).isPositive();
        append("key.2");
        for (int round = 0; round < 2; round++) {
            assertThat(List.of(
                            store.messages(), store.subjectCount(), lastOf("key.0"), lastOf("key.1"), lastOf("key.2")))
                    .containsExactly(51L, 2L, 0L, 70_000L, 70_001L);
            assertThat(store.maySubjectExceed(1_000))
                    .as("only subjects on disk rule that out")
                    .isTrue();
            rig.checkpoint(store);
            store = rig.crashAndOpen();
        }
    }

    @Test
    @Tag("full")
    void shouldPurgeMostMessagesInOneStepAndNotSearchManyForIds() throws IOException {
        rig.options = new FileStoreOptions(
                256 << 10, 4 << 10, 1 << 20, 2, new DiskIndexOptions(4 << 20, 1 << 10, 1 << 10, 42));
        store = rig.crashAndOpen();
        appendKeys(0, 70_000);
        store.ids().forgetAll();
        rig.checkpoint(store);
        rig.disk.syncDirectory(FileStoreRig.DIRECTORY.resolve("msgs"));
        store = rig.crashAndOpen();
        assertThat(store.hasAllIds()).isTrue();
        StoredMessage message = new StoredMessage();
        assertThat(store.read(12_345, message) && store.remove(23_456, false)).isTrue();
        assertThat(List.of(message.sequence(), lastOf("key.23455"))).containsExactly(12_345L, 0L);

        Purge purge = store.beginPurge(bytes(">"), 69_901, 0);

        assertThat(purge.step(10)).isPositive();
        assertThat(purge.removed()).isEqualTo(69_899);
        for (int round = 0; round < 2; round++) {
            assertThat(List.of(store.messages(), store.subjectCount())).containsOnly(100L);
            assertThat(List.of(lastOf("key.69899"), lastOf("key.69900"), store.firstSequence()))
                    .containsExactly(0L, 69_901L, 69_901L);
            rig.checkpoint(store);
            store = rig.crashAndOpen();
        }
    }
}
