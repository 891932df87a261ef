package dev.natsbroker.broker.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The releases whose stores are recorded. {@link RecordedReleasesTest} sees to it that none is missing. */
final class Releases {
    private static final Path STORES = Path.of("src/test/resources/dev/natsbroker/broker/release");

    private Releases() {}

    /** The oldest first, and never none. */
    static List<String> since(String first) {
        try (Stream<Path> folders = Files.list(STORES)) {
            List<String> releases = folders.map(folder -> folder.getFileName().toString())
                    .filter(name -> name.matches("[\\d.]+"))
                    .filter(release -> Version.parse(release).compareTo(Version.parse(first)) >= 0)
                    .sorted(Comparator.comparing(Version::parse))
                    .toList();
            assertThat(releases).as("releases since %s in %s", first, STORES).isNotEmpty();
            return releases;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
