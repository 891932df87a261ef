package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile.SegmentEntry;
import dev.natsbroker.broker.jetstream.store.file.format.Inventory;
import dev.natsbroker.broker.jetstream.store.file.format.MissingData;
import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;
import dev.natsbroker.broker.jetstream.store.file.format.UnreadableStoreException;
import dev.natsbroker.broker.jetstream.store.file.metadata.Consumers;
import dev.natsbroker.broker.jetstream.store.file.metadata.StreamExtras;
import dev.natsbroker.broker.jetstream.store.file.segment.MessageTotals;
import dev.natsbroker.broker.jetstream.store.file.segment.SegmentWriter;
import dev.natsbroker.broker.jetstream.store.file.segment.Segments;
import dev.natsbroker.broker.jetstream.store.file.state.DamageLog;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import dev.natsbroker.broker.jetstream.store.file.state.StoreProgress;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;

/** Compares a store with an {@link Inventory}, and records what is missing. Owned by the stream's lane. */
public final class InventoryCheck {
    private final StoreContext context;
    private final Segments segments;
    private final SegmentWriter writer;
    private final MessageTotals totals;
    private final StoreProgress progress;
    private final DamageLog damage;
    private final MissingData missing;
    private final Consumers consumers;
    private final StreamExtras extras;

    InventoryCheck(
            StoreContext context,
            Segments segments,
            SegmentWriter writer,
            MessageTotals totals,
            StoreProgress progress,
            DamageLog damage,
            MissingData missing,
            Consumers consumers,
            StreamExtras extras) {
        this.context = context;
        this.segments = segments;
        this.writer = writer;
        this.totals = totals;
        this.progress = progress;
        this.damage = damage;
        this.missing = missing;
        this.consumers = consumers;
        this.extras = extras;
    }

    /** The inventory of the last captured checkpoint, if nothing has changed since. */
    public Inventory take() {
        Set<Integer> ids = new TreeSet<>(consumers.ids());
        missing.of(RepairPart.CONSUMERS).list(Integer.MAX_VALUE).forEach(id -> ids.add(id.intValue()));

        return new Inventory(
                progress.checkpointNumber(),
                List.copyOf(ids),
                extras.ids().fileNames(),
                extras.note().length > 0,
                extent());
    }

    private Inventory.Extent extent() {
        long firstMissing = missing.of(RepairPart.MESSAGES).next(1);
        long firstLost = damage.sequences().next(1);
        SegmentEntry newest = segments.newestEntry();
        return new Inventory.Extent(
                progress.checkpointPosition(),
                LongStream.of(totals.first(), firstMissing, firstLost)
                        .filter(each -> each > 0)
                        .min()
                        .orElse(0),
                totals.last(),
                totals.lastTime(),
                consumers.nextId(),
                progress.erasedAt(),
                newest.first(),
                newest.generation(),
                newest.length(),
                missing.isEmpty());
    }

    /**
     * Checks a store that was just opened. It may be at a later checkpoint that was interrupted.
     *
     * @param hasCheckpoint false if its checkpoint file could not be read
     * @throws UnreadableStoreException if the inventory is too old to determine what is missing
     */
    void begin(Inventory expected, boolean hasCheckpoint) {
        Inventory found = take();
        Inventory.Extent extent = expected.extent();
        progress.erasedUpTo(extent == null ? progress.checkpointPosition() : extent.erasedAt());
        consumers.expect(expected.consumers());
        if (found.checkpoint() == expected.checkpoint()
                && !Set.copyOf(found.consumers()).containsAll(expected.consumers())) {
            damage.report(
                    "The file of a consumer is missing in " + context.files().consumers());
        }
        if (expected.hasNote() && !found.hasNote()) {
            damage.report(RepairPart.DESCRIPTION, context.files().note() + " is missing");
        }
        if (found.checkpoint() == expected.checkpoint()
                && !Set.copyOf(found.idFiles()).containsAll(expected.idFiles())) {
            damage.report(
                    RepairPart.IDS,
                    "Files of message ids are missing in " + context.files().messages());
        }
        if (!hasCheckpoint) {
            progress.continueAfter(expected.checkpoint());
            doubtGaps(expected);
        } else if (found.checkpoint() < expected.checkpoint()) {
            damage.report("Files of " + context.files().directory() + " are missing, or older than they were");
            skipTo(expected);
        } else if (found.checkpoint() > expected.checkpoint() && extent != null && !extent.complete()) {
            // Consumer files are written after the checkpoint file, which may already list them as repaired.
            lackAll(expected.consumers());
        }
    }

    /** Without the checkpoint file it is unknown which segments existed, and what was missing. */
    private void doubtGaps(Inventory expected) {
        Inventory.Extent extent = extentOf(expected);
        long next = extent.first();
        while (next > 0 && next <= totals.last()) {
            long live = segments.nextLive(next);
            missing.add(RepairPart.MESSAGES, next, live == 0 ? totals.last() : live - 1);
            next = live == 0 ? 0 : segments.nextGap(live);
        }
        if (extent.complete()) {
            skipMessages(extent);
        } else {
            damage.report(RepairPart.IDS, "It is unknown which message ids were missing");
            skipTo(expected);
        }
    }

    /** Skips to the end of another checkpoint without the log in between, and marks everything that may have changed there as missing. */
    void skipTo(Inventory target) {
        Inventory.Extent extent = extentOf(target);
        skipMessages(extent);
        Set<Integer> kept = Set.copyOf(target.consumers());
        consumers.dropIf(id -> !kept.contains(id));
        missing.remove(RepairPart.CONSUMERS, 1, MissingData.ALL);
        lackAll(target.consumers());
        missing.add(RepairPart.DESCRIPTION, 1, 1);
        missing.add(RepairPart.IDS, extras.ids().lastSequence() + 1, MissingData.ALL);
        if (extent.erasedAt() > progress.checkpointPosition()) {
            missing.markErases();
        }
        progress.erasedUpTo(extent.erasedAt());
    }

    private void skipMessages(Inventory.Extent extent) {
        if (totals.messages() > 0) {
            missing.add(RepairPart.DELETIONS, totals.first(), totals.last());
        }
        if (extent.last() > totals.last()) {
            missing.add(RepairPart.MESSAGES, Math.max(totals.last() + 1, extent.first()), extent.last());
            totals.advanceTo(extent.last(), extent.lastTime());
            writer.sealUpTo(totals.last()); // keeps the gap between segments, so that filling it rewrites none
        }
        consumers.nextId(extent.nextConsumer());
        progress.markDirty();
    }

    private void lackAll(List<Integer> ids) {
        ids.forEach(id -> missing.add(RepairPart.CONSUMERS, id, id));
    }

    private Inventory.Extent extentOf(Inventory inventory) {
        Inventory.Extent extent = inventory.extent();
        if (extent == null) {
            throw new UnreadableStoreException(
                    context.files().directory(),
                    "its last checkpoint is missing or damaged",
                    "Another replica has to name it.");
        }
        return extent;
    }
}
