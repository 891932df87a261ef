package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile;
import dev.natsbroker.broker.jetstream.store.file.format.FoundFiles;
import dev.natsbroker.broker.jetstream.store.file.format.Inventory;
import dev.natsbroker.broker.jetstream.store.file.format.MissingData;
import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;
import dev.natsbroker.broker.jetstream.store.file.metadata.FileMetadata;
import dev.natsbroker.broker.jetstream.store.file.segment.FileMessages;
import dev.natsbroker.broker.jetstream.store.file.segment.StoreRecovery;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Fills the parts of a store from its files when it is opened. Used by one thread, once. */
record StoreLoading(
        StoreContext context,
        FileMessages messages,
        FileMetadata metadata,
        StreamReplay replay,
        InventoryCheck inventoryCheck) {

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
        StoreRecovery recovery = new StoreRecovery(context, messages);
        FoundFiles found = FoundFiles.list(disk, context.files());
        loadDamage(found);

        CheckpointFile checkpoint = recovery.readCheckpoint();
        if (!isDurable(checkpoint, expected)) {
            // Files that the checkpoint does not reference are removed, so a power loss must not bring back the
            // previous checkpoint.
            disk.syncDirectory(context.files().directory());
        }
        if (checkpoint != null) {
            context.missing().load(checkpoint.missing());
        } else if (context.hasReplicas()) {
            recovery.cutAfter(found, expected == null ? null : expected.extent());
        }
        recovery.load(checkpoint, found);

        metadata.extras().load(found, checkpoint, messages.totals().last());
        metadata.producers().load(found, checkpoint);
        if (checkpoint != null) {
            replay.startAt(checkpoint.position());
            metadata.consumers().nextId(checkpoint.nextConsumer());
        }
        metadata.consumers().load(found);
        if (checkpoint == null
                || metadata.description().isDirty()
                || !context.damage().isEmpty()) {
            context.progress().markDirty();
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
        boolean isCutShort = expected == null || context.progress().checkpointNumber() > expected.checkpoint();

        if (expected != null) {
            inventoryCheck.begin(expected, hasCheckpoint);
        }
        if (context.missing().lacks(RepairPart.IDS, 1) || expected == null) {
            metadata.extras().ids().forgetAll();
            context.missing().add(RepairPart.IDS, 1, MissingData.ALL);
        }
        if (target != null) {
            inventoryCheck.skipTo(target);
        }
        if (!context.missing().isEmpty()) {
            context.progress().markDirty();
        }
        if (isCutShort) {
            context.files().sync(context.disk());
            repeatErasuresOfRepair(expected, target);
        }
    }

    /** No entry of the log repeats what a repair has erased, and the checkpoint that has recorded the deletion may not have overwritten it. */
    private void repeatErasuresOfRepair(@Nullable Inventory expected, @Nullable Inventory target) {
        Inventory.Extent extent = expected == null ? null : expected.extent();
        if ((target != null || extent != null && !extent.complete())
                && context.progress().erasedAt() > 0) {
            messages.removal().eraseRemoved(1, messages.totals().last());
        }
    }

    private void loadDamage(FoundFiles found) throws IOException {
        String problem = metadata.description().problem();
        if (problem != null) {
            context.damage().mended(problem);
        }
        if (found.own().contains(context.files().lost())) {
            context.damage().load(context.disk(), context.files().lost());
        }
    }

    /** A later, interrupted checkpoint may have replaced only the description, which the replay then assumes to be stored. */
    private boolean isDurable(@Nullable CheckpointFile checkpoint, @Nullable Inventory expected) {
        return checkpoint != null
                && expected != null
                && checkpoint.number() == expected.checkpoint()
                && metadata.description().get().position() <= checkpoint.position();
    }
}
