package dev.natsbroker.broker.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.config.conf.ConfigException;
import dev.natsbroker.broker.text.UrlAuthority;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** A file that nats-server starts with is accepted, or the manual lists it. The table {@code reference-answers.txt} has the unusual forms. */
class ReferenceAnswersTest {

    private static final ConfigLoader LOADER =
            new ConfigLoader(path -> new byte[0], Map.of("HOME", "/home/me")::get, MappingCheck.NONE);

    static List<String> rows() throws IOException {
        return Files.readAllLines(Path.of("src/test/resources/config/reference-answers.txt")).stream()
                .filter(line -> !line.isEmpty() && !line.startsWith("#"))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("rows")
    void shouldAnswerAsNatsServerOrListTheDifference(String row) throws IOException {
        String[] verdict = row.split(" ", 2);
        String[] parts = verdict[1].split(" == ", 2);
        switch (verdict[0]) {
            case "same" -> assertThat(valid(parts[0])).isEqualTo(valid(parts[1]));
            case "starts" -> assertThatCode(() -> valid(parts[0])).doesNotThrowAnyException();
            case "refused" ->
                assertThatThrownBy(() -> valid(parts[0]))
                        .isInstanceOf(ConfigException.class)
                        .hasMessageContaining(parts[1]);
            case "listed" -> {
                assertThatThrownBy(() -> valid(parts[0])).isInstanceOf(ConfigException.class);
                assertThat(Files.readString(Path.of("../docs/reference/compatibility.md"))
                                .contains(parts[1]))
                        .as("compatibility.md has %s", parts[1])
                        .isTrue();
            }
            default -> throw new IllegalArgumentException(row);
        }
    }

    @Test
    void shouldKeepADollarSignThatNamesNoVariable() {
        BrokerOptions options = valid("leaf {remotes: [{url: \"nats://a:1\", creds: \"/keys/$SYS.creds\"}]}");

        assertThat(options.leafNodes().remotes().get(0).credentials()).isEqualTo(Path.of("/keys/$SYS.creds"));
    }

    @ParameterizedTest
    @CsvSource({"a, a:7", "a:1, a:1", "a:0, a:7", "a:-1, a:7", "' a : 1 ', a:1", "[::1], [::1]:7", "[::1]:0, [::1]:7"})
    void shouldCompleteAnAdvertisedAddress(String written, String advertised) {
        assertThat(UrlAuthority.withDefaultPort(written, 7)).isEqualTo(advertised);
    }

    private static BrokerOptions valid(String file) {
        BrokerOptions options = LOADER.loadText(AcceptedKeysTest.fileOf(file), BrokerOptions.defaults())
                .options();
        options.validate();
        return options;
    }
}
