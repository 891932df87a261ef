package dev.natsbroker.spring.callout;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.spring.LogCapture;
import io.nats.client.impl.Headers;
import io.nats.client.support.JsonValueUtils;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.context.annotation.Bean;

/** The test plays the server, which encrypts what it asks. */
@Tag("full")
class EncryptedRequestsTest {
    private static final Xkey SERVICE = Xkey.create();
    private static final String HEADER = "Nats-Server-Xkey";

    @RegisterExtension
    static final CalloutFixture nats = new CalloutFixture();

    @RegisterExtension
    final LogCapture log = new LogCapture();

    private final Xkey server = Xkey.create();

    static class Encrypting {
        @Bean
        CalloutIssuer encrypting() {
            return CalloutFixture.ISSUER.withXkey(SERVICE);
        }

        @AuthCallout(issuer = "encrypting")
        AuthDecision decide(AuthRequest request) {
            return AuthDecision.refuse("not today");
        }
    }

    static class Plain {
        @AuthCallout
        AuthDecision decide(AuthRequest request) {
            return AuthDecision.refuse("not today");
        }
    }

    private byte[] ask(Xkey receiver) throws Exception {
        byte[] request = ForgedRequests.good().getBytes(StandardCharsets.US_ASCII);
        return nats.forge(new Headers().put(HEADER, server.publicKey()), server.seal(request, receiver.publicKey()));
    }

    @Test
    void shouldAnswerSoThatOnlyTheServerCanReadIt() throws Exception {
        nats.run(Encrypting.class);

        byte[] answer = server.open(ask(SERVICE), SERVICE.publicKey());

        assertThat(JsonValueUtils.readString(SignedToken.read(answer).map.get("nats"), "error"))
                .isEqualTo("not today");
    }

    @Test
    void shouldSayWhichKeyTheServerHasToHave() throws Exception {
        nats.run(Encrypting.class);

        assertThat(ask(Xkey.create())).isEmpty();

        assertThat(log.lines())
                .anyMatch(line ->
                        line.contains("cannot be decrypted") && line.contains("must be " + SERVICE.publicKey()));
    }

    @Test
    void shouldSayThatAKeyIsMissing() throws Exception {
        nats.run(Plain.class);

        assertThat(ask(SERVICE)).isEmpty();

        assertThat(log.lines()).anyMatch(line -> line.contains("set nats.auth-callout.xkey-seed"));
    }
}
