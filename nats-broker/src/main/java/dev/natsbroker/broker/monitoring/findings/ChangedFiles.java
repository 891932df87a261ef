package dev.natsbroker.broker.monitoring.findings;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;

/** Gives whoever has changed a file the time to reload it. */
final class ChangedFiles {
    private static final Duration GRACE = Duration.ofSeconds(30);

    private ChangedFiles() {}

    /** Whether the reload is overdue. The date of a file may lie in the future, so it also counts since when the checks know it. */
    static boolean areOverdue(Inspection inspection, List<Path> files) {
        Instant changed = files.stream()
                .map(ChangedFiles::dateOf)
                .max(Comparator.naturalOrder())
                .orElse(Instant.EPOCH);
        Duration known = inspection.view().findingHistory().ageOfChange(files + " " + changed, inspection.now());
        return known.compareTo(GRACE) >= 0
                || Duration.between(changed, inspection.now().date()).compareTo(GRACE) >= 0;
    }

    /** A file that is gone has changed its directory. */
    private static Instant dateOf(Path file) {
        try {
            return Files.getLastModifiedTime(file).toInstant();
        } catch (IOException e) {
            Path directory = file.toAbsolutePath().getParent();
            return directory == null ? Instant.EPOCH : dateOf(directory);
        }
    }
}
