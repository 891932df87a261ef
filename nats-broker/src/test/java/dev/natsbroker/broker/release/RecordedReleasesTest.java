package dev.natsbroker.broker.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The other guards take a module's releases from its {@code src/api}, so a jar that is missing there would turn them off. */
class RecordedReleasesTest {
    private static final Path ROOT = Path.of("..");

    @Test
    void shouldHaveTheApiOfEachLibraryForEachReleaseThatHadIt() throws IOException {
        List<String> releases = Files.readAllLines(ROOT.resolve("CHANGELOG.md")).stream()
                .filter(line -> line.startsWith("## "))
                .skip(1) // "Unreleased", or in a tag the release that is recorded after it
                .filter(line -> line.matches("## [\\d.]+"))
                .map(line -> line.substring("## ".length()))
                .toList();

        assertThat(releases).isNotEmpty().allSatisfy(release -> {
            String execution = "<id>api-" + release + "</id>";
            assertThat(pomOf(ROOT)).contains(execution);
            for (Path module : modules()) {
                String pom = pomOf(module);
                if (pom.contains("japicmp-maven-plugin") && !pom.contains(execution + "<phase>none")) {
                    assertThat(module.resolve("src/api/" + module.getFileName() + '-' + release + ".jar"))
                            .as("what .ci/record-release records")
                            .isNotEmptyFile();
                }
            }
        });
    }

    private static List<Path> modules() throws IOException {
        try (Stream<Path> all = Files.list(ROOT)) {
            return all.filter(each -> Files.exists(each.resolve("pom.xml"))).toList();
        }
    }

    private static String pomOf(Path module) throws IOException {
        return Files.readString(module.resolve("pom.xml")).replaceAll("\\s", "");
    }
}
