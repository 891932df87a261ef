package dev.natsbroker.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class SpringSourcesTest {
    @TempDir
    Path folder;

    @Test
    void shouldFindNothingInAnOrdinaryProcess() throws IOException {
        // given
        Files.createDirectory(folder.resolve("config"));
        Files.createFile(folder.resolve("nats.conf"));

        // then
        assertThat(new SpringSources(
                                folder,
                                List.of("java.home", "user.dir"),
                                Map.of("PATH", "/bin", "NATS_URL", "nats://here"))
                        .present())
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "application.properties",
                "application.yaml",
                "application.yml",
                "config/application.properties",
                "config/prod/application.yaml"
            })
    void shouldFindAFileThatSpringBootReads(String file) throws IOException {
        // given
        Path path = folder.resolve(file);
        Files.createDirectories(path.getParent());
        Files.createFile(path);

        // then
        assertThat(new SpringSources(folder, List.of(), Map.of()).present()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"NATS_BROKER_PORT", "SPRING_APPLICATION_JSON", "MANAGEMENT_ENDPOINTS_ENABLED"})
    void shouldFindAVariable(String variable) {
        assertThat(new SpringSources(folder, List.of(), Map.of(variable, "1")).present())
                .isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"nats.broker.port", "spring.profiles.active", "management.server.port"})
    void shouldFindASystemProperty(String property) {
        assertThat(new SpringSources(folder, List.of(property), Map.of()).present())
                .isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "LOGGING_LEVEL_ROOT, true, 0",
        "LOGGING_FILE_NAME, true, 0",
        "LOGGING_STRUCTURED_FORMAT_CONSOLE, true, 0",
        "LOGGING_LEVEL, false, 0",
        "LOGGING_ENABLED, false, 0",
        "SERVER_NAME, false, 0",
        "SERVER_PORT, false, 1",
        "SERVER_SSL_BUNDLE, false, 1"
    })
    void shouldTellSpringsVariablesFromThoseOfOtherPrograms(String variable, boolean startsSpring, int warnings) {
        SpringSources sources = new SpringSources(folder, List.of(), Map.of(variable, "1"));

        assertThat(sources.present()).isEqualTo(startsSpring);
        assertThat(sources.unused()).hasSize(warnings);
    }

    @Test
    void shouldKeepThePropertiesOfAServerFromTheTrainingBesideIt() throws IOException {
        // given
        Files.createFile(folder.resolve("application.yaml"));
        Map<String, String> variables = Map.of("NATS_BROKER_PID_FILE", "nats.pid");

        // then
        assertThat(new SpringSources(folder, List.of("natsbroker.training"), variables).present())
                .isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "NATS_BROKER_PORT, tcp://10.0.0.5:4222",
        "NATS_BROKER_SERVICE_HOST, 10.0.0.5",
        "NATS_BROKER_SERVICE_PORT, 4222",
        "NATS_BROKER_SERVICE_PORT_CLIENT, 4222",
        "NATS_BROKER_PORT_4222_TCP, tcp://10.0.0.5:4222",
        "NATS_BROKER_PORT_4222_TCP_ADDR, 10.0.0.5",
        "NATS_BROKER_PORT_4222_TCP_PORT, 4222",
        "NATS_BROKER_PORT_4222_TCP_PROTO, tcp"
    })
    void shouldPassOverTheVariablesOfAService(String variable, String value) {
        assertThat(new SpringSources(folder, List.of(), Map.of(variable, value)).present())
                .isFalse();
    }
}
