package dev.natsbroker.broker.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An application reloads its broker from a file. */
@Tag("full")
class EmptiedFileReloadTest {
    private static final String INCLUDES = "include logins.conf\ninclude unused.conf\n";

    @TempDir
    private Path folder;

    private void write(String file, String text) throws IOException {
        Files.writeString(folder.resolve(file), text);
    }

    private BrokerOptions load() {
        BrokerOptions base = BrokerOptions.builder().host("127.0.0.1").port(0).build();
        return ConfigLoader.ofProcess(MappingCheck.NONE)
                .load(folder.resolve("nats.conf").toString(), base)
                .options();
    }

    private NatsBroker start() throws IOException {
        write("nats.conf", INCLUDES);
        write("logins.conf", "authorization { token: secret }");
        write("unused.conf", "");
        return NatsBroker.start(load());
    }

    @ParameterizedTest
    @CsvSource({"# no login, include logins.conf", "max_payload: 2MB, include logins.conf", "'', max_payload: 2MB"})
    void shouldRemoveALoginOnPurpose(String logins, String main) throws IOException {
        try (NatsBroker broker = start()) {
            write("logins.conf", logins);
            write("nats.conf", main + "\ninclude unused.conf");

            broker.reload(load());

            assertThat(broker.options().authorization().token()).isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"nats.conf", "logins.conf"})
    void shouldRefuseAnEmptiedFile(String file) throws IOException {
        try (NatsBroker broker = start()) {
            // given
            write(file, "\n");
            broker.reload(broker.options()); // as the renewal of a certificate does

            // then
            assertThatThrownBy(() -> broker.reload(load()))
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageContainingAll(file + " is missing or empty", "on purpose");
            assertThat(broker.options().authorization().token()).isEqualTo("secret");
        }
    }

    @Test
    void shouldRefuseAFileThatWasEmptyWhileTheApplicationReadIt() throws IOException {
        try (NatsBroker broker = start()) {
            write("nats.conf", "");
            BrokerOptions read = load();
            write("nats.conf", INCLUDES);

            assertThatThrownBy(() -> broker.reload(read)).hasMessageContaining("nats.conf is missing or empty");
        }
    }
}
