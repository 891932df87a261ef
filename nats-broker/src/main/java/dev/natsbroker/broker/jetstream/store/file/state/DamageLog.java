package dev.natsbroker.broker.jetstream.store.file.state;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.store.StoreDamage;
import dev.natsbroker.broker.jetstream.store.file.format.Bytes;
import dev.natsbroker.broker.jetstream.store.file.format.DamagedFileException;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.MissingData;
import dev.natsbroker.broker.jetstream.store.file.format.RepairPart;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceRanges;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceSet;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What could not be read. Texts are for the life in which the damage was found; the lost sequences are kept in a file, so that the next start
 * knows them and does not tell of them again. Bounded, so that a broken disk does not fill the memory. A replica loses
 * nothing until it {@linkplain #giveUp gives up}: what it cannot read is missing. Owned by the stream's lane.
 *
 * <pre>
 *   body of a {@link FileFrame}:
 *   bytes u64 | lost sequences, as in a record of deletes
 * </pre>
 */
public final class DamageLog {
    private static final int SEQUENCES_MAX = 100_000;
    private static final int REPORTS_MAX = 200;

    private final @Nullable MissingData missing;
    private final SequenceSet sequences = new SequenceSet();
    private final List<String> reports = new ArrayList<>();
    private final List<String> mended = new ArrayList<>();
    private long bytes;
    private int told;
    private boolean dirty;

    /** @param missing null unless the store has replicas */
    public DamageLog(@Nullable MissingData missing) {
        this.missing = missing;
    }

    /** The configuration or the ids of messages cannot be read. */
    public void report(RepairPart part, String text) {
        report(text);
        if (missing != null) {
            missing.add(part, 1, part == RepairPart.IDS ? MissingData.ALL : 1);
        }
    }

    /** Something is lost, or may be. */
    public void report(String text) {
        if (reports.size() < REPORTS_MAX && !reports.contains(text)) {
            reports.add(text);
        } else if (reports.size() == REPORTS_MAX) {
            reports.add("There is more damage than is listed here");
        }
    }

    /** Something was damaged, but is known from another place: nothing is lost. */
    public void mended(String text) {
        if (mended.size() < REPORTS_MAX) {
            mended.add(text);
        }
    }

    /** What was reported since this was asked last. */
    public List<String> news() {
        List<String> news = List.copyOf(reports.subList(told, reports.size()));
        if (missing != null) {
            reports.clear(); // they will be repaired, and are no part of the stream's state
        }
        told = reports.size();
        return news;
    }

    /** What was mended since this was asked last. */
    public List<String> newlyMended() {
        List<String> news = List.copyOf(mended);
        mended.clear();
        return news;
    }

    /** Messages are lost, {@code to} inclusive; returns how many of them were not known to be. */
    public long lost(long from, long to) {
        if (missing == null) {
            return giveUp(from, to);
        }
        return sequences.contains(from) ? 0 : missing.add(RepairPart.MESSAGES, from, to);
    }

    /** The same for messages that no replica has either. */
    public long giveUp(long from, long to) {
        long added = sequences.add(from, to);
        dirty |= added > 0;
        return added;
    }

    /** These sequences are not lost: they can be read, or were deleted. */
    public void notLost(long from, long to) {
        if (sequences.count() > 0) {
            dirty |= sequences.remove(from, to) > 0;
        }
    }

    public SequenceSet sequences() {
        return sequences;
    }

    /** Bytes of a file mean nothing. */
    public void bytes(long count) {
        if (missing == null) {
            bytes += count;
            dirty |= count > 0;
        }
    }

    /** Whether anything was wrong in this life: the next checkpoint puts it right as far as it can. */
    public boolean isEmpty() {
        return reports.isEmpty() && mended.isEmpty() && !dirty;
    }

    public @Nullable StoreDamage get() {
        return reports.isEmpty() && sequences.count() == 0
                ? null
                : new StoreDamage(sequences.list(SEQUENCES_MAX), sequences.count(), bytes, List.copyOf(reports));
    }

    public boolean isDirty() {
        return dirty;
    }

    /** The file that keeps it; {@link #giveBack} if it was not written. */
    public byte[] capture(long asset) {
        SequenceRanges ranges = new SequenceRanges();
        sequences.forEach(0, Long.MAX_VALUE, ranges::add);
        byte[] body = new byte[Long.BYTES + ranges.encodedMax()];
        Bytes.putLong(body, 0, bytes);
        int end = ranges.encode(body, Long.BYTES);
        dirty = false;
        return FileFrame.of(FileFrame.LOST, asset, Arrays.copyOf(body, end));
    }

    public void giveBack() {
        dirty = true;
    }

    /** Reads what earlier lives have found. */
    public void load(Disk disk, Path path) throws IOException {
        try {
            FileFrame frame = FileFrame.read(disk, path, FileFrame.LOST);
            ByteBuffer body = frame.body();
            SequenceRanges ranges = new SequenceRanges();
            if (body.remaining() < Long.BYTES
                    || !ranges.addEncoded(frame.bytes(), FileFrame.BODY + Long.BYTES, frame.end())) {
                throw new DamagedFileException(path + " contradicts itself");
            }
            bytes = body.getLong();
            ranges.forEach(sequences::add);
        } catch (DamagedFileException e) {
            dirty = true;
            mended("The list of lost messages starts again: " + e.getMessage());
        }
    }
}
