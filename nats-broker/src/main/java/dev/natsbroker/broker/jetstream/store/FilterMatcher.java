package dev.natsbroker.broker.jetstream.store;

import dev.natsbroker.broker.subject.SubjectIndex;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Tests whether a subject matches any of several filters: one by one if they are few, otherwise with an index. Used by one thread at a time. */
final class FilterMatcher {
    private static final int FEW = 8;
    /** The cost of indexing one filter, in subjects examined. */
    private static final int INSERT_COST = 8;

    private final List<byte[]> filters;
    /** Created lazily: literal filters are looked up in the subject table instead. */
    private @Nullable SubjectIndex<Boolean> index;
    /** The number of filters in the index. */
    private int indexed;

    FilterMatcher(List<byte[]> filters) {
        this.filters = filters;
    }

    /** Continues building the index, which takes a while for many filters; see {@link IncrementalTask#step}. */
    int prepare(int work) {
        if (filters.size() <= FEW || indexed == filters.size()) {
            return work;
        }
        SubjectIndex<Boolean> made = index();
        int left = work;
        while (left > 0 && indexed < filters.size()) {
            byte[] filter = filters.get(indexed++);
            if (Subjects.isValid(filter, 0, filter.length)) { // an invalid filter matches nothing
                made.insert(filter, null, true);
            }
            left -= INSERT_COST;
        }
        return indexed < filters.size() ? 0 : Math.max(1, left);
    }

    private SubjectIndex<Boolean> index() {
        SubjectIndex<Boolean> made = index == null ? new SubjectIndex<>() : index;
        index = made;
        return made;
    }

    boolean matches(byte[] subject, int offset, int length) {
        if (filters.size() > FEW) {
            prepare(Integer.MAX_VALUE);
            return index().hasInterest(subject, offset, length);
        }
        for (int i = 0; i < filters.size(); i++) {
            byte[] filter = filters.get(i);
            if (Subjects.matches(filter, 0, filter.length, subject, offset, length)) {
                return true;
            }
        }
        return false;
    }
}
