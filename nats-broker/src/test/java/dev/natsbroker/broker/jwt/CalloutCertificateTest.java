package dev.natsbroker.broker.jwt;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.AuthResult;
import dev.natsbroker.broker.auth.ConfiguredAuthenticator;
import dev.natsbroker.broker.auth.Credentials;
import dev.natsbroker.broker.auth.CurveKey;
import dev.natsbroker.broker.auth.LoginAttempt;
import dev.natsbroker.broker.auth.LoginChecks;
import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.auth.Ports;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.CalloutOptions;
import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.config.UserOptions;
import dev.natsbroker.broker.runtime.BrokerClock;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** With {@code verify_and_map} the certificate says who a client is, also where a service decides about most of them. */
class CalloutCertificateTest {
    private static final Random RANDOM = new Random(5);
    private static final NKey ISSUER = NKey.generate(NKey.Type.ACCOUNT, RANDOM);

    /** The user of the certificate {@code alternative-names}. */
    private static final String ALICE = "alice@example.com";

    private final List<JsonNode> requests = new ArrayList<>();

    private AuthResult login(@Nullable String user, String exception) throws Exception {
        CalloutOptions callout = new CalloutOptions(
                ISSUER.publicKey(), BrokerOptions.GLOBAL_ACCOUNT, List.of(exception), null, List.of());
        BrokerOptions options = BrokerOptions.builder()
                .tls(TlsOptions.builder().verify(true).verifyAndMap(true).build())
                .users(UserOptions.of("auth", null), UserOptions.of(ALICE, null))
                .build();
        CalloutServer server = new CalloutServer(
                NKey.generate(NKey.Type.SERVER, RANDOM),
                CurveKey.generate(RANDOM),
                "s",
                "2.15.1",
                () -> null,
                this::answerNothing,
                BrokerClock.system(),
                RANDOM,
                LoginChecks.direct(BrokerClock.system()),
                new CalloutQueue(BrokerClock.system(), Runnable::run));
        CalloutAuthenticator authenticator =
                new CalloutAuthenticator(Ports.ofClients(options), options, callout, CalloutLogins.of(options), server);
        Credentials credentials = new Credentials(
                user, null, null, null, null, null, null, null, ConnectionType.STANDARD, List.of(certificate()));
        return authenticator
                .authenticate(credentials, new LoginAttempt())
                .toCompletableFuture()
                .join();
    }

    private CompletableFuture<Optional<byte[]>> answerNothing(
            String account, String subject, byte[] headers, byte[] request) {
        String claims = new String(request, StandardCharsets.US_ASCII).split("\\.")[1];
        requests.add(new JsonMapper().readTree(Base64.getUrlDecoder().decode(claims)));
        return CompletableFuture.completedFuture(Optional.of(new byte[0]));
    }

    private static X509Certificate certificate() throws IOException, CertificateException {
        try (InputStream in = ConfiguredAuthenticator.class.getResourceAsStream("alternative-names.pem")) {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(Objects.requireNonNull(in));
        }
    }

    /** Whoever has any certificate could otherwise log in as the service itself. */
    @Test
    void shouldAskAboutTheUserOfTheCertificateWhoeverTheClientSaysItIs() throws Exception {
        AuthResult result = login("auth", "auth");

        assertThat(result).isInstanceOf(AuthResult.Rejected.class);
        assertThat(requests).hasSize(1);
        assertThat(requests.get(0).path("nats").path("client_info").path("user").stringValue())
                .isEqualTo(ALICE);
    }

    @Test
    void shouldLetInTheExceptionByItsCertificateAlone() throws Exception {
        AuthResult result = login(null, ALICE);

        assertThat(result).isInstanceOf(AuthResult.Accepted.class);
        assertThat(requests).isEmpty();
    }
}
