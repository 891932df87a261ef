package dev.natsbroker.app;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code -t} and {@code --test_reload} check what a start and a reload would use. */
@Tag("full")
@Tag("executable")
class CheckCommandTest {
    @TempDir
    private Path folder;

    private void assertAnswer(int status, String text, String... flags) throws Exception {
        try (ChildServer check = ChildServer.start(folder, flags)) {
            assertThat(String.join("\n", check.awaitOutput())).contains(text);
            assertThat(check.awaitExit()).isEqualTo(status);
        }
    }

    private void write(String file, String text) throws IOException {
        Files.writeString(folder.resolve(file), text + "\n");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --nats.broker.max-pending=1KB                         | 1 | cannot be higher than max_pending
            --nats.broker.max-payloud=1KB                         | 1 | max-payloud
            --management.server.address=127.0.0.1                 | 1 | Actuator is served on the monitoring port
            --management.endpoint.health.group.a.include=nonsense | 1 | the application context cannot start
            --management.endpoint.health.group.a.include=natsBroker | 0 | is valid
            --tlsverify                                           | 1 | TLS Server certificate must be present
            """)
    void shouldCheckPropertiesAndFlagsWithTheFile(String flag, int status, String text) throws Exception {
        write("nats.conf", "listen: '127.0.0.1:-1', http_port: -1");

        assertAnswer(status, text, "-t", "-c", "nats.conf", flag);
    }

    @Test
    void shouldNeedAFileOrProperties() throws Exception {
        assertAnswer(1, "must specify [-c, --config]", "-t");

        write("application.properties", "nats.broker.max-payload=1KB");

        assertAnswer(0, "the Spring properties are valid", "-t");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            max_payload: 100, max_pending: 2MB | 0 | configuration file new.conf can be reloaded
            max_pending: 3MB                   | 3 | config reload not supported for MaxPending
            max_payload: 3MB                   | 1 | cannot be higher than max_pending
            unheard_of: 1                      | 1 | unknown field
            ''                                 | 1 | has no values
            """)
    void shouldTellWhetherAFileCanBeReloadedBesideTheProperties(String wanted, int status, String text)
            throws Exception {
        write("application.properties", "nats.broker.max-pending=2MB");
        write("nats.conf", "max_payload: 200");
        write("new.conf", wanted);

        assertAnswer(status, text, "-t", "-c", "nats.conf", "--test_reload", "new.conf");
    }

    @Test
    void shouldTestAReloadOnlyInATest() throws Exception {
        assertAnswer(
                1,
                "--test_reload can only be used together with -t",
                "-a",
                "127.0.0.1",
                "-p",
                "-1",
                "--test_reload",
                "new.conf");
    }
}
