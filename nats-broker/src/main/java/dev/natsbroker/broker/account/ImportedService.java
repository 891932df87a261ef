package dev.natsbroker.broker.account;

import dev.natsbroker.broker.subject.SubjectPairing;
import dev.natsbroker.broker.subject.Subjects;
import org.jspecify.annotations.Nullable;

/** A service import of an account. Immutable. */
public final class ImportedService {
    private final Account exporter;
    private final SubjectPairing toImporter;
    private final SubjectPairing toExporter;
    private final byte[] exported;
    private final byte[] local;

    /** @param subjects pairs the subjects of the exporting and the importing account */
    public ImportedService(Account exporter, SubjectPairing subjects) {
        this.exporter = exporter;
        this.toImporter = subjects;
        this.toExporter = subjects.reversed();
        this.exported = subjects.fromPattern();
        this.local = subjects.toPattern();
    }

    Account exporter() {
        return exporter;
    }

    /** Its subjects in the importing account; must not be modified. */
    byte[] filter() {
        return local;
    }

    /** The subject that a request has in the exporting account; null if it does not go through this import. */
    byte @Nullable [] exportedName(byte[] subject, int offset, int length) {
        return Subjects.matches(local, 0, local.length, subject, offset, length)
                ? toExporter.map(subject, offset, length)
                : null;
    }

    /** The importer's name for a subject of the exporter; null if this import does not cover it. */
    byte @Nullable [] localName(byte[] subject) {
        return Subjects.matches(exported, subject) ? toImporter.map(subject, 0, subject.length) : null;
    }
}
