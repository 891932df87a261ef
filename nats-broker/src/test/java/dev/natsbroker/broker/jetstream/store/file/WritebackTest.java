package dev.natsbroker.broker.jetstream.store.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.file.segment.FileStoreOptions;
import dev.natsbroker.broker.jetstream.store.file.state.StoreFailedException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

/** A checkpoint finds little left to sync. */
class WritebackTest {
    private static final int MEBIBYTE = 1 << 20;
    private static final byte[] PAYLOAD = new byte[1000];

    private final FileStoreRig rig = new FileStoreRig(1);
    private final List<Runnable> waiting = new ArrayList<>();

    private FileStreamStore create(Executor background) {
        rig.options = FileStoreOptions.DEFAULT;
        rig.background = background;
        FileStreamStore store = rig.create();
        waiting.clear();
        return store;
    }

    private static void append(FileStreamStore store, int bytes, boolean removes) {
        for (int i = 0; i < bytes / PAYLOAD.length; i++) {
            NewMessage message = new NewMessage();
            message.sequence = store.lastSequence() + 1;
            message.subject(new byte[] {'s'}, 0, 1);
            message.payload(PAYLOAD, 0, PAYLOAD.length);
            store.append(message);
            if (removes) {
                store.remove(message.sequence, false);
            }
        }
    }

    @Test
    void shouldSyncASegmentWhileItGrows() throws IOException {
        append(create(Runnable::run), 3 * MEBIBYTE, false);
        Path segment = rig.disk.files(path -> path.toString().endsWith(".seg")).get(0);
        rig.disk.syncDirectory(Objects.requireNonNull(segment.getParent()));

        byte[] durable = rig.disk.image(true).read(segment);

        assertThat(durable).startsWith(Arrays.copyOf(rig.disk.read(segment), 2 * MEBIBYTE));
    }

    @Test
    void shouldSyncAfterEachMebibyte() {
        FileStreamStore store = create(waiting::add);

        append(store, MEBIBYTE - MEBIBYTE / 4, false);
        assertThat(waiting).isEmpty();

        append(store, MEBIBYTE / 4, false);
        assertThat(waiting).hasSize(1);
    }

    @Test
    void shouldSyncAReplicaFromItsFirstMebibyte() {
        rig.log.replicated = true;

        append(create(waiting::add), 2 * MEBIBYTE, false);

        assertThat(waiting).hasSize(1);
    }

    @Test
    void shouldSyncWhatAFollowerApplies() {
        FileStoreRig leader = new FileStoreRig(2);
        leader.options = FileStoreOptions.DEFAULT;
        FileStreamStore original = leader.create();
        rig.log.replicated = true;
        FileStreamStore follower = create(waiting::add);

        for (int tick = 0; tick < 2; tick++) {
            append(original, 2 * MEBIBYTE, false);
            leader.log.entries.forEach(entry ->
                    follower.asset().replay(entry.type(), entry.bytes(), 0, entry.bytes().length, entry.position()));
            leader.log.entries.clear();
            follower.tick();
        }

        assertThat(waiting).hasSize(1);
    }

    @Test
    void shouldTakeOnlyALargeBacklogFromBeforeTheLastTicksForCold() {
        FileStreamStore store = create(waiting::add);
        append(store, 2 * MEBIBYTE, false);

        store.tick();
        assertThat(store.isColdFrom(1)).isFalse();

        store.tick();
        assertThat(store.isColdFrom(1)).isTrue();
        assertThat(store.isColdFrom(store.lastSequence() - 100)).isFalse();
    }

    @Test
    void shouldRunOneSyncAtATime() {
        append(create(waiting::add), 3 * MEBIBYTE, false);

        assertThat(waiting).hasSize(1);
    }

    @Test
    void shouldNotSyncMessagesThatAreRemovedAtOnce() {
        append(create(waiting::add), 2 * MEBIBYTE, true);

        assertThat(waiting).isEmpty();
    }

    @Test
    void shouldFailTheStoreIfTheSyncLosesWrites() {
        FileStreamStore store = create(Runnable::run);
        rig.disk.failForce(1);

        assertThatThrownBy(() -> append(store, 2 * MEBIBYTE, false)).isInstanceOf(StoreFailedException.class);
    }
}
