package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.runtime.ServerLog;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** No port writes the credentials of a CONNECT to the log, whatever is wrong with it. */
class SecretsInLogTest {
    private static final String SECRETS = "\"pass\":\"hush\",\"auth_token\":\"hush\",\"sig\":\"hush\",\"jwt\":\"hush\"";

    private final List<String> lines = new CopyOnWriteArrayList<>();

    @AutoClose
    private final TestServer server = EmbeddedServer.start("""
            debug: true
            trace: true
            accounts { A { users: [{user: a, password: p}] }, SYS {} }
            system_account: SYS
            cluster { name: C1, listen: "127.0.0.1:-1", authorization { user: r, password: p } }
            gateway { name: C1, listen: "127.0.0.1:-1", authorization { user: g, password: p } }
            leafnodes { listen: "127.0.0.1:-1" }
            """, new ServerLog() {
        @Override
        public void write(Level level, String text) {
            lines.add(text);
        }

        @Override
        public boolean isEnabled(Level level) {
            return true;
        }
    });

    @ParameterizedTest
    @CsvSource({"'}', 0", "',broken', 0", "',\"name\":\"', 100000"})
    void shouldLeaveThemOut(String end, int padding) {
        for (int port : List.of(server.port(), server.clusterPort(), server.gatewayPort(), server.leafNodePort())) {
            try (RawClient peer = RawClient.dial(port)) {
                peer.trySend(("CONNECT {" + SECRETS + end + "x".repeat(padding) + "\r\n")
                        .getBytes(StandardCharsets.US_ASCII));
                peer.drainUntilClosed();
            }
        }

        assertThat(lines).anyMatch(line -> line.contains("connection closed")).noneMatch(line -> line.contains("hush"));
    }
}
