package dev.natsbroker.autoconfigure.client;

import static dev.natsbroker.spring.Wait.LIMIT;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;
import dev.natsbroker.spring.callout.oidc.IssuerJwtDecoder;
import java.net.InetSocketAddress;
import java.util.List;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

/** The auth callout takes signing keys only from a server that has proved the issuer's name. */
@Tag("full")
class IssuerNameTest {
    @ParameterizedTest
    @CsvSource({"addresses, status 404", "other, SSLHandshakeException"})
    void shouldAskOnlyTheIssuersHost(String certificate, String outcome) throws Exception {
        SSLContext tls = SslBundle.of(new PemSslStoreBundle(
                        PemSslStoreDetails.forCertificate("classpath:names/" + certificate + ".pem")
                                .withPrivateKey("classpath:names/key.pem"),
                        PemSslStoreDetails.forCertificate("classpath:names/ca.pem")))
                .createSslContext();
        SSLContext before = SSLContext.getDefault();
        HttpsServer issuer = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        issuer.setHttpsConfigurator(new HttpsConfigurator(tls));
        issuer.start();
        try {
            SSLContext.setDefault(tls);
            IssuerJwtDecoder decoder = new IssuerJwtDecoder(
                    "https://127.0.0.1:" + issuer.getAddress().getPort(), List.of("nats"), LIMIT);

            assertThatThrownBy(() -> decoder.decode("token")).hasMessageContaining(outcome);
        } finally {
            SSLContext.setDefault(before);
            issuer.stop(0);
        }
    }
}
