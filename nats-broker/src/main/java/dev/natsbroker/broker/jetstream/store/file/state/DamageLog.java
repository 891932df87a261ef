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
 * Records unreadable data. Reports last only until the store is closed; the lost sequences are persisted in a file, so that the next start
 * does not report them again. Bounded, so that a broken disk does not fill the memory. A replica loses
 * nothing until it {@linkplain #giveUp gives up}: what it cannot read is missing. Owned by the stream's lane.
 *
 * <pre>
 *   body of a {@link FileFrame}:
 *   {@link LostSubjects}, only in the kind that has them | bytes u64 | lost sequences, as in a record of deletes
 * </pre>
 */
public final class DamageLog {
    private static final int SEQUENCES_MAX = 100_000;
    private static final int REPORTS_MAX = 200;

    private final @Nullable MissingData missing;
    private final SequenceSet sequences = new SequenceSet();
    private final List<String> reports = new ArrayList<>();
    private final List<String> mended = new ArrayList<>();
    private final LostSubjects subjects;
    private long bytes;
    private int told;
    private boolean dirty;

    /**
     * Creates an empty damage log.
     *
     * @param missing null unless the store has replicas
     * @param keepsSubjects whether a subject whose last message is lost is refused
     */
    DamageLog(@Nullable MissingData missing, boolean keepsSubjects) {
        this.subjects = new LostSubjects(keepsSubjects, this::giveBack);
        this.missing = missing;
    }

    /** Reports that the configuration or the message ids cannot be read. */
    public void report(RepairPart part, String text) {
        report(text);
        if (missing != null) {
            missing.add(part, 1, part == RepairPart.IDS ? MissingData.ALL : 1);
        }
    }

    /** Reports that data is lost, or may be. */
    public void report(String text) {
        if (reports.size() < REPORTS_MAX && !reports.contains(text)) {
            reports.add(text);
        } else if (reports.size() == REPORTS_MAX) {
            reports.add("There is more damage than is listed here");
        }
    }

    /** Reports damage that was recovered from elsewhere, without loss. */
    public void mended(String text) {
        if (mended.size() < REPORTS_MAX) {
            mended.add(text);
        }
    }

    /** The reports since the last call. */
    public List<String> news() {
        List<String> news = List.copyOf(reports.subList(told, reports.size()));
        if (missing != null) {
            reports.clear(); // the data will be repaired, so the reports are not part of the stream's state
        }
        told = reports.size();
        return news;
    }

    /** The recovered damage since the last call. */
    public List<String> newlyMended() {
        List<String> news = List.copyOf(mended);
        mended.clear();
        return news;
    }

    /** Records lost messages, {@code to} inclusive; returns how many of them were not already known to be lost. */
    public long lost(long from, long to) {
        if (missing == null) {
            return giveUp(from, to);
        }
        return sequences.contains(from) ? 0 : missing.add(RepairPart.MESSAGES, from, to);
    }

    /** Records messages as lost that no other replica has either. */
    public long giveUp(long from, long to) {
        long added = sequences.add(from, to);
        dirty |= added > 0;
        return added;
    }

    /** Clears sequences that are not lost: they can be read, or were deleted. */
    public void notLost(long from, long to) {
        if (sequences.count() > 0) {
            dirty |= sequences.remove(from, to) > 0;
        }
    }

    /** On a replica they include those of messages that are only missing so far. */
    public LostSubjects subjects() {
        return subjects;
    }

    /** Whether a message is given up. */
    public boolean isLost(long sequence) {
        return sequence > 0 && sequences.count() > 0 && sequences.contains(sequence);
    }

    public SequenceSet sequences() {
        return sequences;
    }

    /** Counts damaged bytes of a file. */
    public void bytes(long count) {
        if (missing == null) {
            bytes += count;
            dirty |= count > 0;
        }
    }

    /** Whether no damage was found since the store was opened. The next checkpoint corrects any damage as far as it can. */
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

    /** Captures the file's content; call {@link #giveBack} if it was not written. */
    public byte[] capture(long asset) {
        SequenceRanges ranges = new SequenceRanges();
        sequences.forEach(0, Long.MAX_VALUE, ranges::add);
        subjects.all().stream()
                .filter(each -> !isLostOrMissing(each.sequence()))
                .forEach(subjects::forget);
        byte[] names = subjects.isEmpty() ? new byte[0] : subjects.encode();
        byte[] body = Arrays.copyOf(names, names.length + Long.BYTES + ranges.encodedMax());
        Bytes.putLong(body, names.length, bytes);
        int end = ranges.encode(body, names.length + Long.BYTES);
        dirty = false;
        return FileFrame.of(
                subjects.isEmpty() ? FileFrame.LOST : FileFrame.LOST_WITH_SUBJECTS, asset, Arrays.copyOf(body, end));
    }

    private boolean isLostOrMissing(long sequence) {
        return isLost(sequence) || (missing != null && missing.lacks(RepairPart.MESSAGES, sequence));
    }

    public void giveBack() {
        dirty = true;
    }

    /** Loads the losses that earlier runs have found. */
    public void load(Disk disk, Path path) throws IOException {
        try {
            FileFrame frame = readEitherKind(disk, path);
            ByteBuffer body = frame.body();
            if (frame.kind() == FileFrame.LOST_WITH_SUBJECTS) {
                subjects.load(body);
                dirty = false;
            }
            SequenceRanges ranges = new SequenceRanges();
            if (body.remaining() < Long.BYTES
                    || !ranges.addEncoded(frame.bytes(), FileFrame.BODY + body.position() + Long.BYTES, frame.end())) {
                throw new DamagedFileException(path + " contradicts itself");
            }
            bytes = body.getLong();
            ranges.forEach(sequences::add);
        } catch (DamagedFileException e) {
            dirty = true;
            mended("The list of lost messages is reset: " + e.getMessage());
        }
    }

    /** Whether a file lists lost messages, or is too damaged to tell. A repair leaves one that lists none. */
    public static boolean listsLosses(Disk disk, Path path) throws IOException {
        DamageLog log = new DamageLog(null, false);
        if (disk.exists(path)) {
            log.load(disk, path);
        }
        return log.sequences.count() > 0 || !log.isEmpty();
    }

    private static FileFrame readEitherKind(Disk disk, Path path) throws IOException {
        try {
            return FileFrame.read(disk, path, FileFrame.LOST);
        } catch (DamagedFileException e) {
            return FileFrame.read(disk, path, FileFrame.LOST_WITH_SUBJECTS);
        }
    }
}
