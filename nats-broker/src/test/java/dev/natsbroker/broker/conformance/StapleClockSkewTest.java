package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.transport.TestAuthority;
import java.nio.file.Path;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code ocsp.allowed_clockskew}, with a responder whose clock is a minute ahead. */
@Tag("full")
class StapleClockSkewTest {
    @AutoClose
    private final TestAuthority authority = new TestAuthority();

    private final String conf;

    StapleClockSkewTest(@TempDir Path folder) {
        authority.dateAnswers("20260101000100Z");
        TlsOptions files = authority.server(folder, false).build();
        conf = "tls { cert_file: '" + files.certFile() + "', key_file: '" + files.keyFile()
                + "' }\nocsp { mode: always, %s }";
    }

    @Test
    void shouldAllowTheConfiguredSkewAtAStartAndAReload() {
        try (EmbeddedServer server = EmbeddedServer.start(conf.formatted("allowed_clockskew: 60"))) {
            server.reload(conf.formatted("allowed_clockskew: '5m'"));

            assertThatThrownBy(() -> server.reload(conf.formatted("allowed_clockskew: '59s'")))
                    .hasMessageContainingAll("2026-01-01T00:01:00Z", "59s");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                      | 30s
            allowed_clockskew: 0    | 0s
            allowed_clockskew: 1m   | not between 0 and 5m
            allowed_clockskew: -1   | not between 0 and 5m
            allowed_clockskew: true | such as "30s"
            """)
    void shouldRefuse(String key, String error) {
        assertThatThrownBy(() -> EmbeddedServer.start(conf.formatted(key)).close())
                .hasMessageContainingAll("allowed_clockskew", error);
    }
}
