package dev.natsbroker.broker.jetstream.store.file.segment;

import dev.natsbroker.broker.jetstream.store.file.subjects.SubjectCatalog;
import java.util.Arrays;

/**
 * Loads the subjects of segments into the stream's catalog while it is opened, from the newest segment to the oldest, because only newer
 * segments record the deletions in older ones. Used by one thread.
 */
final class TableLoader {
    private final SubjectCatalog subjects;
    private int[] counts = {};
    private long[] firsts = {};
    private long[] lasts = {};

    TableLoader(SubjectCatalog subjects) {
        this.subjects = subjects;
    }

    /** Starts a segment with {@code count} subjects. */
    void begin(int count) {
        if (counts.length < count) {
            counts = new int[count];
            firsts = new long[count];
            lasts = new long[count];
        }
        Arrays.fill(counts, 0, count, 0);
    }

    /** Counts a live message of the segment's subject {@code local}. */
    void count(int local, long sequence) {
        if (counts[local]++ == 0) {
            firsts[local] = sequence;
        }
        lasts[local] = sequence;
    }

    /** Completes a subject of the segment, adding its messages to the catalog. */
    void subject(int local, byte[] bytes, int offset, int length) {
        if (counts[local] > 0) {
            subjects.load(bytes, offset, length, counts[local], firsts[local], lasts[local]);
        }
    }
}
