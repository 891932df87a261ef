package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.auth.NKey;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** What an account can import from a system account whose JWT does not export it, as with nats-server 2.15.1. */
class SystemImportsTest {
    private static final NKey OPERATOR = Tokens.key(NKey.Type.OPERATOR);
    private static final NKey SYSTEM = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey SHOP = Tokens.key(NKey.Type.ACCOUNT);
    private static final NKey USER = Tokens.key(NKey.Type.USER);
    private static final String OWN = "$SYS.REQ.ACCOUNT." + SHOP.publicKey();

    @AutoClose
    private TestServer server;

    @AutoClose
    private JetStreamWire shop;

    /** Imports {@code subject} as {@code local}, and sends a request there. */
    private JetStreamWire.Message ask(String subject, String body, String ofSystem) {
        String imports = "'imports':[{'type':'service','account':'%s','subject':'%s','local_subject':'local'}]"
                .formatted(SYSTEM.publicKey(), subject);
        server = TestServer.start(
                "operator: " + Tokens.operator(OPERATOR, ""),
                "system_account: " + SYSTEM.publicKey(),
                "resolver: MEMORY",
                "resolver_preload {",
                SYSTEM.publicKey() + ": " + Tokens.account(OPERATOR, SYSTEM, "", ofSystem),
                SHOP.publicKey() + ": " + Tokens.account(OPERATOR, SHOP, "", imports),
                "}");
        shop = new JetStreamWire(
                server,
                "\"jwt\":\"" + Tokens.user(SHOP, USER, "", "'bearer_token':true") + '"',
                "\"headers\":true",
                "\"no_responders\":true");
        return shop.ask("local", body);
    }

    @Test
    void shouldListOnlyItsOwnConnections() {
        JsonNode data = ask(OWN + ".CONNZ", "{\"auth\":true,\"acc\":\"" + SYSTEM.publicKey() + "\"}", "")
                .json()
                .path("data");

        assertThat(data.path("connections"))
                .singleElement()
                .matches(client -> client.path("account").asString().equals(SHOP.publicKey()));
    }

    @Test
    void shouldReportItsOwnStatistics() {
        assertThat(ask(OWN + ".STATZ", "", "")
                        .json()
                        .at("/data/account_statz/0/acc")
                        .asString())
                .isEqualTo(SHOP.publicKey());
    }

    @Test
    void shouldDescribeTheUser() {
        assertThat(ask("$SYS.REQ.USER." + SHOP.publicKey() + ".INFO", "", "")
                        .json()
                        .at("/data/account")
                        .asString())
                .isEqualTo(SHOP.publicKey());
    }

    @Test
    void shouldCountSubscribers() {
        assertThat(ask("$SYS.DEBUG.SUBSCRIBERS", "nobody", "").payload()).isEqualTo("0");
    }

    @Test
    void shouldAnswerTheOperatorWhileTheRequestsOfAnImporterWait() {
        server = EmbeddedServer.start("""
                cluster { name: C1, listen: "127.0.0.1:-1" }
                system_account: SYS
                accounts {
                  SYS { users: [{user: sys, password: p}], exports: [{service: "$SYS.DEBUG.SUBSCRIBERS"}] }
                  SHOP {
                    users: [{user: shop, password: p}]
                    imports: [{service: {account: SYS, subject: "$SYS.DEBUG.SUBSCRIBERS"}, to: local}]
                  }
                }
                """);
        try (RoutePeer other = RoutePeer.join(server, "R");
                RawClient tenant = server.connect("\"user\":\"shop\",\"pass\":\"p\"");
                JetStreamWire operator = new JetStreamWire(server.port(), "sys", "p")) {
            other.send("RS+ SYS $SYS.REQ.ACCOUNT.NSUBS\r\n").sync();

            tenant.send("PUB local inbox 1\r\na\r\n".repeat(300)).expectSilenceUntilPong();

            assertThat(operator.ask("$SYS.REQ.SERVER.PING.IDZ", "").json().has("id"))
                    .isTrue();
        }
    }

    @Test
    void shouldNotListTheConnectionsOfAnotherAccount() {
        assertThat(ask("$SYS.REQ.ACCOUNT." + SYSTEM.publicKey() + ".CONNZ", "", "")
                        .headers())
                .contains("503");
    }

    @Test
    void shouldNotOpenOtherServices() {
        assertThat(ask(OWN + ".SUBSZ", "", "").headers()).contains("503");
    }

    @Test
    void shouldKeepAnExportPrivateThatIsSignedSo() {
        String exports = "'exports':[{'type':'service','subject':'$SYS.REQ.ACCOUNT.*.*','token_req':true}]";

        assertThat(ask(OWN + ".CONNZ", "", exports).headers()).contains("503");
    }
}
