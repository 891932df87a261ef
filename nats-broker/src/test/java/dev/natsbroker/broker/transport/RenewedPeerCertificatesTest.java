package dev.natsbroker.broker.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.AccountOptions;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.TlsOptions;
import java.io.IOException;
import java.net.URI;
import java.util.Objects;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Other servers see the certificates of the last reload, as clients do. */
@Tag("full")
class RenewedPeerCertificatesTest {
    private enum Port {
        CLUSTER(NatsBroker::clusterUri, false),
        GATEWAY(NatsBroker::gatewayUri, false),
        LEAF_NODES(NatsBroker::leafNodeUri, true);

        private final Function<NatsBroker, URI> uri;
        private final boolean infoFirst;

        Port(Function<NatsBroker, URI> uri, boolean infoFirst) {
            this.uri = uri;
            this.infoFirst = infoFirst;
        }

        /** The certificate that another server sees. */
        Object certificate(NatsBroker broker) throws IOException {
            URI address = Objects.requireNonNull(uri.apply(broker));
            try (TlsClient client = TlsClient.dial(address.getPort())) {
                if (infoFirst) {
                    assertThat(client.readLine()).startsWith("INFO ");
                }
                client.startTls(TlsFiles.client("client"));
                return client.session().getPeerCertificates()[0];
            }
        }
    }

    private static BrokerOptions with(TlsOptions tls) {
        return BrokerOptions.builder()
                .host("127.0.0.1")
                .port(0)
                .account(AccountOptions.of("SYS"))
                .systemAccount("SYS")
                .cluster(
                        options -> options.name("C1").host("127.0.0.1").port(-1).tls(tls))
                .gateway(
                        options -> options.name("C1").host("127.0.0.1").port(-1).tls(tls))
                .leafNodes(options -> options.host("127.0.0.1").port(-1).tls(tls))
                .build();
    }

    private static TlsOptions server(String name) {
        return TlsFiles.server(name).caFile(TlsFiles.path("ca.pem")).build();
    }

    @ParameterizedTest
    @EnumSource
    void shouldShowTheNewOne(Port port) throws IOException {
        try (NatsBroker broker = NatsBroker.start(with(server("server-rsa")))) {
            assertThat(port.certificate(broker)).isEqualTo(TlsFiles.certificate("server-rsa"));

            broker.reload(with(server("server-ec")));

            assertThat(port.certificate(broker)).isEqualTo(TlsFiles.certificate("server-ec"));
        }
    }

    @Test
    void shouldChangeNothingForAnUnusableOne() throws IOException {
        BrokerOptions good = with(server("server-rsa"));
        TlsOptions foreignKey = server("server-rsa").toBuilder()
                .keyFile(TlsFiles.pair("server-named").keyFile())
                .build();
        try (NatsBroker broker = NatsBroker.start(good)) {
            assertThatThrownBy(() -> broker.reload(with(foreignKey))).isInstanceOf(IllegalArgumentException.class);

            assertThat(broker.options()).isEqualTo(good);
            for (Port port : Port.values()) {
                assertThat(port.certificate(broker)).isEqualTo(TlsFiles.certificate("server-rsa"));
            }
        }
    }
}
