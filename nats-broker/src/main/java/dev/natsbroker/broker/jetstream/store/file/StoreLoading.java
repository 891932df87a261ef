package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.disk.Disk;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Fills the parts of a store from its files when it is opened. Used by one thread, once. */
record StoreLoading(StreamCore core, StoreParts parts) {
    /** Loads a store without replicas. If it was one, what it lacks is lost. */
    void loadAlone(boolean journalIsWhole) throws IOException {
        load(journalIsWhole, null);
        if (!core.missing.isEmpty()) {
            new StoreRepair(core, parts).giveUp();
        }
    }

    /**
     * Loads the files.
     *
     * @param expected what a checkpoint has left that is known to have been written to its end, or null
     * @return whether the checkpoint file could be read
     */
    private boolean load(boolean journalIsWhole, @Nullable Inventory expected) throws IOException {
        Disk disk = core.context.disk();
        FoundFiles found = FoundFiles.list(disk, core.files);
        loadDamage(found);
        SegmentSuffix rest = new SegmentSuffix(core, !journalIsWhole);
        StoreRecovery recovery = new StoreRecovery(core, rest);
        CheckpointFile checkpoint = recovery.readCheckpoint();
        if (!isDurable(checkpoint, expected)) {
            // What the checkpoint does not name is removed, so a loss of power must not bring back the one before it.
            disk.syncDirectory(core.files.directory());
        }
        if (checkpoint != null) {
            core.missing.load(checkpoint.missing());
        } else if (core.context.log().hasReplicas()) {
            new OrphanFiles(core, rest, found).cutAfter(expected == null ? null : expected.extent());
        }
        recovery.load(checkpoint, found);
        parts.replay().rest(rest);
        parts.extras().load(found, checkpoint != null);
        if (checkpoint != null) {
            parts.replay().checkpointPosition = checkpoint.position();
            core.checkpointPosition = checkpoint.position();
            core.position = checkpoint.position();
            parts.consumers().nextId(checkpoint.nextConsumer());
        }
        parts.consumers().load(found);
        core.dirty |= checkpoint == null || parts.description().isDirty() || !core.damage.isEmpty();
        return checkpoint != null;
    }

    /**
     * Loads the replica of a stream, and notes what it lacks.
     *
     * @param expected what this replica's last checkpoint has left; null if that is unknown, and then there is a target
     * @param target the checkpoint of another replica from which the log goes on, or null
     */
    void loadReplica(@Nullable Inventory expected, @Nullable Inventory target) throws IOException {
        boolean hasCheckpoint = load(true, expected);
        boolean isCutShort = expected == null || core.checkpointNumber > expected.checkpoint();
        InventoryCheck inventoryCheck = new InventoryCheck(core, parts);
        if (expected != null) {
            inventoryCheck.begin(expected, hasCheckpoint);
        }
        if (core.missing.lacks(RepairPart.IDS, 1) || expected == null) {
            parts.extras().ids.table.forgetAll();
            core.missing.add(RepairPart.IDS, 1, MissingData.ALL);
        }
        if (target != null) {
            inventoryCheck.skipTo(target);
        }
        core.dirty |= !core.missing.isEmpty();
        if (isCutShort) {
            core.files.sync(core.context.disk());
        }
    }

    private void loadDamage(FoundFiles found) throws IOException {
        String problem = parts.description().problem();
        if (problem != null) {
            core.damage.mended(problem);
        }
        if (found.own().contains(core.files.lost())) {
            core.damage.load(core.context.disk(), core.files.lost());
        }
    }

    /** A later checkpoint that was cut short may have replaced only the description, which the replay then takes for stored. */
    private boolean isDurable(@Nullable CheckpointFile checkpoint, @Nullable Inventory expected) {
        return checkpoint != null
                && expected != null
                && checkpoint.number() == expected.checkpoint()
                && parts.description().get().position() <= checkpoint.position();
    }
}
