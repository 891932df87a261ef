package dev.natsbroker.spring.release;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** An application that was configured for the last release behaves the same with this one: each property keeps its name, type and default. */
public abstract class ReleasedPropertiesContract {
    @Test
    protected void shouldKeepThePropertiesOfTheLastRelease() throws IOException {
        Map<String, String> current =
                PropertyRecorder.read(Path.of("target/classes/META-INF/spring-configuration-metadata.json"));

        assertThat(Files.readAllLines(Path.of("src/test/resources/released-properties.txt")))
                .isNotEmpty()
                .filteredOn(line -> !current.containsValue(line))
                .map(line -> line + " is now " + current.getOrDefault(line.split(" ", 2)[0], "missing"))
                .as("properties that have changed")
                .isEmpty();
    }
}
