package dev.natsbroker.broker.jetstream.store;

import dev.natsbroker.broker.subject.SubjectIndex;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Whether a subject matches one of some filters: few are tried one by one, many stand in an index. Used by one thread at a time. */
final class FilterMatcher {
    private static final int FEW = 8;
    /** To put a filter into the index costs as much as to look at so many subjects. */
    private static final int INSERT_COST = 8;

    private final List<byte[]> filters;
    /** Made when it is needed: literal filters are looked up the other way round. */
    private @Nullable SubjectIndex<Boolean> index;
    /** How many filters stand in the index. */
    private int indexed;

    FilterMatcher(List<byte[]> filters) {
        this.filters = filters;
    }

    /** Goes on with the index, see {@link IncrementalTask#step}: for many filters that takes some time. */
    int prepare(int work) {
        if (filters.size() <= FEW || indexed == filters.size()) {
            return work;
        }
        SubjectIndex<Boolean> made = index();
        int left = work;
        while (left > 0 && indexed < filters.size()) {
            byte[] filter = filters.get(indexed++);
            if (Subjects.isValid(filter, 0, filter.length)) { // no other one matches anything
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
