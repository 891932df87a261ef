package dev.natsbroker.broker.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.transport.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Routes use BoringSSL, and still accept the same servers as with the JDK's TLS. */
@Tag("full")
class PeerTlsProviderTest {
    @TempDir
    Path folder;

    private String tls(String pair) throws IOException {
        StringBuilder authorities = new StringBuilder();
        for (String name : List.of("peer-ca", "peer-ed25519", "peer-p521")) {
            authorities.append(Files.readString(TlsFiles.path(name + ".pem")));
        }
        return "tls { cert_file: '%s', key_file: '%s', ca_file: '%s', timeout: 60 }"
                .formatted(
                        TlsFiles.path(pair + ".pem"),
                        TlsFiles.path(pair + "-key.pem"),
                        Files.writeString(folder.resolve("authorities.pem"), authorities));
    }

    /** The third server is found by gossip. */
    @ParameterizedTest
    @CsvSource({"peer,peer,peer-ed25519", "peer-p521,peer,peer"})
    void shouldConnectServersWithAnyTypesOfKeys(String first, String second, String third) throws IOException {
        try (TestCluster cluster = TestCluster.startWith(1, tls(first))) {
            cluster.add(tls(second));
            cluster.add(tls(third));

            cluster.awaitConnected();

            assertThat(TestCluster.routes(cluster.get(2))).hasSize(8);
        }
    }
}
