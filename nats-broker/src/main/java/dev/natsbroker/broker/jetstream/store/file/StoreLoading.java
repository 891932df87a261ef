package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.disk.Disk;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Fills the parts of a store from its files when it is opened. Used by one thread, once. */
record StoreLoading(
        StreamCore core,
        StreamDescription description,
        Remembered remembered,
        Consumers consumers,
        StreamReplay replay) {
    /** No checkpoint has this number. */
    static final long NO_CHECKPOINT = -1;

    /** @param durable the number of a checkpoint that is known to have been written to its end */
    void load(boolean journalIsWhole, long durable) throws IOException {
        Disk disk = core.context.disk();
        FoundFiles found = FoundFiles.list(disk, core.files);
        loadDamage(found);
        SegmentRest rest = new SegmentRest(core, !journalIsWhole);
        StoreRecovery recovery = new StoreRecovery(core, rest);
        CheckpointFile checkpoint = recovery.readCheckpoint();
        if (!isDurable(checkpoint, durable)) {
            // What the checkpoint does not name is removed, so a loss of power must not bring back the one before it.
            disk.syncDirectory(core.files.directory());
        }
        recovery.load(checkpoint, found);
        replay.rest(rest);
        remembered.load(found, checkpoint != null);
        if (checkpoint != null) {
            replay.checkpointPosition = checkpoint.position();
            core.position = checkpoint.position();
            consumers.nextId(checkpoint.nextConsumer());
        }
        consumers.load(found);
        core.dirty |= checkpoint == null || description.isDirty() || !core.damage.isEmpty();
    }

    private void loadDamage(FoundFiles found) throws IOException {
        String trouble = description.trouble();
        if (trouble != null) {
            core.damage.mended(trouble);
        }
        if (found.own().contains(core.files.lost())) {
            core.damage.load(core.context.disk(), core.files.lost());
        }
    }

    /** A later checkpoint that was cut short may have replaced only the description, which the replay then takes for stored. */
    private boolean isDurable(@Nullable CheckpointFile checkpoint, long durable) {
        return checkpoint != null
                && checkpoint.number() == durable
                && description.get().position() <= checkpoint.position();
    }
}
