package dev.natsbroker.broker.jetstream.store.file.subjects;

import dev.natsbroker.broker.jetstream.store.RangeVisitor;
import java.io.IOException;

/** The messages of a stream as its segments have them: the data from which {@link SubjectCatalog} is derived. */
public interface LiveMessages {

    /** Visits messages; the subject is valid during the call only. */
    @FunctionalInterface
    interface Visitor {
        void message(byte[] subject, int offset, int length, long sequence) throws IOException;
    }

    /** Visits all messages, oldest first. Blocks on disk I/O. */
    void forEach(Visitor visitor) throws IOException;

    /** Visits the sequences of all messages, as ranges. */
    void forEachRange(RangeVisitor visitor);

    /** The last message of a subject between two sequences (inclusive), or 0. */
    long lastBetween(byte[] subject, int offset, int length, long from, long to);
}
