package dev.natsbroker.broker.jetstream.store.file;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.disk.DiskFile;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import dev.natsbroker.broker.jetstream.store.file.lsm.DiskIndexOptions;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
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

    @Test
    void shouldReadEachLargeMessageOnce() {
        int count = 40;
        FileStreamStore store = filledAndOpenedAgain(count, 128 << 10);
        AtomicInteger reads = new AtomicInteger();
        rig.disk.failReads(file -> reads.incrementAndGet() < 0);

        StoredMessage message = new StoredMessage();
        for (long sequence = 1; sequence <= count; sequence++) {
            assertThat(store.read(sequence, message)).isTrue();
            assertThat(message.timeNanos()).isEqualTo(sequence);
        }

        assertThat(reads).hasValueBetween(count, count + 3);
    }

    @Test
    void shouldOfferTheBufferedMessagesExceptDeletedAndDamagedOnesAndChangeNothing() throws IOException {
        FileStreamStore store = filledAndOpenedAgain();
        store.remove(2_002, false);
        damagePayloadOf(2_004);
        StoredMessage message = new StoredMessage();
        LongStream.rangeClosed(1, 2_000).forEach(sequence -> store.read(sequence, message));
        rig.disk.failReads(file -> true);

        List<Long> offered = LongStream.of(2_001, 2_002, 2_003, 2_004, 2_005, MESSAGES)
                .filter(sequence -> store.readBuffered(sequence, message) && message.timeNanos() == sequence)
                .boxed()
                .toList();

        assertThat(offered).containsExactly(2_001L, 2_003L, 2_005L);
        assertThat(store.messages()).isEqualTo(MESSAGES - 1);
        assertThat(store.newReadError()).isNull();
    }

    private void damagePayloadOf(int sequence) throws IOException {
        Path segment = new StreamFiles(FileStoreRig.DIRECTORY).segment(1, 0);
        try (DiskFile file = rig.disk.open(segment)) {
            ByteBuffer all = ByteBuffer.allocate((int) file.size());
            file.read(all, 0);
            int at = new String(all.array(), ISO_8859_1).indexOf("<" + sequence + ">");
            file.write(ByteBuffer.wrap(new byte[] {'!'}), at);
        }
    }

    private FileStreamStore filledAndOpenedAgain() {
        return filledAndOpenedAgain(MESSAGES, 128);
    }

    private FileStreamStore filledAndOpenedAgain(int count, int size) {
        rig.options = new FileStoreOptions(8 << 20, 1 << 16, 8 << 20, 2, DiskIndexOptions.DEFAULT);
        FileStreamStore store = rig.create();
        NewMessage message = new NewMessage();
        byte[] subject = {'s'};
        for (int i = 1; i <= count; i++) {
            message.subject(subject, 0, subject.length);
            message.headers(subject, 0, 0);
            message.payload(Arrays.copyOf(("<" + i + ">").getBytes(ISO_8859_1), size), 0, size);
            message.sequence = i;
            message.timeNanos = i;
            store.append(message);
        }
        rig.checkpoint(store);
        return rig.crashAndOpen();
    }
}
