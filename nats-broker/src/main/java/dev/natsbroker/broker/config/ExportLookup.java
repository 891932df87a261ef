package dev.natsbroker.broker.config;

import dev.natsbroker.broker.subject.SubjectPairing;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the one export that decides about an import: who may have it, and on which terms.
 *
 * <p>nats-server takes the export with exactly the import's subject, and otherwise any that covers it. The narrowest one is the same in the first
 * case, and in the second keeps a wide export from opening what a narrow one restricts.
 */
public final class ExportLookup {
    private ExportLookup() {}

    /**
     * The narrowest export that covers all that the import takes, or null if there is none. Exports that repeat its subject add their accounts.
     *
     * @param imported an import whose two subjects fit each other
     */
    public static @Nullable ExportOptions find(List<ExportOptions> exports, ImportOptions imported) {
        byte[] subject =
                SubjectPairing.of(imported.subject(), imported.localSubject()).fromPattern();
        if (!Subjects.isValid(subject, 0, subject.length)) {
            return null;
        }
        ExportOptions found = null;
        for (ExportOptions export : exports) {
            if (export.kind() != imported.kind()
                    || !Subjects.covers(export.subject().getBytes(StandardCharsets.UTF_8), subject)) {
                continue;
            }
            if (found != null && found.subject().equals(export.subject())) {
                found = joined(found, export);
            } else if (found == null || Subjects.covers(found.subject(), export.subject())) {
                found = export;
            }
        }
        return found;
    }

    /** As with nats-server, a restriction by either of them holds. */
    private static ExportOptions joined(ExportOptions first, ExportOptions second) {
        return new ExportOptions(
                first.kind(),
                first.subject(),
                Stream.concat(first.accounts().stream(), second.accounts().stream())
                        .toList(),
                second.accountTokenPosition() == 0 ? first.accountTokenPosition() : second.accountTokenPosition(),
                first.response(),
                first.responseThreshold(),
                first.latency(),
                first.allowTrace());
    }
}
