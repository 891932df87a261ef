package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.conformance.CalloutService.Grant;
import dev.natsbroker.broker.conformance.LoginModel.Port;
import dev.natsbroker.broker.conformance.LoginModel.Shown;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.transport.TlsFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import tools.jackson.databind.JsonNode;

/** What an auth callout is told, and what holds for those whom it admits, as with nats-server 2.15.1. */
class CalloutLoginTest {
    private static final String ALICE = ",'user':'alice','pass':'secret'";
    private static final Grant TO_APP = new Grant("'aud':'APP','name':''", "");

    private final List<AutoCloseable> opened = new ArrayList<>();
    private TestServer server;
    private CalloutService service;

    /** @param callout further fields of {@code auth_callout} */
    private static String conf(String callout, String... more) {
        return """
                accounts {
                  AUTH { users: [ { user: auth, password: auth } ] }
                  APP { users: [ { user: device, password: secret, proxy_required: true }, { user: guest, password: guest } ] }
                  OWN { users: [ { user: own, password: secret } ] }
                  SYS { users: [ { user: admin, password: secret } ] }
                }
                system_account: SYS
                leafnodes { listen: "127.0.0.1:-1" }
                authorization { timeout: 20, auth_callout { issuer: %s, account: AUTH, auth_users: [ auth, admin ], %s } }
                %s
                """.formatted(CalloutService.ISSUER.publicKey(), callout, String.join("\n", more));
    }

    private void start(String conf, Grant grant) throws IOException {
        server = keep(TestServer.start(conf));
        service = keep(new CalloutService(server, conf.contains("tls {"), request -> grant));
    }

    private LoginPeer open(Port port) throws IOException {
        return keep(LoginPeer.open(server, port, false));
    }

    private JetStreamWire as(String user, String password) {
        return keep(new JetStreamWire(server, "\"user\":\"" + user + "\"", "\"pass\":\"" + password + "\""));
    }

    private <T extends AutoCloseable> T keep(T closeable) {
        opened.add(0, closeable);
        return closeable;
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : opened) {
            each.close();
        }
    }

    @Test
    @Tag("full")
    void shouldTellOfTlsAndOfTheServer() throws IOException {
        start(
                conf(
                        "",
                        LoginSetup.tls("verify"),
                        "server_tags: [ \"region:east\" ]",
                        "cluster { name: east, listen: \"127.0.0.1:-1\" }"),
                TO_APP);

        assertThat(keep(LoginPeer.open(server, Port.CLIENT, true)).logIn(ALICE)).isEqualTo("APP");

        JsonNode request = service.requests().get(0);
        assertThat(request.at("/server_id/cluster").asString()).isEqualTo("east");
        assertThat(request.at("/server_id/tags")).hasToString("[\"region:east\"]");
        assertThat(request.at("/client_tls/version").asString()).isEqualTo("1.3");
        assertThat(request.at("/client_tls/cipher").asString()).startsWith("TLS_");
        assertThat(request.at("/client_tls/verified_chains/0").valueStream().map(JsonNode::asString))
                .containsExactly(
                        Files.readString(TlsFiles.path("client.pem")), Files.readString(TlsFiles.path("ca.pem")));
        assertThat(request.path("client_info").propertyNames())
                .containsExactly("host", "id", "user", "name", "kind", "type");
    }

    @Test
    void shouldAskAboutEveryLeafNodeAndCallItOne() throws IOException {
        start(conf("allowed_accounts: [ APP ]"), TO_APP);

        assertThat(open(Port.CLIENT).logIn(",'user':'own','pass':'secret'")).isEqualTo("OWN");
        assertThat(open(Port.LEAF).logIn(",'user':'own','pass':'secret'")).isEqualTo("APP");

        assertThat(service.requests()).hasSize(1);
        JsonNode client = service.requests().get(0).path("client_info");
        assertThat(client.path("kind").asString()).isEqualTo("Leafnode");
        assertThat(client.has("type")).isFalse();
    }

    @Test
    void shouldRejectAnAnswerThatNamesNoAccount() throws IOException {
        start(conf(""), new Grant("", ""));

        assertThat(open(Port.CLIENT).logIn(ALICE)).isNull();
    }

    @Test
    void shouldKeepToTheProxyThatAConfiguredUserNeeds() throws IOException {
        NKey proxy = Tokens.key(NKey.Type.USER);
        start(conf("", "proxies { trusted: [ { key: " + proxy.publicKey() + " } ] }"), TO_APP);
        String device = ",'user':'device','pass':'secret'";

        for (Port port : List.of(Port.CLIENT, Port.LEAF)) {
            LoginPeer proxied = open(port);
            assertThat(proxied.logIn(device + ",'proxy_sig':'" + proxied.signature(proxy) + "'"))
                    .isEqualTo("APP");
            assertThat(open(port).logIn(device)).isNull();
        }
    }

    @Test
    void shouldEndTheTimeOfAClientThatSentNoConnect() throws IOException {
        long now = (TestServer.isReference() ? Instant.now() : Instant.parse("2026-01-01T00:00:00Z")).getEpochSecond();
        start(conf("", "no_auth_user: guest"), new Grant("'aud':'OWN','exp':" + (now + 5), ""));
        LoginPeer client = open(Port.CLIENT);
        assertThat(client.logIn(Shown.NO_CONNECT)).isEqualTo("OWN");

        server.advance(Duration.ofSeconds(5));

        assertThat(client.readUntil(line -> false)).isEqualTo("-ERR 'User Authentication Expired'");
    }

    @Test
    void shouldShowTheNameThatWasSaidIfTheAnswerHasNone() throws IOException {
        start(conf(""), new Grant(TO_APP.claims(), "'pub':{'deny':['x']}"));
        JetStreamWire admin = as("admin", "secret");
        int connects = admin.listen("$SYS.ACCOUNT.APP.CONNECT");

        JsonNode info =
                as("alice", "secret").ask("$SYS.REQ.USER.INFO", "").json().path("data");

        assertThat(info)
                .hasToString("{\"user\":\"alice\",\"account\":\"APP\",\"account_name\":\"APP\","
                        + "\"permissions\":{\"publish\":{\"deny\":[\"x\"]},\"subscribe\":{}}}");
        JsonNode client = admin.next(connects).json().path("client");
        assertThat(client.path("user").asString()).isEqualTo("alice");
        assertThat(client.path("issuer_key").asString()).isEqualTo("APP");
        assertThat(client.has("jwt")).isFalse();
    }

    @Test
    void shouldTellOfLeafNodesThatComeGoAndAreRejected() throws IOException {
        start(conf(""), TO_APP);
        JetStreamWire admin = as("admin", "secret");
        JetStreamWire auth = as("auth", "auth");
        int connects = admin.listen("$SYS.ACCOUNT.APP.CONNECT");
        int disconnects = admin.listen("$SYS.ACCOUNT.APP.DISCONNECT");
        int rejections = auth.listen("$SYS.ACCOUNT.CLIENT.AUTH.ERR");

        try (LoginPeer leaf = LoginPeer.open(server, Port.LEAF, false)) {
            assertThat(leaf.logIn(ALICE)).isEqualTo("APP");
        }
        service.decide(request -> null);
        assertThat(open(Port.LEAF).logIn(ALICE)).isNull();

        assertThat(Stream.of(admin.next(connects), admin.next(disconnects), auth.next(rejections))
                        .map(event -> event.json().path("client")))
                .extracting(client -> client.path("kind").asString() + " "
                        + client.path("user").asString() + " "
                        + client.path("acc").asString())
                .containsExactly("Leafnode alice APP", "Leafnode alice APP", "Leafnode alice AUTH");
    }

    @Test
    void shouldAdmitNobodyByTheNameOfTheServiceAlone() throws IOException {
        assumeFalse(TestServer.isReference(), "nats-server admits it");
        server = keep(TestServer.start("authorization { auth_callout { issuer: " + CalloutService.ISSUER.publicKey()
                + ", auth_users: [ auth ] } }"));

        assertThat(open(Port.CLIENT).logIn(",'user':'auth'")).isNull();
        assertThat(open(Port.CLIENT).logIn(Shown.NO_CONNECT)).isNull();
    }

    @Test
    void shouldHoldAnAnswerAgainstAReloadThatCameWhileTheServiceDecided() throws IOException {
        assumeFalse(TestServer.isReference(), "a reload of nats-server waits for the answer");
        start(conf(""), TO_APP);
        service.decide(request -> {
            if (service.requests().size() == 1) {
                server.reload(conf("").replaceAll(" *OWN .*\n", ""));
            }
            return new Grant("'aud':'OWN'", "");
        });

        LoginPeer client = open(Port.CLIENT);
        client.connect(ALICE);

        assertThat(client.readUntil(line -> true)).isEqualTo("-ERR 'Authorization Violation'");
    }

    @ParameterizedTest
    @EnumSource(names = {"CLIENT", "LEAF"})
    @Tag("full")
    void shouldKeepUsersThroughAReloadOfOtherOptionsWhileTheServiceIsAway(Port port) throws IOException {
        assumeFalse(TestServer.isReference(), "nats-server before 2.15.3 closes them");
        start(conf(""), TO_APP);
        LoginPeer peer = open(port);
        assertThat(peer.logIn(ALICE)).isEqualTo("APP");
        service.decide(request -> null);

        server.reload(conf("", "max_payload: 100000")
                .replace("password: guest", "password: guest, permissions: { publish: a }")
                .replace("accounts {", "accounts { NEW {}"));

        assertThat(open(Port.CLIENT).logIn(ALICE))
                .as("a login behind all answers")
                .isNull();
        assertThat(service.requests()).hasSize(2);
        assertThat(peer.publishes()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({
        "password: guest,password: other",
        "user: own,user: other",
        "proxy_required: true,proxy_required: false",
        "password: guest,password: guest allowed_connection_types: [ MQTT ]",
        "system_account: SYS,'system_account: SYS, server_tags: [ a ]'"
    })
    @Tag("full")
    void shouldAskAgainAfterAChangeOfTheLoginsOrTags(String before, String after) throws IOException {
        start(conf(""), TO_APP);
        LoginPeer client = open(Port.CLIENT);
        assertThat(client.logIn(ALICE)).isEqualTo("APP");
        service.decide(request -> null);

        server.reload(conf("").replace(before, after.replace(" allowed", ", allowed")));

        assertThat(client.readUntil(line -> false)).isIn("-ERR 'Authorization Violation'", "");
    }

    @Test
    @Tag("full")
    void shouldAskAgainAboutEachUserAfterAReloadAndKeepThoseWhomTheServiceKeeps() throws IOException {
        assumeFalse(TestServer.isReference(), "nats-server closes them all");
        start(conf(""), TO_APP);
        List<LoginPeer> clients = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            clients.add(open(Port.CLIENT));
            assertThat(clients.get(i).logIn(",'user':'u" + i + "'")).isEqualTo("APP");
        }
        service.decide(request -> request.at("/connect_opts/user").asString().equals("u7") ? null : TO_APP);

        server.reload(conf("", "server_tags: [ new ]"));

        assertThat(clients.remove(7).readUntil(line -> false)).isEqualTo("-ERR 'Authorization Violation'");
        Await.until("a second request about each", () -> service.requests().size() == 40);
        assertThat(open(Port.CLIENT).logIn(ALICE))
                .as("a login behind all answers")
                .isEqualTo("APP");
        for (LoginPeer client : clients) {
            assertThat(client.publishes()).isTrue();
        }
    }
}
