package dev.natsbroker.broker.jetstream.store.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.file.format.SegmentHeader;
import dev.natsbroker.broker.jetstream.store.file.format.StreamFiles;
import java.nio.file.Path;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A segment is named by its first sequence, so the successor of one without messages must not take its file. */
@Tag("full")
class EmptySegmentTest {
    private final FileStoreRig rig = new FileStoreRig(1);
    private final FileStreamStore store = rig.create();

    @ParameterizedTest
    @ValueSource(ints = {4_000, 100_000})
    void shouldKeepTheDeletionsThatFillIt(int count) {
        beginEmptySegmentAfter(count);
        for (long sequence = 2; sequence <= count; sequence += 2) {
            store.remove(sequence, false);
        }
        rig.checkpoint(store);
        rig.checkpoint(store);

        long last = append(store, 1, 1);
        rig.checkpoint(store);
        rig.checkpoint(store);

        FileStreamStore opened = rig.crashAndOpen();
        assertThat(opened.damage()).isNull();
        assertThat(opened.messages()).isEqualTo(count / 2 + 1);
        assertThat(opened.read(last, new StoredMessage())).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldKeepWhatFollowsItsDamage(boolean keepsOlderMessages) {
        beginEmptySegmentAfter(3);
        LongStream.rangeClosed(keepsOlderMessages ? 3 : 1, 3).forEach(sequence -> store.remove(sequence, false));
        rig.checkpoint(store);
        Path empty = new StreamFiles(FileStoreRig.DIRECTORY).segment(store.lastSequence() + 1, 0);
        rig.disk.flipBit(empty, SegmentHeader.SIZE + 8, 0);

        FileStreamStore damaged = rig.crashAndOpen();
        long last = append(damaged, 1, 1);
        rig.checkpoint(damaged);
        rig.checkpoint(damaged);

        FileStreamStore opened = rig.crashAndOpen();
        assertThat(opened.read(last, new StoredMessage())).isTrue();
        assertThat(opened.messages()).isEqualTo(keepsOlderMessages ? 3 : 1);
    }

    /** A checkpoint starts a new segment if the newest one is large and all its messages are deleted. */
    private void beginEmptySegmentAfter(int messages) {
        append(store, messages, 1);
        long last = append(store, 2, 70_000);
        store.remove(last - 1, false);
        store.remove(last, false);
        rig.checkpoint(store);
    }

    /** Returns the last sequence. */
    private static long append(FileStreamStore to, int count, int bytes) {
        byte[] text = {'a'};
        NewMessage message = new NewMessage();
        message.subject(text, 0, 1);
        message.headers(text, 0, 0);
        message.payload(new byte[bytes], 0, bytes);
        for (int i = 0; i < count; i++) {
            message.sequence = to.lastSequence() + 1;
            message.timeNanos = message.sequence;
            to.append(message);
        }
        return to.lastSequence();
    }
}
