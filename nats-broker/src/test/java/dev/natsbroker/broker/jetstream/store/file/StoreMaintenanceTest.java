package dev.natsbroker.broker.jetstream.store.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.file.format.RecordCodec;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentHeader;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import dev.natsbroker.broker.jetstream.store.file.lsm.DiskIndexOptions;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import dev.natsbroker.broker.runtime.ProcessMemory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What ticks and checkpoints do for a store that is short of heap, damaged, or partly unreadable. */
@Tag("full")
class StoreMaintenanceTest {
    private final FileStoreRig rig = new FileStoreRig(1);
    private final StreamFiles files = new StreamFiles(FileStoreRig.DIRECTORY);

    @Test
    void shouldCountAndUnloadTheNewestIndexWithoutAnAppend() {
        rig.options = new FileStoreOptions(8 << 20, 1 << 16, 8 << 20, 2, DiskIndexOptions.DEFAULT);
        filled(20_000);
        FileStreamStore store = rig.crashAndOpen();
        rig.memory.addSegmentBytes(ProcessMemory.heapMax() / 4 - 100_000);
        assertThat(rig.memory.hasTooManySegmentBytes()).isTrue();

        idle(store, 2);

        assertThat(rig.memory.hasTooManySegmentBytes()).isFalse();
        assertThat(rig.crashAndOpen().read(20_000, new StoredMessage())).isTrue();
    }

    @Test
    void shouldReadASegmentWhoseIndexFileIsUnreadable() {
        FileStreamStore store = filled(100);
        idle(store, 2);
        rig.disk.failReads(files.index(1, 0)::equals);

        assertThat(store.read(2, new StoredMessage())).isTrue();

        assertThat(store.newReadError()).hasMessageContaining(files.index(1, 0).toString());
        assertThat(store.hasFailed()).isFalse();
        store.close();
        assertThat(rig.open().messages()).isEqualTo(100);
    }

    @Test
    void shouldBackOffFromCompactingAnUnreadableSegment() {
        FileStreamStore store = filled(100);
        LongStream.rangeClosed(2, 90).forEach(sequence -> store.remove(sequence, false));
        rig.disk.failReads(files.segment(1, 0)::equals);

        int attempts = 0;
        for (int i = 0; i < 50; i++) {
            idle(store, 1);
            attempts += store.newReadError() == null ? 0 : 1;
        }
        rig.disk.failReads(file -> false);
        idle(store, 30);

        assertThat(attempts).isBetween(2, 6);
        assertThat(rig.disk.exists(files.segment(1, 0))).isFalse();
    }

    @Test
    void shouldServeAsAPrefixOnceNothingIsLost() throws IOException {
        FileStreamStore store = withFirstLost(100);
        assertThat(StoredPrefix.find(rig.disk, FileStoreRig.DIRECTORY, FileStoreRig.ASSET))
                .isNull();

        store.remove(1, false);
        rig.checkpoint(store);

        assertThat(StoredPrefix.find(rig.disk, FileStoreRig.DIRECTORY, FileStoreRig.ASSET))
                .isNotNull();
    }

    @Test
    void shouldMergeTheSegmentsThatHaveLostNothing() {
        FileStreamStore store = withFirstLost(4_000);
        LongStream.rangeClosed(100, 4_000).filter(each -> each % 40 != 0).forEach(each -> store.remove(each, false));

        idle(store, 100);

        assertThat(rig.disk.files(file -> file.toString().endsWith(".seg"))).hasSizeLessThan(40);
        FileStreamStore opened = rig.crashAndOpen();
        assertThat(opened.messages()).isEqualTo(store.messages());
        assertThat(opened.lostLastMatching(SubjectFilter.ALL, 4_000)).isEqualTo(1);
    }

    private FileStreamStore withFirstLost(int count) {
        FileStreamStore store = filled(count);
        idle(store, 2);
        rig.disk.flipBit(files.segment(1, 0), SegmentHeader.SIZE + RecordCodec.HEADER + 5, 0);
        assertThat(store.read(1, new StoredMessage())).isFalse();
        rig.checkpoint(store);
        return store;
    }

    private void idle(FileStreamStore store, int ticks) {
        for (int i = 0; i < ticks; i++) {
            store.tick();
            rig.checkpoint(store);
        }
    }

    private FileStreamStore filled(int count) {
        FileStreamStore store = rig.create();
        NewMessage message = new NewMessage();
        for (int i = 1; i <= count; i++) {
            byte[] subject = ("s." + i).getBytes(StandardCharsets.UTF_8);
            message.subject(subject, 0, subject.length);
            message.headers(subject, 0, 0);
            message.payload(new byte[10], 0, 10);
            message.sequence = i;
            message.timeNanos = i;
            store.append(message);
        }
        rig.checkpoint(store);
        return store;
    }
}
