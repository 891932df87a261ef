package dev.natsbroker.broker.jetstream.store.file;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.file.format.Inventory;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A replica is killed in a checkpoint, starts again, lets its log forget, and then loses power. */
class KilledCheckpointTest {
    private static final byte[] CHANGED = "changed".getBytes(StandardCharsets.UTF_8);
    private static final int SEEDS = 20;

    @Test
    void shouldKeepAnUpdate() throws IOException {
        killAtEachStep(
                store -> store.updateMeta(CHANGED),
                store -> assertThat(store.meta()).isEqualTo(CHANGED));
    }

    @Test
    void shouldKeepANote() throws IOException {
        killAtEachStep(
                store -> store.note(CHANGED), store -> assertThat(store.note()).isEqualTo(CHANGED));
    }

    @Test
    void shouldKeepAMessage() throws IOException {
        killAtEachStep(
                KilledCheckpointTest::append,
                store -> assertThat(store.messages()).isEqualTo(2));
    }

    @Test
    void shouldOpenAFinishedCheckpointWithoutWaitingForTheDevice() throws IOException {
        FileStoreRig rig = new FileStoreRig(1);
        Inventory inventory = createWithCheckpoint(rig).inventoryCheck().take();
        long before = rig.disk.operations();

        assertThat(open(rig, inventory).messages()).isOne();
        assertThat(rig.disk.operations()).isEqualTo(before);
    }

    private static void killAtEachStep(Consumer<FileStreamStore> change, Consumer<FileStreamStore> check)
            throws IOException {
        for (int seed = 1; seed <= SEEDS; seed++) {
            boolean wasKilled = true;
            for (int step = 0; wasKilled; step++) {
                FileStoreRig rig = new FileStoreRig(seed);
                FileStreamStore store = createWithCheckpoint(rig);
                Inventory inventory = store.inventoryCheck().take();
                change.accept(store);
                rig.disk.takeImageAfter(step, false);
                store.asset().checkpoint(rig.log.position()).write();
                wasKilled = rig.disk.isImageTaken();
                rig.disk = rig.disk.image(false);
                check.accept(restartAndLosePower(rig, inventory));
            }
        }
    }

    /** As a group does, whose checkpoint leaves out the stores that say they have nothing to write. */
    private static FileStreamStore restartAndLosePower(FileStoreRig rig, Inventory inventory) throws IOException {
        FileStreamStore restarted = open(rig, inventory);
        if (restarted.asset().isDirty()) {
            rig.checkpoint(restarted);
        }
        rig.log.recycle(rig.log.position());
        rig.disk = rig.disk.crash();
        return open(rig, restarted.inventoryCheck().take());
    }

    private static FileStreamStore createWithCheckpoint(FileStoreRig rig) {
        FileStreamStore store = rig.create();
        append(store);
        rig.checkpoint(store);
        return store;
    }

    private static FileStreamStore open(FileStoreRig rig, Inventory inventory) throws IOException {
        FileStreamStore store = FileStreamStore.openReplica(rig.context(), FileStoreRig.DIRECTORY, inventory, null);
        rig.log.replay(store);
        return store;
    }

    private static void append(FileStreamStore store) {
        NewMessage message = new NewMessage();
        message.sequence = store.lastSequence() + 1;
        message.timeNanos = message.sequence;
        message.subject(CHANGED, 0, CHANGED.length);
        message.payload(CHANGED, 0, CHANGED.length);
        store.append(message);
    }
}
