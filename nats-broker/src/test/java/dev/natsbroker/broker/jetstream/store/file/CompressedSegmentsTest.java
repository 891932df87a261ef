package dev.natsbroker.broker.jetstream.store.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.disk.PowerCutError;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile.SegmentEntry;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentScan;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A stream whose sealed segments are compressed, here in blocks of 512 bytes, keeps the guarantees of any other. */
@Tag("full")
class CompressedSegmentsTest {
    private static final StreamFiles FILES = new StreamFiles(FileStoreRig.DIRECTORY);
    private static final Path FIRST = FILES.segment(1, 1);
    private static final int MESSAGES = 40;

    /** With 200 bytes in each record, so many can have a part in one block. */
    private static final int MESSAGES_PER_BLOCK_MAX = 4;

    /** Nothing in it repeats, so that it is in a compressed file as it is. */
    private static final String SECRET = "Qz7#kW2!pX9@vB4$";

    private final Map<Long, String> model = new TreeMap<>();
    private FileStoreRig rig = new FileStoreRig(1).compressing();

    @Test
    void shouldCompressSealedSegmentsAndCountTheSameBytes() throws IOException {
        FileStreamStore store = appended();
        long bytes = store.bytes();

        settle(store);

        assertThat(rig.disk.exists(FILES.segment(1, 0))).isFalse();
        assertThat(rig.disk.read(FIRST).length).isLessThan(contentOf(FIRST).length() / 2);
        assertModel(store);
        FileStreamStore opened = rig.crashAndOpen();
        assertModel(opened);
        assertThat(opened.bytes()).isEqualTo(bytes);
    }

    @Test
    void shouldLeaveThePayloadsOfTheNewestSegmentUncompressed() throws IOException {
        FileStreamStore store = rig.create();
        store.compress(true);

        append(store, "a".repeat(500));
        rig.checkpoint(store);

        assertThat(contentOf(FILES.segment(1, 0))).contains("a".repeat(500));
    }

    @Test
    void shouldCompressTheNewestSegmentOfAnIdleStreamAndThenRest() throws IOException {
        FileStreamStore store = rig.create();
        append(store, "a".repeat(500));
        rig.checkpoint(store);

        for (int tick = 0; tick < 12; tick++) {
            store.tick();
            if (store.asset().isDirty()) {
                rig.checkpoint(store);
            }
        }

        assertThat(rig.disk.read(FIRST).length).isLessThan(250);
        assertThat(rig.disk.exists(FILES.segment(1, 0))).isFalse();
        LongStream.range(0, 6).forEach(_ -> store.tick());
        assertThat(store.asset().isDirty()).isFalse();
    }

    @Test
    void shouldHaveEarlierReleasesRefuseOnlyAStreamWithCompressedSegments() throws IOException {
        rig.compressesSegments = false;
        FileStreamStore store = appended();
        store.compress(true);
        settle(store);
        assertThat(versionOf(FILES.checkpoint())).isEqualTo(1);
        assertThat(versionOf(FILES.segment(1, 0))).isEqualTo(1);

        settle(rig.compressing().crashAndOpen());

        assertThat(versionOf(FILES.checkpoint())).isEqualTo(4);
        assertThat(versionOf(FIRST)).isEqualTo(2);
    }

    @Test
    void shouldReadEraseAndCompactThemOnAServerThatDoesNotWriteThem() throws IOException {
        settle(appended());
        rig.compressesSegments = false;
        FileStreamStore store = rig.crashAndOpen();

        remove(store, 2, true);
        rig.checkpoint(store);
        assertSecretIsGone();
        LongStream.rangeClosed(3, 10).forEach(sequence -> remove(store, sequence, false));
        settle(store);

        assertThat(versionOf(FILES.segment(1, 2))).isEqualTo(1);
        assertModel(rig.crashAndOpen());
    }

    @Test
    void shouldKeepAllMessagesWheneverThePowerIsCutWhileTheyAreCompressed() {
        for (int cut = 0; cut < 130; cut++) {
            rig = new FileStoreRig(cut).compressing();
            FileStreamStore store = appended();
            remove(store, 5, false);

            cutPowerAfter(cut, () -> settle(store));

            assertModel(rig.crashAndOpen());
        }
    }

    @Test
    void shouldEraseWheneverThePowerIsCut() throws IOException {
        for (int cut = 0; cut < 120; cut++) {
            rig = new FileStoreRig(cut).compressing();
            FileStreamStore store = appended();
            settle(store);
            assertThat(textOf(rig.disk.read(FIRST))).contains(SECRET);
            remove(store, 2, true);

            cutPowerAfter(cut % 30, () -> rig.checkpoint(store));
            rig.checkpoint(rig.crashAndOpen());

            assertModel(rig.crashAndOpen());
            assertSecretIsGone();
        }
    }

    @Test
    void shouldEraseAMessageWhileItsSegmentIsBeingCompressed() throws IOException {
        FileStreamStore store = appended();
        var work = store.asset().checkpoint(rig.log.position());
        remove(store, 2, true);
        work.write();
        work.done();

        rig.checkpoint(store);

        assertSecretIsGone();
        assertModel(store);
    }

    /** Only a real disk tells that an open file was replaced. */
    @Test
    void shouldServeASegmentWhileAnErasureReplacesItsFile(@TempDir Path folder) throws IOException {
        FileStoreContext context =
                new FileStoreContext(Disk.system(), rig.log, Runnable::run, rig.options, rig.memory, _ -> true);
        FileStreamStore store =
                fill(FileStreamStore.create(context, folder.resolve("s"), FileStoreRig.ASSET, "S", FileStoreRig.META));
        settle(store);
        remove(store, 2, true);
        var work = store.asset().checkpoint(rig.log.position());
        assertModel(store);

        work.write();
        assertThat(store.displacedFile()).isNull();
        work.done();

        assertThat(store.displacedFile()).isNull();
        assertModel(store);
        store.close();
    }

    @Test
    void shouldContinueAnErasureThatLackedSpaceAfterARestart() throws IOException {
        FileStreamStore store = withoutSpaceForACopy();
        remove(store, 2, true);
        rig.checkpoint(store);
        assertThat(store.newlyMended()).anyMatch(line -> line.contains("no space"));
        rig.disk.syncDirectory(FILES.messages());

        rig.disk.capacity(Long.MAX_VALUE);
        FileStreamStore opened = rig.crashAndOpen();
        rig.checkpoint(opened);

        assertSecretIsGone();
        assertModel(opened);
    }

    @Test
    void shouldEraseAllDeletedMessagesIfOnlyThatMakesTheCopyFit() throws IOException {
        FileStreamStore store = withoutSpaceForACopy();
        remove(store, 2, true);
        remove(store, 3, false);

        rig.checkpoint(store);

        assertSecretIsGone();
        assertModel(store);
    }

    @Test
    void shouldEraseAMessageWhoseHeaderIsInADamagedBlock() throws IOException {
        FileStreamStore store = rig.create();
        append(store, "x".repeat(600) + SECRET);
        LongStream.range(0, 12).forEach(_ -> append(store, "y".repeat(600)));
        settle(store);
        remove(store, 1, true);
        int firstBlock = Bytes.getInt(rig.disk.read(FIRST), rig.disk.read(FIRST).length - Integer.BYTES);
        rig.disk.flipBit(FIRST, firstBlock + 10, 0);

        rig.checkpoint(store);

        assertSecretIsGone();
        assertThat(messagesOf(store)).isEqualTo(model);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldLoseAndReportAtMostOneBlockWhicheverByteIsDamaged(boolean lacksIndex) throws IOException {
        settle(appended());
        var intact = rig.disk.crash();
        for (int at = 0; at < intact.read(FIRST).length; at++) {
            rig.disk = intact.copy();
            rig.disk.flipBit(FIRST, at, at % 8);
            if (lacksIndex) {
                rig.disk.delete(FILES.index(1, 1));
            }

            FileStreamStore store = rig.open();

            assertThat(lossesOf(store)).as("at " + at).hasSizeLessThanOrEqualTo(MESSAGES_PER_BLOCK_MAX);
        }
    }

    @Test
    void shouldServeTheBlocksThatATruncatedFileStillHas() throws IOException {
        settle(appended());
        var intact = rig.disk.crash();
        int lostBefore = MESSAGES;
        for (int length = 0; length < intact.read(FIRST).length; length += 7) {
            rig.disk = intact.copy();
            try (DiskFile file = rig.disk.openExisting(FIRST)) {
                file.truncate(length);
            }

            int lost = lossesOf(rig.open()).size();

            assertThat(lost).as("length " + length).isLessThanOrEqualTo(lostBefore);
            lostBefore = lost;
        }
        assertThat(lostBefore).isZero();
    }

    @Test
    void shouldReportATruncatedFileOnlyOnce() throws IOException {
        settle(appended());
        try (DiskFile file = rig.disk.openExisting(FIRST)) {
            file.truncate(file.size() / 2);
        }
        FileStreamStore store = rig.open();
        assertThat(store.newDamage()).isNotEmpty();
        settle(store);

        FileStreamStore again = rig.crashAndOpen();

        assertThat(lossesOf(again)).isNotEmpty();
        assertThat(again.newDamage()).isEmpty();
    }

    @Test
    void shouldRewriteADamagedTableFromItsCopy() throws IOException {
        settle(appended());
        byte[] intact = rig.disk.read(FIRST);
        rig.disk.flipBit(FIRST, 4, 0);

        FileStreamStore store = rig.open();

        assertModel(store);
        assertThat(store.newlyMended()).anyMatch(line -> line.contains("table of blocks"));
        assertThat(rig.disk.read(FIRST)).isEqualTo(intact);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldContinueInANewSegmentIfOnlyCompressedOnesAreLeft(boolean lacksCheckpoint) throws IOException {
        FileStreamStore store = appended();
        store.asset().requestShrink();
        settle(store);
        rig.disk = rig.disk.crash();
        rig.disk.delete(FILES.segment(MESSAGES + 1, 0));
        if (lacksCheckpoint) {
            rig.disk.delete(FILES.checkpoint());
        }

        FileStreamStore opened = rig.open();
        remove(opened, MESSAGES, false);
        rig.checkpoint(opened);
        append(opened, "next");
        rig.checkpoint(opened);

        assertThat(messagesOf(rig.crashAndOpen())).isEqualTo(model);
    }

    @Test
    void shouldCopyACompressedSegmentAsItIs() throws IOException {
        settle(appended());
        StreamFiles copy = new StreamFiles(FileStoreRig.DIRECTORY.resolveSibling("copy"));
        rig.disk.createDirectories(copy.messages());
        int length = contentOf(FIRST).length();

        new SegmentLinks(rig.disk, FILES, copy).write(new SegmentEntry(1, 11, 11, 1, length, true, false, true));

        assertThat(rig.disk.read(copy.segment(1, 1))).isEqualTo(rig.disk.read(FIRST));
    }

    private FileStreamStore appended() {
        return fill(rig.create());
    }

    private FileStreamStore fill(FileStreamStore store) {
        model.clear();
        for (int i = 1; i <= MESSAGES; i++) {
            append(store, ((i == 2 ? SECRET : "kept-" + i) + "x".repeat(167)).substring(0, 167));
        }
        return store;
    }

    /** Message 3 takes most of the first segment. */
    private FileStreamStore withoutSpaceForACopy() {
        byte[] incompressible = new byte[20_000];
        new Random(1).nextBytes(incompressible);
        FileStreamStore store = rig.create();
        List.of("kept", SECRET, textOf(incompressible), "kept").forEach(payload -> append(store, payload));
        settle(store);
        rig.disk.capacity(rig.disk.usedBytes() + 10_000);
        return store;
    }

    /** Each checkpoint compresses two segments, and the next one deletes their old files. */
    private void settle(FileStreamStore store) {
        for (int i = 0; i < 6; i++) {
            rig.checkpoint(store);
        }
    }

    private void cutPowerAfter(int operations, Runnable work) {
        rig.disk.cutPowerAfter(operations);
        try {
            work.run();
        } catch (PowerCutError e) {
            // the point of it
        }
    }

    private void append(FileStreamStore store, String payload) {
        NewMessage message = new NewMessage();
        message.sequence = store.lastSequence() + 1;
        message.timeNanos = message.sequence;
        message.subject(new byte[] {'s'}, 0, 1);
        message.payload(payload.getBytes(ISO_8859_1), 0, payload.length());
        store.append(message);
        model.put(message.sequence, payload);
    }

    private void remove(FileStreamStore store, long sequence, boolean erase) {
        assertThat(store.remove(sequence, erase)).isTrue();
        model.remove(sequence);
    }

    private void assertModel(FileStreamStore store) {
        assertThat(messagesOf(store)).isEqualTo(model);
        assertThat(store.damage()).isNull();
    }

    /** Also checks that the others are served unchanged, and that exactly these are reported. */
    private List<Long> lossesOf(FileStreamStore store) {
        Map<Long, String> found = messagesOf(store);
        List<Long> lost = model.keySet().stream()
                .filter(sequence -> !found.containsKey(sequence))
                .toList();
        assertThat(model).containsAllEntriesOf(found);
        assertThat(
                        store.damage() == null
                                ? List.of()
                                : Objects.requireNonNull(store.damage()).sequences())
                .isEqualTo(lost);
        return lost;
    }

    private static Map<Long, String> messagesOf(FileStreamStore store) {
        Map<Long, String> found = new TreeMap<>();
        StoredMessage view = new StoredMessage();
        for (long sequence = 1; sequence <= store.lastSequence(); sequence++) {
            if (store.read(sequence, view)) {
                found.put(sequence, new String(view.buffer(), view.payloadOffset(), view.payloadLength(), ISO_8859_1));
            }
        }
        return found;
    }

    private void assertSecretIsGone() throws IOException {
        for (Path path : rig.disk.list(FILES.messages())) {
            assertThat(textOf(rig.disk.read(path))).as(path.toString()).doesNotContain(SECRET);
            if (StreamFiles.segmentName(path) != null) {
                assertThat(contentOf(path)).as(path.toString()).doesNotContain(SECRET);
            }
        }
    }

    private String contentOf(Path segment) throws IOException {
        return textOf(SegmentScan.read(rig.disk, segment, Integer.MAX_VALUE).bytes());
    }

    private int versionOf(Path path) throws IOException {
        return Bytes.getShort(rig.disk.read(path), 4);
    }

    private static String textOf(byte[] bytes) {
        return new String(bytes, ISO_8859_1);
    }
}
