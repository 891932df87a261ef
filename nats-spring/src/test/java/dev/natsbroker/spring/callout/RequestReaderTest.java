package dev.natsbroker.spring.callout;

import static org.assertj.core.api.Assertions.assertThat;

import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Base64;
import org.junit.jupiter.api.Test;
import org.springframework.core.io.ClassPathResource;

/** With a request that nats-server 2.15.1 has sent for a leaf node with a verified certificate. */
class RequestReaderTest {
    private static AuthRequest recorded() throws IOException {
        String token = new ClassPathResource("callout/leaf-node-request.txt")
                .getContentAsString(StandardCharsets.US_ASCII)
                .replaceAll("\\s", "");
        return new RequestReader(Clock.fixed(Instant.EPOCH, ZoneOffset.UTC))
                .read(SignedToken.read(token.getBytes(StandardCharsets.US_ASCII)));
    }

    private static JsonValue claims(String token) throws IOException {
        return JsonParser.parse(Base64.getUrlDecoder().decode(token.split("\\.", -1)[1]));
    }

    @Test
    void shouldReadServerKindAndCertificates() throws IOException {
        AuthRequest request = recorded();

        assertThat(request.server().cluster()).isEqualTo("east");
        assertThat(request.server().tags()).containsExactly("az:1", "ssd");
        assertThat(request.client().kind()).isEqualTo("Leafnode");
        assertThat(request.client().type()).isNull();
        assertThat(request.tls().version()).isEqualTo("1.3");
        assertThat(request.tls().cipher()).isEqualTo("TLS_AES_128_GCM_SHA256");
        assertThat(request.tls().certificates()).isEmpty();
        assertThat(request.tls().verifiedChains()).hasSize(1);
        assertThat(request.tls().verifiedChains().get(0))
                .hasSize(2)
                .allMatch(pem -> pem.startsWith("-----BEGIN CERTIFICATE-----\n"));
    }

    @Test
    void shouldNameTheDefaultAccountAsTheAudienceToo() throws IOException {
        String answer = CalloutFixture.ISSUER.answer(recorded(), AuthorizedUser.in("$G"));

        String user = claims(answer).map.get("nats").map.get("jwt").string;
        assertThat(claims(user).map.get("aud").string).isEqualTo("$G");
    }

    /** A timeout of 2.9 seconds is announced as two. */
    @Test
    void shouldAllowForTheRoundingOfTheServersTimeout() throws Exception {
        byte[] request = ForgedRequests.login("a", Duration.ZERO, 2).getBytes(StandardCharsets.US_ASCII);

        assertThat(RequestReader.patienceIn(SignedToken.readUnverified(request)))
                .isEqualTo(Duration.ofSeconds(3));
    }
}
