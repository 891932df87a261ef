package dev.natsbroker.broker.jetstream.store.file;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.store.DedupeTable;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.ids.IdPart;
import dev.natsbroker.broker.jetstream.store.file.lsm.DiskIndexOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The ids of messages outlive the messages, their files and the process. */
class MessageIdsTest {
    private static final int PART = DiskIndexOptions.DEFAULT.idsPerPart();

    private final FileStoreRig rig = new FileStoreRig(5);
    private FileStreamStore store = rig.create();

    private void append(String id) {
        byte[] headers = ("NATS/1.0\r\nA: Nats-Msg-Id: x\r\nNats-Msg-Id:  " + id + "\r\nNats-Msg-Id: second\r\n\r\n")
                .getBytes(UTF_8);
        NewMessage message = new NewMessage();
        message.sequence = store.lastSequence() + 1;
        message.timeNanos = message.sequence * 10;
        message.subject("s".getBytes(UTF_8), 0, 1);
        message.headers(headers, 0, headers.length);
        message.payload(new byte[20], 0, 20);
        store.append(message);
        byte[] bytes = id.getBytes(UTF_8);
        store.ids().put(bytes, 0, bytes.length, message.sequence, message.timeNanos);
    }

    private static List<String> ids(FileStreamStore of) {

        List<String> found = new ArrayList<>();
        of.ids()
                .forEach(
                        0,
                        Integer.MAX_VALUE,
                        (sequence, date, ids, offset, length) ->
                                found.add(sequence + "@" + date + " " + new String(ids, offset, length, UTF_8)));
        return found;
    }

    private List<String> files() {
        try {
            return rig.disk.list(FileStoreRig.DIRECTORY.resolve("msgs")).stream()
                    .map(path -> String.valueOf(path.getFileName()))
                    .filter(name -> name.endsWith(".ids"))
                    .sorted()
                    .toList();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldRememberIdsOfMessagesThatHaveLeft(boolean checkpointed) {
        append("a");
        append("b");
        store.remove(1, false);
        if (checkpointed) {
            rig.checkpoint(store);
        }
        append("c");
        store.purge(new byte[] {'>'}, Long.MAX_VALUE - 1, 0);

        store = rig.crashAndOpen();

        assertThat(ids(store)).containsExactly("1@10 a", "2@20 b", "3@30 c");
        assertThat(store.hasAllIds()).isTrue();
    }

    @Test
    void shouldKnowThatAFewLargeMessagesHaveNoIds() {
        store.markAllIdsRead();
        NewMessage message = new NewMessage();
        message.subject("s".getBytes(UTF_8), 0, 1);
        message.payload(new byte[1 << 20], 0, 1 << 20);
        for (message.sequence = 1; message.sequence <= 16; message.sequence++) {
            store.append(message);
        }

        rig.checkpoint(store);

        assertThat(rig.crashAndOpen().hasAllIds()).isTrue();
    }

    @Test
    void shouldRememberIdsOfMessagesThatNobodyWanted() {
        append("a");
        store.skipTo(2, 20);
        store.logId("-b-".getBytes(UTF_8), 1, 1, 2, 20);

        store = rig.crashAndOpen();
        assertThat(ids(store)).containsExactly("1@10 a", "2@20 b");
        rig.checkpoint(store);
        assertThat(ids(rig.crashAndOpen())).containsExactly("1@10 a", "2@20 b");
    }

    @Test
    void shouldLetGoOfFilesThatNobodyNeeds() {
        int many = PART + PART / 2;
        for (int i = 0; i < many; i++) {
            append("id" + i);
        }
        rig.checkpoint(store);
        assertThat(files()).containsExactly("0.1.ids", "1.1.ids");
        append("last");
        rig.checkpoint(store);
        assertThat(files()).as("only what grows is written again").containsExactly("0.1.ids", "1.2.ids");

        store = rig.crashAndOpen();
        assertThat(ids(store)).hasSize(many + 1).endsWith((many + 1) + "@" + (many + 1) * 10 + " last");
        for (int i = 0; i <= PART; i++) {
            store.ids().removeFirst();
        }
        append("more");
        rig.checkpoint(store);
        assertThat(files()).containsExactly("1.3.ids");
        store.ids().forgetAll();
        store.remove(store.lastSequence(), false);
        rig.checkpoint(store);
        assertThat(files()).isEmpty();
    }

    @Test
    void shouldNotRememberIdsOfMessagesThatACrashHasUndone() throws IOException {
        append("a");
        rig.checkpoint(store);
        Path folder = FileStoreRig.DIRECTORY.resolve("msgs");
        byte[] stale = IdPart.encode(FileStoreRig.ASSET, tableOf("b", 2).entries(0, 9));
        FileFrame.replace(rig.disk, folder.resolve("0.2.ids"), stale); // the checkpoint after it was not finished
        rig.disk.syncDirectory(folder);

        store = rig.crashAndOpen();

        assertThat(ids(store)).containsExactly("1@10 a");
        assertThat(files()).containsExactly("0.1.ids");
    }

    private static DedupeTable tableOf(String id, long sequence) {
        DedupeTable table = new DedupeTable(1);
        table.put(id.getBytes(UTF_8), 0, id.length(), sequence, 0);
        return table;
    }

    @Test
    void shouldSayThatMessagesTellMoreWhenAFileIsDamaged() throws IOException {
        append("a");
        rig.checkpoint(store);
        append("b");
        rig.disk.delete(FileStoreRig.DIRECTORY.resolve("msgs/0.1.ids"));
        FileFrame.replace(rig.disk, FileStoreRig.DIRECTORY.resolve("msgs/0.1.ids"), new byte[100]);
        rig.disk.syncDirectory(FileStoreRig.DIRECTORY.resolve("msgs"));

        store = rig.crashAndOpen();

        assertThat(store.hasAllIds()).isFalse();
        assertThat(ids(store)).containsExactly("2@20 b");
        assertThat(String.valueOf(store.damage())).contains("Message ids are lost");
        rig.checkpoint(store);
        assertThat(ids(rig.crashAndOpen())).containsExactly("2@20 b");
    }

    @Test
    void shouldKeepTheLastNote() {
        store.note(new byte[] {1});
        store.note(new byte[] {2, 3});
        store = rig.crashAndOpen();
        assertThat(store.note()).containsExactly(2, 3);
        rig.checkpoint(store);
        store = rig.crashAndOpen();
        assertThat(store.note()).containsExactly(2, 3);
        store.note(new byte[0]);
        assertThat(rig.crashAndOpen().note()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
    void shouldNeitherForgetNorInventOverCrashes(long seed) {
        Random random = new Random(seed); // the seed is in the test's name
        List<String> expected = new ArrayList<>();
        for (int i = 0; i < 300; i++) {
            switch (random.nextInt(12)) {
                case 0 -> rig.checkpoint(store);
                case 1 -> {
                    store = rig.crashAndOpen();
                    while (store.ids().size() > expected.size()) {
                        store.ids()
                                .removeFirst(); // a file may know them still: the stream sees that their time is over
                    }
                }
                case 2 -> store.purge(new byte[] {'>'}, store.lastSequence() - random.nextInt(3), 0);
                case 3 -> {
                    for (int gone = random.nextInt(expected.size() + 1); gone > 0; gone--) {
                        store.ids().removeFirst();
                        expected.remove(0);
                    }
                }
                default -> {
                    append("id" + i);
                    long sequence = store.lastSequence();
                    expected.add(sequence + "@" + sequence * 10 + " id" + i);
                }
            }
            assertThat(ids(store)).isEqualTo(expected);
        }
    }
}
