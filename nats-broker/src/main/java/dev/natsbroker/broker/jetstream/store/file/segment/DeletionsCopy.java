package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.disk.Disk;
import dev.natsbroker.broker.jetstream.store.file.format.DamagedFileException;
import dev.natsbroker.broker.jetstream.store.file.format.FileFrame;
import dev.natsbroker.broker.jetstream.store.file.format.SequenceRanges;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * A backup of the deletions that the newest segment lists; older segments have theirs in their index files. It is read only if that segment is
 * damaged, and may safely be outdated, because deletions are permanent.
 *
 * <pre>
 *   body of a {@link FileFrame}:
 *   deleted sequences, and those that never existed, as in a record of deletes
 * </pre>
 */
final class DeletionsCopy {
    private DeletionsCopy() {}

    /** @param listed the deletions that the segment lists */
    static byte[] encode(long asset, Segment newest, SequenceRanges listed) {
        SequenceRanges ranges = new SequenceRanges();
        listed.forEach(ranges::add);
        int entries = newest.entries();
        int from = newest.deleted.nextSet(0, entries);
        while (from < entries) {
            int rangeEnd = Math.min(entries, newest.deleted.nextClear(from));
            ranges.add(newest.first + from, newest.first + rangeEnd - 1);
            from = newest.deleted.nextSet(rangeEnd, entries);
        }
        ranges.normalize();
        byte[] body = new byte[ranges.encodedMax()];
        return FileFrame.of(FileFrame.DELETIONS, asset, Arrays.copyOf(body, ranges.encode(body, 0)));
    }

    /** The deletions; none if there is no such file, or if it is damaged as well. */
    static SequenceRanges read(Disk disk, Path path) throws IOException {
        SequenceRanges ranges = new SequenceRanges();
        try {
            FileFrame frame = FileFrame.read(disk, path, FileFrame.DELETIONS);
            if (!ranges.addEncoded(frame.bytes(), FileFrame.BODY, frame.end())) {
                ranges.clear();
            }
        } catch (NoSuchFileException | DamagedFileException e) {
            ranges.clear();
        }
        return ranges;
    }
}
