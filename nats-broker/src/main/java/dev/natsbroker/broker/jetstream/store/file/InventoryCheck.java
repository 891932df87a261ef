package dev.natsbroker.broker.jetstream.store.file;

import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;

/** Compares a store with an {@link Inventory}, and notes what it lacks. Owned by the stream's lane. */
public final class InventoryCheck {
    private final StreamCore core;
    private final StoreParts parts;
    private final Consumers consumers;

    InventoryCheck(StreamCore core, StoreParts parts) {
        this.core = core;
        this.parts = parts;
        this.consumers = parts.consumers();
    }

    /** What the checkpoint consists of that was captured last, if nothing has changed since. */
    public Inventory take() {
        Set<Integer> ids = new TreeSet<>(consumers.ids());
        core.missing.of(RepairPart.CONSUMERS).list(Integer.MAX_VALUE).forEach(id -> ids.add(id.intValue()));
        StreamExtras extras = parts.extras();
        return new Inventory(
                core.checkpointNumber, List.copyOf(ids), extras.ids.fileNames(), extras.note().length > 0, extent());
    }

    /** Makes another store with the same contents. */
    public StoreExport export() {
        return new StoreExport(core, parts);
    }

    private Inventory.Extent extent() {
        long firstMissing = core.missing.of(RepairPart.MESSAGES).next(1);
        long firstLost = core.damage.sequences().next(1);
        Segment newest = Objects.requireNonNullElseGet(core.segments.newest(), () -> new Segment(0, 0));
        return new Inventory.Extent(
                core.checkpointPosition,
                LongStream.of(core.first, firstMissing, firstLost)
                        .filter(each -> each > 0)
                        .min()
                        .orElse(0),
                core.last,
                core.lastTime,
                consumers.nextId(),
                core.erasedAt,
                newest.first,
                newest.generation,
                newest.written,
                core.missing.isEmpty());
    }

    /**
     * Checks a store that was just opened. It may stand at a later checkpoint, which was cut short.
     *
     * @param hasCheckpoint false if its checkpoint file could not be read
     * @throws UnreadableStoreException if the inventory is too old to tell what is missing
     */
    void begin(Inventory expected, boolean hasCheckpoint) {
        Inventory found = take();
        Inventory.Extent extent = expected.extent();
        core.erasedAt = extent == null ? core.checkpointPosition : extent.erasedAt();
        consumers.expect(expected.consumers());
        if (found.checkpoint() == expected.checkpoint()
                && !Set.copyOf(found.consumers()).containsAll(expected.consumers())) {
            core.damage.report("The file of a consumer is missing in " + core.files.consumers());
        }
        if (expected.hasNote() && !found.hasNote()) {
            core.damage.report(RepairPart.DESCRIPTION, core.files.note() + " is missing");
        }
        if (found.checkpoint() == expected.checkpoint()
                && !Set.copyOf(found.idFiles()).containsAll(expected.idFiles())) {
            core.damage.report(RepairPart.IDS, "Files of message ids are missing in " + core.files.messages());
        }
        if (!hasCheckpoint) {
            core.checkpointNumber = Math.max(core.checkpointNumber, expected.checkpoint());
            doubtGaps(expected);
        } else if (found.checkpoint() < expected.checkpoint()) {
            core.damage.report("Files of " + core.files.directory() + " are missing, or older than they were");
            skipTo(expected);
        } else if (found.checkpoint() > expected.checkpoint() && extent != null && !extent.complete()) {
            // Their files are written after the checkpoint file, which may call them repaired.
            lackAll(expected.consumers());
        }
    }

    /** Without the checkpoint file nobody knows which segments there were, and what was missing. */
    private void doubtGaps(Inventory expected) {
        Inventory.Extent extent = extentOf(expected);
        long next = extent.first();
        while (next > 0 && next <= core.last) {
            long live = core.nextLive(next);
            core.missing.add(RepairPart.MESSAGES, next, live == 0 ? core.last : live - 1);
            next = live == 0 ? 0 : core.nextGap(live);
        }
        if (extent.complete()) {
            skipMessages(extent);
        } else {
            core.damage.report(RepairPart.IDS, "It is unknown which message ids were missing");
            skipTo(expected);
        }
    }

    /** Goes on where another checkpoint ends, without the log in between: all that may have changed there is missing. */
    void skipTo(Inventory target) {
        Inventory.Extent extent = extentOf(target);
        skipMessages(extent);
        Set<Integer> kept = Set.copyOf(target.consumers());
        consumers.dropIf(id -> !kept.contains(id));
        core.missing.remove(RepairPart.CONSUMERS, 1, MissingData.ALL);
        lackAll(target.consumers());
        core.missing.add(RepairPart.DESCRIPTION, 1, 1);
        core.missing.add(RepairPart.IDS, parts.extras().ids.table.lastSequence() + 1, MissingData.ALL);
        core.missing.erases |= extent.erasedAt() > core.checkpointPosition;
        core.erasedAt = Math.max(core.erasedAt, extent.erasedAt());
    }

    private void skipMessages(Inventory.Extent extent) {
        if (core.messages > 0) {
            core.missing.add(RepairPart.DELETIONS, core.first, core.last);
        }
        if (extent.last() > core.last) {
            core.missing.add(RepairPart.MESSAGES, Math.max(core.last + 1, extent.first()), extent.last());
            core.last = extent.last();
            core.lastTime = extent.lastTime();
            core.first = core.messages == 0 ? core.last + 1 : core.first;
            core.writer.sealUpTo(core.last); // the gap lies between segments, so that filling it rewrites none
        }
        consumers.nextId(extent.nextConsumer());
        core.dirty = true;
    }

    private void lackAll(List<Integer> ids) {
        ids.forEach(id -> core.missing.add(RepairPart.CONSUMERS, id, id));
    }

    private Inventory.Extent extentOf(Inventory inventory) {
        Inventory.Extent extent = inventory.extent();
        if (extent == null) {
            throw new UnreadableStoreException(
                    core.files.directory(),
                    "its last checkpoint is missing or damaged",
                    "Another replica has to name it.");
        }
        return extent;
    }
}
