package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.store.IncrementalTask;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.SubjectListing;
import java.util.Arrays;

/**
 * Incrementally finds the last message of each matching subject, as of one sequence. Owned by the stream's lane, except for {@link #sorted},
 * which any thread may call once the search is complete.
 */
public final class LastOfSubjects implements IncrementalTask {
    private final ReadableStore store;
    private final SubjectListing subjects;
    private final long end;
    private final StoredMessage message = new StoredMessage();

    private long[] found = new long[16];
    private int count;

    /** Searches up to {@code end}; later messages are ignored. */
    public LastOfSubjects(ReadableStore store, SubjectFilter filter, long end) {
        this.store = store;
        this.subjects = store.listSubjects(filter);
        this.end = end;
    }

    /** The highest sequence that is considered. */
    public long end() {
        return end;
    }

    @Override
    public int step(int work) {
        boolean hasMore = subjects.next(work, (subject, offset, length, messages, first, last) -> {
            long lost = store.lostLastOf(subject, offset, length);
            if (lost > 0 && lost <= end) {
                return true; // an older message is not the subject's value
            }
            if (last <= end) {
                add(last);
            } else if (first <= end) {
                byte[] literal = Arrays.copyOfRange(subject, offset, offset + length);
                long earlier = store.lastMatching(SubjectFilter.of(literal), end);
                if (earlier > 0 && store.read(earlier, message)) {
                    add(earlier);
                }
            }
            return true;
        });
        return hasMore ? 0 : Math.max(1, work - count);
    }

    int count() {
        return count;
    }

    private void add(long sequence) {
        if (count == found.length) {
            found = Arrays.copyOf(found, count * 2);
        }
        found[count++] = sequence;
    }

    /** The sequences found, in ascending order. Sorting many takes a while, and may run on any thread. */
    public long[] sorted() {
        long[] list = Arrays.copyOf(found, count);
        Arrays.sort(list);
        return list;
    }
}
