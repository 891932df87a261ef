package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.runtime.Await;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The times of the tokens by which accounts allow an import, while clients are connected, as with nats-server 2.15.1. */
class ActivationTest {
    private static final NKey OPERATOR = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey SYSTEM = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey EXPORTER = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey IMPORTER = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey USER = Tokens.key(NKey.Type.USER);

    /** A nats-server needs a part of its time to start. */
    private static final int SECONDS = TestServer.isReference() ? 4 : 1;

    private final long now = TestServer.isReference()
            ? Instant.now().getEpochSecond()
            : Instant.parse("2026-01-01T00:00:00Z").getEpochSecond();
    private final TestServer server = TestServer.start(
            "operator: " + Tokens.operator(OPERATOR, ""),
            "system_account: " + SYSTEM.publicKey(),
            "resolver: MEMORY",
            "resolver_preload {",
            SYSTEM.publicKey() + ": " + Tokens.account(OPERATOR, SYSTEM, "", ""),
            EXPORTER.publicKey() + ": " + Tokens.account(OPERATOR, EXPORTER, "", exports("ends", "stays")),
            IMPORTER.publicKey() + ": "
                    + Tokens.account(
                            OPERATOR,
                            IMPORTER,
                            "",
                            "'imports':[" + imported("ends", "'exp':" + (now + SECONDS)) + ',' + imported("stays", "")
                                    + "]"),
            "}");

    private static String exports(String... subjects) {
        StringBuilder all = new StringBuilder();
        for (String subject : subjects) {
            all.append(all.isEmpty() ? "" : ",")
                    .append("{'name':'e','subject':'" + subject + "','type':'stream','token_req':true}");
        }
        return "'exports':[" + all + "]";
    }

    private static String imported(String subject, String more) {
        String token = Tokens.sign(
                EXPORTER, IMPORTER.publicKey(), "activation", more, "'subject':'" + subject + "','kind':'stream'");
        return "{'name':'e','subject':'" + subject + "','account':'" + EXPORTER.publicKey()
                + "','type':'stream','token':'" + token + "'}";
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private JetStreamWire connect(NKey account) {
        return new JetStreamWire(server, "\"jwt\":\"" + Tokens.user(account, USER, "", "'bearer_token':true") + "\"");
    }

    @Test
    void shouldEndAnImportWithItsActivation() {
        // given
        JetStreamWire exporter = connect(EXPORTER);
        JetStreamWire importer = connect(IMPORTER);
        int ending = importer.listen("ends");
        int staying = importer.listen("stays");
        importer.expectNothing(staying);
        exporter.post("ends", "first");
        assertThat(importer.next(ending).payload()).isEqualTo("first");

        // when
        server.advance(Duration.ofSeconds(SECONDS));

        // then
        Await.until("the import has ended", () -> {
            exporter.post("ends", "");
            exporter.post("stays", "");
            importer.next(staying);
            boolean hasEnded = !importer.hasCome(ending);
            if (!hasEnded) {
                importer.next(ending);
            }
            return hasEnded;
        });
        exporter.close();
        importer.close();
    }
}
