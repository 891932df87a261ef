package dev.natsbroker.spring.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.LogCapture;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientLibraryTest {
    @RegisterExtension
    final LogCapture log = new LogCapture();

    @Test
    void shouldKnowTheVersionThatItIsBuiltWith() {
        assertThat(ClientLibrary.isKnown())
                .as("run the tests of the Spring modules with this jnats, and add it to ClientLibrary.KNOWN")
                .isTrue();
        assertThat(log.lines()).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "2.25.3, jnats 2.25.3 is not a tested version",
        "2.26.30, jnats 2.26.30 is not a tested version",
        "2.26.3-SNAPSHOT, is not a tested version",
        "development, keep its resource io/nats/jnats/version.properties"
    })
    @SuppressWarnings("try") // the assumption is only closed
    void shouldWarnOnceOfAnyOtherVersion(String version, String warning) {
        try (ClientLibrary.Assumption assumed = ClientLibrary.assume(version)) {
            assertThat(ClientLibrary.isKnown()).isFalse();
            assertThat(ClientLibrary.isKnown()).isFalse();
        }

        assertThat(log.lines()).singleElement().asString().contains(warning, "only its public API");
    }

    @Test
    void shouldNameTheVersionsInTheManual() throws IOException {
        List<String> known = ClientLibrary.KNOWN;

        assertThat(Files.readString(Path.of("../docs/templates.md")))
                .contains("| " + known.get(0) + " to " + known.get(known.size() - 1) + " |");
    }

    @Test
    void shouldPreloadClassesThatExist() {
        assertThat(ClientClasses.NAMES)
                .allSatisfy(name -> assertThat(Class.forName(name)).isNotNull());
    }
}
