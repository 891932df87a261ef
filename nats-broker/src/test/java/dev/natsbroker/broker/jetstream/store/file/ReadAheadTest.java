package dev.natsbroker.broker.jetstream.store.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.file.lsm.DiskIndexOptions;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class ReadAheadTest {
    private static final int MESSAGES = 5_000;

    private final FileStoreRig rig = new FileStoreRig(1);

    @Test
    void shouldReadAheadForAReaderThatSkipsAFewMessagesEachTime() {
        FileStreamStore store = filledAndOpenedAgain();
        AtomicInteger reads = new AtomicInteger();
        rig.disk.failReads(file -> reads.incrementAndGet() < 0);

        StoredMessage message = new StoredMessage();
        for (long sequence = 1; sequence <= MESSAGES; sequence += 10) {
            assertThat(store.read(sequence, message)).isTrue();
            assertThat(message.timeNanos()).isEqualTo(sequence);
        }

        assertThat(reads).hasValueBetween(1, MESSAGES / 100);
    }

    private FileStreamStore filledAndOpenedAgain() {
        rig.options = new FileStoreOptions(8 << 20, 1 << 16, 8 << 20, 2, DiskIndexOptions.DEFAULT);
        FileStreamStore store = rig.create();
        NewMessage message = new NewMessage();
        byte[] subject = {'s'};
        for (int i = 1; i <= MESSAGES; i++) {
            message.subject(subject, 0, subject.length);
            message.headers(subject, 0, 0);
            message.payload(new byte[128], 0, 128);
            message.sequence = i;
            message.timeNanos = i;
            store.append(message);
        }
        rig.checkpoint(store);
        return rig.crashAndOpen();
    }
}
