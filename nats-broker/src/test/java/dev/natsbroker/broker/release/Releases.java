package dev.natsbroker.broker.release;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** The releases of the module under test: those with a jar in its {@code src/api}. */
final class Releases {
    private Releases() {}

    /** The oldest first. */
    static List<String> since(String first) {
        try (Stream<Path> jars = Files.list(Path.of("src/api"))) {
            return jars.map(jar -> jar.getFileName().toString())
                    .filter(name -> name.endsWith(".jar"))
                    .map(name -> name.substring(name.lastIndexOf('-') + 1, name.lastIndexOf('.')))
                    .filter(release -> Version.parse(release).compareTo(Version.parse(first)) >= 0)
                    .sorted(Comparator.comparing(Version::parse))
                    .toList();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
