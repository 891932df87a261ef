package dev.natsbroker.broker.jetstream.store.file.subjects;

import dev.natsbroker.broker.jetstream.store.MatchedSubjects;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.store.SubjectTable;

/** The subjects of a small stream, in a {@link SubjectTable}. It lists only the last message of each. */
final class ResidentSubjects implements SubjectEntries {

    private static final int FEW = 8;

    /** Where many filters divide the subjects, the messages of each are far apart, and scanning for them costs more than visiting this many. */
    private static final int FEW_DIRECT = 256;

    final SubjectTable table;
    private final SubjectEntry visited = new SubjectEntry();

    ResidentSubjects(long seed) {
        this.table = new SubjectTable(seed);
    }

    @Override
    public long size() {
        return table.size();
    }

    @Override
    public boolean find(byte[] subject, int offset, int length, SubjectEntry into) {
        int id = table.find(subject, offset, length);
        if (id == SubjectTable.NONE) {
            return into.readAbsent();
        }
        into.read(table.count(id), table.first(id), table.last(id));
        return true;
    }

    @Override
    public void put(byte[] subject, int offset, int length, SubjectEntry entry) {
        table.put(subject, offset, length, entry.count(), entry.first(), entry.last());
    }

    /** See {@link SubjectCatalog#costsMoreThan}. */
    boolean costsMoreThan(SubjectFilter filter, int subjects) {
        MatchedSubjects matched = table.matched(filter);
        return matched.isDirect() ? !matched.isFew(FEW) : matched.unresolved() > subjects;
    }

    @Override
    public boolean visitFew(SubjectFilter filter, SubjectEntry.Visitor visitor) {
        MatchedSubjects matched = table.matched(filter);
        if (!matched.isFew(matched.isDirect() ? FEW_DIRECT : FEW)) {
            return false;
        }
        for (int id = matched.next(0); id != SubjectTable.NONE; id = matched.next(id + 1)) {
            visited.read(table.count(id), table.first(id), table.last(id));
            visitor.subject(table.array(id), table.offset(id), table.length(id), visited);
        }
        return true;
    }
}
