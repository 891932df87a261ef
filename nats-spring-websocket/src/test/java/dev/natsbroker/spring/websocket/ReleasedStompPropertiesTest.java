package dev.natsbroker.spring.websocket;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * An application that was configured for a released version behaves the same with this one: a property may be deprecated, but keeps its name, type and
 * default. The next release takes its list from {@code target/properties.txt}.
 */
class ReleasedStompPropertiesTest {
    /** For each name, a line with name, type, and the default as JSON if there is one. */
    private static final Map<String, String> PROPERTIES = new TreeMap<>();

    @BeforeAll
    static void readMetadata() throws IOException {
        JsonNode metadata = JsonMapper.shared().readTree(resource("/META-INF/spring-configuration-metadata.json"));
        for (JsonNode property : metadata.path("properties")) {
            String name = property.path("name").asString();
            String line = name + ' ' + property.path("type").asString();
            PROPERTIES.put(name, property.has("defaultValue") ? line + " = " + property.get("defaultValue") : line);
        }
        Files.write(Path.of("target/properties.txt"), PROPERTIES.values());
    }

    @ParameterizedTest
    @ValueSource(strings = "0.4.0")
    void shouldKeepTheTypesAndDefaultsOfTheReleasedProperties(String release) throws IOException {
        assertThat(resource("/properties-" + release + ".txt").lines())
                .isNotEmpty()
                .allSatisfy(line ->
                        assertThat(PROPERTIES.get(line.split(" ", 2)[0])).isEqualTo(line));
    }

    private static String resource(String name) throws IOException {
        try (InputStream resource =
                Objects.requireNonNull(ReleasedStompPropertiesTest.class.getResourceAsStream(name))) {
            return new String(resource.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
