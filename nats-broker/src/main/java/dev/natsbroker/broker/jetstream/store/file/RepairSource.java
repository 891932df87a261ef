package dev.natsbroker.broker.jetstream.store.file;

import dev.natsbroker.broker.jetstream.store.DedupeTable;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Answers the {@link RepairRequest} of another replica with what this one knows for certain, and says what it does not. Used once, on the lane. */
final class RepairSource {
    /** So that neither lane is held up by the deletions of one page. */
    private static final int GAPS_MAX = 8 << 10;

    private static final int GAP_BYTES = 4;
    private static final int IDS_AT_ONCE = 256;

    private final StreamCore core;
    private final MessageReading reading;
    private final RepairRequest request;
    private final SequenceSet deleted = new SequenceSet();
    private final SequenceSet unknown = new SequenceSet();
    private final SequenceSet lost = new SequenceSet();
    private final List<byte[]> items = new ArrayList<>();
    private long bytes;
    private int gaps;

    RepairSource(StreamCore core, MessageReading reading, RepairRequest request) {
        this.core = core;
        this.reading = reading;
        this.request = request;
    }

    /** @param end what one of the other methods has returned */
    RepairPage page(long position, long end) {
        core.missing.of(request.part()).forEach(request.from(), end, unknown::add);
        deleted.forEach(unknown::remove);
        return new RepairPage(position, end, deleted, unknown, lost, items);
    }

    private void add(byte[] item) {
        items.add(item);
        bytes += item.length;
    }

    private boolean hasSpace() {
        return bytes + (long) gaps * GAP_BYTES < Math.max(1, request.bytesMax()) && gaps < GAPS_MAX;
    }

    long addDescription(byte[] meta, byte[] note) {
        add(meta);
        add(note);
        return request.to();
    }

    long addConsumers(Consumers consumers) {
        consumers.logAll();
        for (Consumers.Entry entry : consumers.between(request.from(), request.to())) {
            if (!core.missing.lacks(RepairPart.CONSUMERS, entry.id)) {
                add(Bytes.wrap(new byte[Integer.BYTES]).putInt(entry.id).array());
                add(entry.name.getBytes(StandardCharsets.UTF_8));
                add(entry.meta);
                add(entry.state.transferSnapshot());
            }
            if (!hasSpace()) {
                return entry.id;
            }
        }
        return request.to();
    }

    long addIds(DedupeTable ids) {
        long number = ids.numberAt(request.from());
        for (; number < ids.nextNumber() && hasSpace(); number += IDS_AT_ONCE) {
            ids.entries(number, number + IDS_AT_ONCE)
                    .forEach((sequence, date, id, offset, length) -> add(Bytes.wrap(new byte[2 * Long.BYTES + length])
                            .putLong(sequence)
                            .putLong(date)
                            .put(id, offset, length)
                            .array()));
        }
        return number < ids.nextNumber() ? ids.sequenceOf(number - 1) : request.to();
    }

    /** Adds the gaps, and the records if they are asked for. */
    long addMessages() {
        long next = request.from();
        while (next <= request.to() && hasSpace()) {
            long live = core.nextLive(next);
            if (live != next) {
                long end = live == 0 ? request.to() : Math.min(live - 1, request.to());
                deleted.add(next, end);
                gaps++;
                next = end + 1;
            } else if (request.part() == RepairPart.MESSAGES) {
                Optional.ofNullable(reading.copyOfRecord(next++)).ifPresent(this::add);
            } else {
                next = core.nextGap(live);
            }
        }
        long end = Math.min(next - 1, request.to());
        sortOut(end);
        return end;
    }

    /** A gap is a deletion only if this replica has seen that. */
    private void sortOut(long end) {
        core.missing.of(RepairPart.MESSAGES).forEach(request.from(), end, unknown::add);
        unknown.add(Math.max(request.from(), core.last + 1), end);
        core.damage.sequences().forEach(request.from(), end, lost::add);
        unknown.forEach(deleted::remove);
        lost.forEach(deleted::remove);
        core.missing.of(RepairPart.DELETIONS).forEach(request.from(), end, unknown::add);
    }
}
