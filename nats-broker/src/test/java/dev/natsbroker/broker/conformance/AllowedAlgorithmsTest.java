package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.OperatedServer.OPERATOR;
import static dev.natsbroker.broker.conformance.OperatedServer.USER;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.runtime.Await;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** {@code allowed_algorithms}, and the refusal of post-quantum keys. */
@Tag("full")
class AllowedAlgorithmsTest {
    private static final String CURRENT_ONLY = "\nallowed_algorithms: [ed25519-nkey, ML-DSA-44]";
    private static final String REFUSED = "-ERR 'Authorization Violation'\r\n";
    private static final String LIMITS =
            "'limits':{'subs':-1,'data':-1,'payload':-1,'imports':-1,'exports':-1,'conn':-1}";
    private static final String POST_QUANTUM = "PQ2" + "A".repeat(2104);
    private static final NKey ACCOUNT = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey OTHER = Tokens.key(NKey.Type.ACCOUNT);
    private static final String OLD_USER = Tokens.signVersion1(ACCOUNT, USER, "user", "", "");
    private static final String OLD_ACCOUNT = Tokens.signVersion1(OPERATOR, OTHER, "account", "", LIMITS);

    @TempDir
    private Path folder;

    @AutoClose
    private OperatedServer operated;

    private String conf(String more) {
        return OperatedServer.conf(OperatedServer.full(folder), ACCOUNT) + more;
    }

    private void start(String more) {
        operated = new OperatedServer(EmbeddedServer.start(conf(more)));
    }

    private String push(String token) {
        return operated.system().ask("$SYS.REQ.CLAIMS.UPDATE", token).payload();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            []             | allowed_algorithms cannot be empty
            [rsa, ed25519] | unsupported algorithm "rsa" in allowed_algorithms
            [ML-DSA-65]    | post-quantum
            """)
    void shouldRefuseAListWithoutEd25519OrWithAnUnknownName(String list, String error) {
        assertThatThrownBy(() ->
                        EmbeddedServer.start("allowed_algorithms: " + list).close())
                .hasMessageContainingAll(error, "ed25519-nkey");
    }

    @Test
    void shouldAdmitBothVersionsWithEd25519() {
        start("\nallowed_algorithms: Ed25519");

        assertThat(operated.offer(OLD_ACCOUNT)).isTrue();
        operated.logIn(OLD_USER);
        operated.logIn(OTHER);
    }

    @Test
    void shouldRefuseJwtsOfVersion1WhateverTheirUnsignedHeaderSays() {
        start(CURRENT_ONLY);
        String current = Tokens.user(ACCOUNT, USER, "", "");
        String relabelled = current.substring(0, current.indexOf('.')) + OLD_USER.substring(OLD_USER.indexOf('.'));
        String deletion = Tokens.signClaims(
                OPERATOR,
                "{'typ':'jwt','alg':'ed25519'}",
                "{'iss':'%1$s','sub':'%1$s','nats':{'accounts':['%2$s']}}"
                        .formatted(OPERATOR.publicKey(), OTHER.publicKey()),
                false);

        operated.knock(OLD_USER).expect(REFUSED);
        operated.knock(relabelled).expect(REFUSED);
        assertThat(push(OLD_ACCOUNT)).contains("error", "allowed_algorithms");
        assertThat(operated.system().ask("$SYS.REQ.CLAIMS.DELETE", deletion).payload())
                .contains("allowed_algorithms");
        operated.logIn(current);
    }

    @Test
    void shouldRefuseAnOperatorOfVersion1() {
        String old = conf(CURRENT_ONLY)
                .replace(Tokens.operator(OPERATOR, ""), Tokens.signVersion1(OPERATOR, OPERATOR, "operator", "", ""));

        assertThatThrownBy(() -> EmbeddedServer.start(old).close())
                .hasMessageContainingAll("JWT of the operator", "allowed_algorithms");
    }

    @Test
    void shouldCloseWhatAReloadNoLongerAllows() {
        start("");
        operated.offer(OLD_ACCOUNT);
        RawClient oldUser = operated.logIn(OLD_USER);
        RawClient inOldAccount = operated.logIn(OTHER);
        RawClient bystander = operated.logIn(ACCOUNT);

        operated.server().reload(conf(CURRENT_ONLY));

        assertThat(oldUser.readUntilClosed()).startsWith("-ERR");
        assertThat(inOldAccount.readUntilClosed()).startsWith("-ERR");
        bystander.expectSilenceUntilPong();
        operated.server().reload(conf(""));
        operated.logIn(OTHER);
    }

    @Test
    void shouldEndAnImportWhoseActivationIsNoLongerAllowed() {
        NKey exporter = Tokens.key(NKey.Type.ACCOUNT);
        start("");
        operated.push(exporter, "'exports':[{'subject':'news','type':'stream','token_req':true}]");
        String activation = Tokens.signVersion1(exporter, OTHER, "activation", "", "'subject':'news','type':'stream'");
        operated.push(
                OTHER,
                "'imports':[{'subject':'news','type':'stream','account':'%s','token':'%s'}]"
                        .formatted(exporter.publicKey(), activation));
        RawClient reader = operated.logIn(OTHER).send("SUB news 1\r\n").expectSilenceUntilPong();
        RawClient writer = operated.logIn(exporter).send("PUB news 0\r\n\r\n");
        reader.expect("MSG news 1 0\r\n\r\n");

        operated.server().reload(conf(CURRENT_ONLY));

        writer.send("PUB news 0\r\n\r\n").expectSilenceUntilPong();
        reader.expectSilenceUntilPong();
    }

    @Test
    void shouldHoldAnAuthCalloutToTheList() {
        String conf = "authorization { timeout: 20, users: [ { user: auth, password: auth } ], auth_callout { issuer: "
                + CalloutService.ISSUER.publicKey() + ", auth_users: [ auth ] } }";
        try (EmbeddedServer server = EmbeddedServer.start(conf);
                JetStreamWire service = new JetStreamWire(server.port(), "auth", "auth")) {
            int requests = service.listen("$SYS.REQ.USER.AUTH");
            try (RawClient before = server.connect("\"user\":\"a\"").send("PING\r\n")) {
                grantVersion1(server, service, service.next(requests));
                before.expect("PONG\r\n");

                server.reload(conf + CURRENT_ONLY);

                assertThat(before.readUntilClosed()).startsWith("-ERR");
            }
            try (RawClient after = server.connect("\"user\":\"a\"")) {
                grantVersion1(server, service, service.next(requests));
                after.expect(REFUSED);
            }
        }
    }

    private static void grantVersion1(EmbeddedServer server, JetStreamWire service, JetStreamWire.Message request) {
        String key = new JsonMapper()
                .readTree(Base64.getUrlDecoder().decode(request.payload().split("\\.")[1]))
                .at("/nats/user_nkey")
                .stringValue();
        String user = Tokens.signVersion1(CalloutService.ISSUER, NKey.ofPublicKey(key), "user", "'aud':'$G'", "");
        String audience = "'aud':'" + server.broker().serverId() + "'";
        service.post(
                request.reply(),
                Tokens.sign(CalloutService.ISSUER, key, "authorization_response", audience, "'jwt':'" + user + "'"));
    }

    @Test
    void shouldShowTheAlgorithmsInVarz() {
        try (EmbeddedServer server = EmbeddedServer.start("http_port: -1")) {
            assertThat(HttpPage.of(server, "/varz").json().has("allowed_algorithms"))
                    .isFalse();
            assertThat(HttpPage.of(server, "/varz").json().path("key_algorithms"))
                    .hasToString("[\"ed25519\"]");

            server.reload("http_port: -1, allowed_algorithms: [ML-DSA-87, ED25519, ed25519]");

            assertThat(HttpPage.of(server, "/varz").json().path("allowed_algorithms"))
                    .hasToString("[\"ML-DSA-87\",\"ed25519\",\"ed25519-nkey\"]");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "trusted_keys: O%s",
                "resolver_preload { A%s: eyJ }",
                "authorization { users: [{nkey: U%s}] }",
                "leafnodes { port: -1, authorization { nkey: U%s } }",
                "authorization { auth_callout { issuer: A%s, auth_users: [a] } }",
                "proxies { trusted: [{key: U%s}] }"
            })
    void shouldNameAPostQuantumKeyInTheConfiguration(String conf) {
        assertThatThrownBy(
                        () -> EmbeddedServer.start(conf.formatted(POST_QUANTUM)).close())
                .hasMessageContainingAll("post-quantum", "Ed25519");
    }

    @Test
    void shouldNameAPostQuantumJwtOrKeyInAPush() {
        start("");

        assertThat(push(Tokens.signClaims(OPERATOR, "{'typ':'JWT','alg':'ML-DSA-44'}", "{}", true)))
                .contains("post-quantum");
        assertThat(push(Tokens.sign(OPERATOR, "A" + POST_QUANTUM.substring(0, 59), "account", "", "")))
                .contains("post-quantum");
        assertThat(push(Tokens.account(OPERATOR, OTHER, "", "'signing_keys':['A" + POST_QUANTUM + "']")))
                .contains("post-quantum");
        assertThat(push(Tokens.account(OPERATOR, OTHER, "", "'public_key':'A" + POST_QUANTUM + "'")))
                .contains("post-quantum");
    }

    @Test
    void shouldNameAPostQuantumKeyOfALogin() {
        List<String> log = new CopyOnWriteArrayList<>();
        String conf = "authorization { users: [{nkey: " + USER.publicKey() + "}] }";
        try (EmbeddedServer server = EmbeddedServer.start(EmbeddedServer.options(conf, 1), log);
                RawClient client = server.connect("\"nkey\":\"U" + POST_QUANTUM + "\"")) {
            client.expect(REFUSED).expectClosed();

            Await.until("the reason in the log", () -> log.stream().anyMatch(line -> line.contains("post-quantum")));
        }
    }
}
