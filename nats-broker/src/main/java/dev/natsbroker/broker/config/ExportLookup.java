package dev.natsbroker.broker.config;

import dev.natsbroker.broker.subject.SubjectPairing;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Stream;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Finds the export that governs an import: which accounts may import it, and with which settings.
 *
 * <p>nats-server uses the export with exactly the import's subject, and otherwise any export that covers it. Choosing the narrowest export
 * gives the same result in the first case, and in the second prevents a broad export from bypassing the restrictions of a narrow one.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ExportLookup {
    private ExportLookup() {}

    /**
     * The narrowest export that covers the whole import, or null if there is none. Exports with the same subject merge their accounts.
     *
     * @param imported an import whose two subjects are compatible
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

    /** As in nats-server, the restrictions of both exports apply. */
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
