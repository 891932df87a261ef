package dev.natsbroker.spring.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/**
 * An application that was configured for a released version behaves the same with this one: a property may be deprecated, but keeps its name, type and
 * default. The lists before 0.4.0 have only names.
 */
public abstract class ReleasedPropertiesContract {
    @Test
    protected void shouldKeepThePropertiesOfEachRelease() throws IOException {
        Map<String, String> current =
                PropertyRecorder.read(Path.of("target/classes/META-INF/spring-configuration-metadata.json"));

        // A new module has no release yet.
        for (String release : Files.exists(Path.of("src/api")) ? Releases.since("0.1.0") : List.<String>of()) {
            assertThat(Files.readAllLines(Path.of("src/test/resources/properties-" + release + ".txt")))
                    .isNotEmpty()
                    .filteredOn(line -> !current.containsKey(line) && !current.containsValue(line))
                    .map(line -> line + " is now " + current.getOrDefault(line.split(" ", 2)[0], "missing"))
                    .as("properties of %s that have changed", release)
                    .isEmpty();
        }
    }
}
