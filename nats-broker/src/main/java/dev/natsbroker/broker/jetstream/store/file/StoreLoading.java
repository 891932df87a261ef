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
import dev.natsbroker.broker.jetstream.store.file.segment.MessageTotals;
import dev.natsbroker.broker.jetstream.store.file.segment.StoreRecovery;
import dev.natsbroker.broker.jetstream.store.file.state.DamageLog;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import dev.natsbroker.broker.jetstream.store.file.state.StoreProgress;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Fills the parts of a store from its files when it is opened. Used by one thread, once. */
record StoreLoading(
        StoreContext context,
        MessageTotals totals,
        StoreProgress progress,
        DamageLog damage,
        MissingData missing,
        StoreRecovery recovery,
        StreamReplay replay,
        InventoryCheck inventoryCheck,
        StreamDescription description,
        Consumers consumers,
        StreamExtras extras) {

    /** Loads a store without replicas. If it used to have some, the caller marks what is missing as lost. */
    void loadAlone() throws IOException {
        load(null);
    }

    /**
     * Loads the files.
     *
     * @param expected the inventory of a checkpoint that is known to be complete, or null
     * @return whether the checkpoint file could be read
     */
    private boolean load(@Nullable Inventory expected) throws IOException {
        Disk disk = context.disk();
        FoundFiles found = FoundFiles.list(disk, context.files());
        loadDamage(found);

        CheckpointFile checkpoint = recovery.readCheckpoint();
        if (!isDurable(checkpoint, expected)) {
            // Files that the checkpoint does not reference are removed, so a power loss must not bring back the
            // previous checkpoint.
            disk.syncDirectory(context.files().directory());
        }
        if (checkpoint != null) {
            missing.load(checkpoint.missing());
        } else if (context.hasReplicas()) {
            recovery.cutAfter(found, expected == null ? null : expected.extent());
        }
        recovery.load(checkpoint, found);

        extras.load(found, checkpoint, totals.last());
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
     * Loads the replica of a stream, and records what is missing.
     *
     * @param expected the inventory of this replica's last checkpoint; null if unknown, in which case there is a target
     * @param target the checkpoint of another replica from which the log continues, or null
     */
    void loadReplica(@Nullable Inventory expected, @Nullable Inventory target) throws IOException {
        boolean hasCheckpoint = load(expected);
        boolean isCutShort = expected == null || progress.checkpointNumber() > expected.checkpoint();

        if (expected != null) {
            inventoryCheck.begin(expected, hasCheckpoint);
        }
        if (missing.lacks(RepairPart.IDS, 1) || expected == null) {
            extras.ids().forgetAll();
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

    /** A later, interrupted checkpoint may have replaced only the description, which the replay then assumes to be stored. */
    private boolean isDurable(@Nullable CheckpointFile checkpoint, @Nullable Inventory expected) {
        return checkpoint != null
                && expected != null
                && checkpoint.number() == expected.checkpoint()
                && description.get().position() <= checkpoint.position();
    }
}
