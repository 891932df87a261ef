package dev.natsbroker.spring.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The releases whose store or tables are among the test resources of the module under test. */
public final class Releases {
    private static final Pattern RECORDED = Pattern.compile("(?:store-)?(\\d+\\.\\d+\\.\\d+)(?:\\.zip)?");

    private Releases() {}

    /** The oldest first, and never none. */
    public static List<String> since(String first) {
        try (Stream<Path> resources = Files.walk(Path.of("src/test/resources"))) {
            List<String> releases = resources
                    .map(resource -> RECORDED.matcher(resource.getFileName().toString()))
                    .filter(Matcher::matches)
                    .map(name -> name.group(1))
                    .filter(release -> Version.parse(release).compareTo(Version.parse(first)) >= 0)
                    .sorted(Comparator.comparing(Version::parse))
                    .toList();
            assertThat(releases).as("recorded releases since %s", first).isNotEmpty();
            return releases;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
