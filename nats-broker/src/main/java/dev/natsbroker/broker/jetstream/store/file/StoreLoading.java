package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile;
import dev.natsbroker.broker.jetstream.store.file.format.FoundFiles;
import dev.natsbroker.broker.jetstream.store.file.format.Inventory;
import dev.natsbroker.broker.jetstream.store.file.format.MissingData;
import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;
import dev.natsbroker.broker.jetstream.store.file.metadata.Consumers;
import dev.natsbroker.broker.jetstream.store.file.metadata.StreamDescription;
import dev.natsbroker.broker.jetstream.store.file.metadata.StreamExtras;
import dev.natsbroker.broker.jetstream.store.file.segment.StoreRecovery;
import dev.natsbroker.broker.jetstream.store.file.state.DamageLog;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import dev.natsbroker.broker.jetstream.store.file.state.StoreProgress;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Fills the parts of a store from its files when it is opened. Used by one thread, once. */
record StoreLoading(
        StoreContext context,
        StoreProgress progress,
        DamageLog damage,
        MissingData missing,
        StoreRecovery recovery,
        StreamReplay replay,
        InventoryCheck inventoryCheck,
        StreamDescription description,
        Consumers consumers,
        StreamExtras extras) {

    /** Loads a store without replicas. If it had some, the caller gives up what is missing. */
    void loadAlone() throws IOException {
        load(null);
    }

    /**
     * Loads the files.
     *
     * @param expected what a checkpoint has left that is known to have been written to its end, or null
     * @return whether the checkpoint file could be read
     */
    private boolean load(@Nullable Inventory expected) throws IOException {
        Disk disk = context.disk();
        FoundFiles found = FoundFiles.list(disk, context.files());
        loadDamage(found);

        CheckpointFile checkpoint = recovery.readCheckpoint();
        if (!isDurable(checkpoint, expected)) {
            // What the checkpoint does not name is removed, so a loss of power must not bring back the one before it.
            disk.syncDirectory(context.files().directory());
        }
        if (checkpoint != null) {
            missing.load(checkpoint.missing());
        } else if (context.hasReplicas()) {
            recovery.cutAfter(found, expected == null ? null : expected.extent());
        }
        recovery.load(checkpoint, found);

        extras.load(found, checkpoint != null);
        if (checkpoint != null) {
            replay.startAt(checkpoint.position());
            consumers.nextId(checkpoint.nextConsumer());
        }
        consumers.load(found);
        if (checkpoint == null || description.isDirty() || !damage.isEmpty()) {
            progress.markDirty();
        }
        return checkpoint != null;
    }

    /**
     * Loads the replica of a stream, and notes what it lacks.
     *
     * @param expected what this replica's last checkpoint has left; null if that is unknown, and then there is a target
     * @param target the checkpoint of another replica from which the log goes on, or null
     */
    void loadReplica(@Nullable Inventory expected, @Nullable Inventory target) throws IOException {
        boolean hasCheckpoint = load(expected);
        boolean isCutShort = expected == null || progress.checkpointNumber() > expected.checkpoint();

        if (expected != null) {
            inventoryCheck.begin(expected, hasCheckpoint);
        }
        if (missing.lacks(RepairPart.IDS, 1) || expected == null) {
            extras.ids().table().forgetAll();
            missing.add(RepairPart.IDS, 1, MissingData.ALL);
        }
        if (target != null) {
            inventoryCheck.skipTo(target);
        }
        if (!missing.isEmpty()) {
            progress.markDirty();
        }
        if (isCutShort) {
            context.files().sync(context.disk());
        }
    }

    private void loadDamage(FoundFiles found) throws IOException {
        String problem = description.problem();
        if (problem != null) {
            damage.mended(problem);
        }
        if (found.own().contains(context.files().lost())) {
            damage.load(context.disk(), context.files().lost());
        }
    }

    /** A later checkpoint that was cut short may have replaced only the description, which the replay then takes for stored. */
    private boolean isDurable(@Nullable CheckpointFile checkpoint, @Nullable Inventory expected) {
        return checkpoint != null
                && expected != null
                && checkpoint.number() == expected.checkpoint()
                && description.get().position() <= checkpoint.position();
    }
}
