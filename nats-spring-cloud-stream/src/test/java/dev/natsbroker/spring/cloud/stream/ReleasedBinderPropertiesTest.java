package dev.natsbroker.spring.cloud.stream;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** An application that was configured for a released version starts with this one: a property may be deprecated, but does not vanish. */
class ReleasedBinderPropertiesTest {

    @ParameterizedTest
    @ValueSource(strings = {"0.2.0", "0.3.0"})
    void shouldKnowTheReleasedProperties(String release) throws IOException {
        JsonNode properties = JsonMapper.shared()
                .readTree(resource("/META-INF/spring-configuration-metadata.json"))
                .path("properties");

        List<String> known = properties
                .valueStream()
                .map(property -> property.path("name").asString())
                .toList();

        assertThat(known)
                .containsAll(resource("/properties-" + release + ".txt").lines().toList());
    }

    private static String resource(String name) throws IOException {
        try (InputStream resource =
                Objects.requireNonNull(ReleasedBinderPropertiesTest.class.getResourceAsStream(name))) {
            return new String(resource.readAllBytes(), StandardCharsets.UTF_8);
        }
    }
}
