package dev.natsbroker.broker.jetstream.store.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.StoreFullException;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.file.lsm.DiskIndexOptions;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import dev.natsbroker.broker.jetstream.store.file.segment.UnwrittenTails;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** While answers wait for the log, a full tail is written at the end of the batch. */
class PostponedWriteTest {
    private static final int TAIL_BYTES = 512;

    private final FileStoreRig rig = new FileStoreRig(1);
    private final List<String> payloads = new ArrayList<>();
    private boolean isLogAwaited = true;
    private final UnwrittenTails tails = new UnwrittenTails(Long.MAX_VALUE, () -> isLogAwaited);
    private FileStreamStore store;

    @BeforeEach
    void create() {
        rig.options = new FileStoreOptions(16 * TAIL_BYTES, TAIL_BYTES, 8 << 20, 2, DiskIndexOptions.DEFAULT);
        store = rig.create();
        store.share(tails);
    }

    @Test
    void shouldWriteAFullTailAtTheEndOfTheBatch() {
        append(8, 100);
        assertThat(hasSegmentFile()).isFalse();
        assertHoldsAll(store);

        tails.writePostponed();

        assertThat(hasSegmentFile()).isTrue();
        assertHoldsAll(store);
    }

    @Test
    void shouldWriteUpToAMultipleOfTheTailAndKeepTheRecordsAfterIt() throws IOException {
        append(9, 100);

        tails.writePostponed();

        assertThat(writtenBytes()).isEqualTo(2 * TAIL_BYTES);
        assertHoldsAll(store);
        assertHoldsAll(rig.crashAndOpen());
    }

    @Test
    void shouldWriteInSmallerStepsWhileTheLogIsAwaited() throws IOException {

        append(4, 100);
        append(1, 10);
        tails.writePostponed();
        append(2, 100);
        append(1, 10);

        tails.writePostponed();

        assertThat(writtenBytes()).isStrictlyBetween(TAIL_BYTES, 2 * TAIL_BYTES);
        assertHoldsAll(rig.crashAndOpen());
    }

    @Test
    void shouldWriteAtOnceWhenNobodyWaits() {
        isLogAwaited = false;

        append(8, 100);

        assertThat(hasSegmentFile()).isTrue();
    }

    @Test
    void shouldNotLetATailGrowWithoutLimit() {
        append(16, 100);

        assertThat(hasSegmentFile()).isTrue();
        assertHoldsAll(store);
    }

    @Test
    void shouldKeepWhatWasTakenWhenTheDiskIsFull() {
        append(8, 100);
        rig.disk.capacity(rig.disk.usedBytes());

        tails.writePostponed();

        assertThatExceptionOfType(StoreFullException.class).isThrownBy(() -> append(1, 100));
        rig.disk.capacity(Long.MAX_VALUE);
        append(1, 100);
        rig.checkpoint(store);
        assertHoldsAll(rig.crashAndOpen());
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    void shouldLoseNothingWheneverBatchesAndWaitsEnd(long seed) {
        Random random = new Random(seed);
        for (int step = 0; step < 300; step++) {
            isLogAwaited = random.nextInt(4) > 0;

            append(random.nextInt(8), random.nextInt(random.nextInt(10) == 0 ? 2 * TAIL_BYTES : 150));
            if (random.nextInt(3) == 0) {
                tails.writePostponed();
            }
        }

        assertHoldsAll(store);
        rig.checkpoint(store);
        assertHoldsAll(rig.crashAndOpen());
    }

    private void append(int count, int length) {
        for (int i = 0; i < count; i++) {
            NewMessage message = new NewMessage();
            message.sequence = store.lastSequence() + 1;
            message.timeNanos = message.sequence;
            String payload = message.sequence + "x".repeat(length);
            byte[] bytes = payload.getBytes(StandardCharsets.UTF_8);
            message.subject(bytes, 0, 1);
            message.payload(bytes, 0, bytes.length);
            store.append(message);
            payloads.add(payload);
        }
    }

    private int writtenBytes() throws IOException {
        return rig.disk.read(
                        rig.disk.files(path -> path.toString().endsWith(".seg")).get(0))
                .length;
    }

    private boolean hasSegmentFile() {
        return !rig.disk.files(path -> path.toString().endsWith(".seg")).isEmpty();
    }

    private void assertHoldsAll(FileStreamStore holder) {
        List<String> found = new ArrayList<>();
        StoredMessage message = new StoredMessage();
        for (long sequence = 1; holder.read(sequence, message); sequence++) {
            found.add(new String(
                    message.buffer(), message.payloadOffset(), message.payloadLength(), StandardCharsets.UTF_8));
        }
        assertThat(found).isEqualTo(payloads);
    }
}
