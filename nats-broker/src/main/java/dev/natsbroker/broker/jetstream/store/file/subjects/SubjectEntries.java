package dev.natsbroker.broker.jetstream.store.file.subjects;

import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import java.io.IOException;

/** Holds the entries of a stream's subjects. Owned by the stream's lane. */
sealed interface SubjectEntries permits ResidentSubjects, SpilledSubjects {

    /** The number of subjects. */
    long size();

    /** Reads an entry, an empty one if the subject has no messages; returns whether it has any. */
    boolean find(byte[] subject, int offset, int length, SubjectEntry into) throws IOException;

    /** Stores an entry that {@link #find} has read for this subject, and that was changed since. */
    void put(byte[] subject, int offset, int length, SubjectEntry entry) throws IOException;

    /** Visits all matching subjects and returns true, or stops and returns false because they are too many to examine for one query. */
    boolean visitFew(SubjectFilter filter, SubjectEntry.Visitor visitor) throws IOException;
}
