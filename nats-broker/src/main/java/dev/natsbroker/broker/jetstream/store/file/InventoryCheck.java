package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.file.format.CheckpointFile.SegmentEntry;
import dev.natsbroker.broker.jetstream.store.file.format.Inventory;
import dev.natsbroker.broker.jetstream.store.file.format.MissingData;
import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;
import dev.natsbroker.broker.jetstream.store.file.format.UnreadableStoreException;
import dev.natsbroker.broker.jetstream.store.file.metadata.FileMetadata;
import dev.natsbroker.broker.jetstream.store.file.segment.FileMessages;
import dev.natsbroker.broker.jetstream.store.file.state.StoreContext;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;

/** Compares a store with an {@link Inventory}, and records what is missing. Owned by the stream's lane. */
public final class InventoryCheck {
    private final StoreContext context;
    private final FileMessages messages;
    private final FileMetadata metadata;

    InventoryCheck(StoreContext context, FileMessages messages, FileMetadata metadata) {
        this.context = context;
        this.messages = messages;
        this.metadata = metadata;
    }

    /** The inventory of the last captured checkpoint, if nothing has changed since. */
    public Inventory take() {
        Set<Integer> ids = new TreeSet<>(metadata.consumers().ids());
        context.missing().of(RepairPart.CONSUMERS).list(Integer.MAX_VALUE).forEach(id -> ids.add(id.intValue()));

        return new Inventory(
                context.progress().checkpointNumber(),
                List.copyOf(ids),
                metadata.extras().ids().fileNames(),
                metadata.extras().note().length > 0,
                metadata.producers().table().hasSecret(),
                extent());
    }

    private Inventory.Extent extent() {
        long firstMissing = context.missing().of(RepairPart.MESSAGES).next(1);
        long firstLost = context.damage().sequences().next(1);
        SegmentEntry newest = messages.segments().newestEntry();
        return new Inventory.Extent(
                context.progress().checkpointPosition(),
                LongStream.of(messages.totals().first(), firstMissing, firstLost)
                        .filter(each -> each > 0)
                        .min()
                        .orElse(0),
                messages.totals().last(),
                messages.totals().lastTime(),
                metadata.consumers().nextId(),
                context.progress().erasedAt(),
                newest.first(),
                newest.generation(),
                newest.length(),
                context.missing().isEmpty());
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
        context.progress().erasedUpTo(extent == null ? context.progress().checkpointPosition() : extent.erasedAt());
        metadata.consumers().expect(expected.consumers());
        if (found.checkpoint() == expected.checkpoint()
                && !Set.copyOf(found.consumers()).containsAll(expected.consumers())) {
            context.damage()
                    .report("The file of a consumer is missing in "
                            + context.files().consumers());
        }
        if (expected.hasNote() && !found.hasNote()) {
            context.damage().report(RepairPart.DESCRIPTION, context.files().note() + " is missing");
        }
        if (found.checkpoint() == expected.checkpoint() && expected.hasProducers() && !found.hasProducers()) {
            metadata.producers().lose(context.files().producers(expected.checkpoint()) + " is missing");
        }
        if (found.checkpoint() == expected.checkpoint()
                && !Set.copyOf(found.idFiles()).containsAll(expected.idFiles())) {
            context.damage()
                    .report(
                            RepairPart.IDS,
                            "Files of message ids are missing in "
                                    + context.files().messages());
        }
        if (!hasCheckpoint) {
            context.progress().continueAfter(expected.checkpoint());
            doubtGaps(expected);
        } else if (found.checkpoint() < expected.checkpoint()) {
            context.damage()
                    .report("Files of " + context.files().directory() + " are missing, or older than they were");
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
        while (next > 0 && next <= messages.totals().last()) {
            long live = messages.segments().nextLive(next);
            context.missing()
                    .add(
                            RepairPart.MESSAGES,
                            next,
                            live == 0 ? messages.totals().last() : live - 1);
            next = live == 0 ? 0 : messages.segments().nextGap(live);
        }
        if (extent.complete()) {
            skipMessages(extent);
        } else {
            context.damage().report(RepairPart.IDS, "It is unknown which message ids were missing");
            skipTo(expected);
        }
    }

    /** Skips to the end of another checkpoint without the log in between, and marks everything that may have changed there as missing. */
    void skipTo(Inventory target) {
        Inventory.Extent extent = extentOf(target);
        skipMessages(extent);
        Set<Integer> kept = Set.copyOf(target.consumers());
        metadata.consumers().dropIf(id -> !kept.contains(id));
        context.missing().remove(RepairPart.CONSUMERS, 1, MissingData.ALL);
        lackAll(target.consumers());
        context.missing().add(RepairPart.DESCRIPTION, 1, 1);
        context.missing().add(RepairPart.IDS, metadata.extras().ids().lastSequence() + 1, MissingData.ALL);
        if (extent.erasedAt() > context.progress().checkpointPosition()) {
            context.missing().markErases();
        }
        context.progress().erasedUpTo(extent.erasedAt());
    }

    private void skipMessages(Inventory.Extent extent) {
        if (messages.totals().messages() > 0) {
            context.missing()
                    .add(
                            RepairPart.DELETIONS,
                            messages.totals().first(),
                            messages.totals().last());
        }
        if (extent.last() > messages.totals().last()) {
            context.missing()
                    .add(RepairPart.MESSAGES, Math.max(messages.totals().last() + 1, extent.first()), extent.last());
            messages.totals().advanceTo(extent.last(), extent.lastTime());
            messages.writer()
                    .sealUpTo(messages.totals()
                            .last()); // keeps the gap between segments, so that filling it rewrites none
        }
        metadata.consumers().nextId(extent.nextConsumer());
        context.progress().markDirty();
    }

    private void lackAll(List<Integer> ids) {
        ids.forEach(id -> context.missing().add(RepairPart.CONSUMERS, id, id));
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
