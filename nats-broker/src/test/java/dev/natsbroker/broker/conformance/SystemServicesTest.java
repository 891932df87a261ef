package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.conformance.JetStreamWire.Message;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.JsonNode;

/** What the server answers in the system account, and what every account may ask, as clients of nats-server 2.15.1 see it. */
class SystemServicesTest {
    private final TestServer server = TestServer.start(
            "server_name: s1",
            "server_tags: [ east ]",
            "accounts {",
            "  A { exports: [ { stream: \"st.>\", accounts: [ B ] }, { service: one, latency: { sampling: 50%, subject: lat } } ]",
            "    users: [ { user: a, password: a },",
            "    { user: limited, password: limited, permissions { publish { allow: \">\", deny: x }, subscribe: \"_INBOX.>\" } } ] }",
            "  B { users: [ { user: b, password: b } ]",
            "    imports: [ { service: { account: A, subject: one }, to: two, share: true },",
            "    { service: { account: SYS, subject: \"$SYS.DEBUG.SUBSCRIBERS\" }, to: count } ] }",
            "  SYS { users: [ { user: s, password: s } ], exports: [ { service: \"$SYS.DEBUG.SUBSCRIBERS\" } ] }",
            "}",
            "system_account: SYS");
    private final JetStreamWire a = connect("a");
    private final JetStreamWire operator = connect("s");

    private JetStreamWire connect(String name) {
        return new JetStreamWire(
                server,
                "\"user\":\"" + name + "\"",
                "\"pass\":\"" + name + "\"",
                "\"name\":\"client " + name + "\"",
                "\"headers\":true",
                "\"no_responders\":true",
                "\"protocol\":1");
    }

    @AfterEach
    void stop() {
        a.close();
        operator.close();
        server.close();
    }

    private static JsonNode ask(JetStreamWire client, String name, String body) {
        return client.ask("$SYS.REQ." + name, body).json();
    }

    private String serverId() {
        return ask(operator, "SERVER.PING.IDZ", "").path("id").stringValue();
    }

    @Test
    void shouldTellAUserAboutItself() {
        // given
        JetStreamWire limited = connect("limited");

        // when
        JsonNode all = ask(a, "USER.INFO", "");
        JsonNode some = ask(limited, "USER.INFO", "");

        // then
        assertThat(all.path("data")).hasToString("{\"user\":\"a\",\"account\":\"A\",\"account_name\":\"A\"}");
        assertThat(all.path("server").path("name").stringValue()).isEqualTo("s1");
        assertThat(some.path("data").path("permissions"))
                .hasToString(
                        "{\"publish\":{\"allow\":[\">\"],\"deny\":[\"x\"]},\"subscribe\":{\"allow\":[\"_INBOX.>\"]}}");
        limited.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"ACCOUNT.PING.CONNZ", "SERVER.PING.CONNZ"})
    void shouldShowAnAccountItsOwnConnectionsWhateverItAsksFor(String service) {
        JetStreamWire b = connect("b");

        JsonNode connections = ask(a, service, "{'acc':'B'}").path("data").path("connections");

        assertThat(connections.size()).isOne();
        assertThat(connections.get(0).path("name").stringValue()).isEqualTo("client a");
        b.close();
    }

    @Test
    void shouldShowAnAccountItsOwnTraffic() {
        JsonNode accounts = ask(a, "ACCOUNT.PING.STATZ", "{'accounts':['SYS']}")
                .path("data")
                .path("account_statz");

        assertThat(accounts.size()).isOne();
        assertThat(accounts.get(0).path("acc").stringValue()).isEqualTo("A");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"SERVER.PING", "SERVER.PING.VARZ", "ACCOUNT.A.CONNZ", "ACCOUNT.SYS.STATZ", "CLAIMS.LIST", "X"})
    void shouldLeaveWhatOperatorsAskToTheSystemAccount(String service) {
        assertThat(a.ask("$SYS.REQ." + service, "").status()).isEqualTo("503");
    }

    @ParameterizedTest
    @CsvSource({
        "VARZ, server_name",
        "CONNZ, connections",
        "SUBSZ, num_subscriptions",
        "ROUTEZ, routes",
        "GATEWAYZ, outbound_gateways",
        "LEAFZ, leafs",
        "ACCOUNTZ, accounts",
        "JSZ, disabled",
        "HEALTHZ, status_code",
        "EXPVARZ, memstats"
    })
    void shouldAnswerWithAMonitoringPage(String page, String member) {
        String one = "SERVER." + serverId() + '.' + page;

        assertThat(ask(operator, "SERVER.PING." + page, "").path("data").has(member))
                .isTrue();
        assertThat(ask(operator, one, "").path("data").has(member)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(strings = {"SERVER.PING", "SERVER.PING.STATSZ"})
    void shouldSayHowItDoes(String service) {
        JsonNode answer = ask(operator, service, "");

        assertThat(answer.path("server").path("tags")).hasToString("[\"east\"]");
        assertThat(answer.path("statsz").path("connections").intValue()).isEqualTo(2);
        assertThat(answer.path("statsz").path("active_accounts").intValue()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{'server_name':'s'} | true",
                "{'server_name':'s','exact_match':true} | false",
                "{'server_name':'s1','exact_match':true} | true",
                "{'server_name':'other'} | false",
                "{'host':'127'} | true",
                "{'tags':['east']} | true",
                "{'tags':['EAST']} | true",
                "{'tags':['east','west']} | false",
                "{'cluster':'c'} | false",
                "{'domain':'d'} | false"
            })
    void shouldAnswerOnlyIfItIsAmongTheServersAskedFor(String body, boolean isAsked) {
        int answers = operator.request("$SYS.REQ.SERVER.PING.VARZ", body);

        ask(operator, "SERVER.PING.IDZ", ""); // requests are answered in their order

        assertThat(operator.hasCome(answers)).isEqualTo(isAsked);
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "{'sort':'bad'} | 500 | invalid sorting option: bad",
                "{'filter_subject':'x'} | 500 | filter by subject only valid with account filtering"
            })
    void shouldSayWhatIsWrongWithARequest(String body, int code, String description) {
        JsonNode error = ask(operator, "SERVER.PING.CONNZ", body).path("error");

        assertThat(error.path("code").intValue()).isEqualTo(code);
        assertThat(error.path("description").stringValue()).isEqualTo(description);
    }

    @Test
    void shouldNameTheFieldOfARequestThatHasTheWrongType() {
        JsonNode error = ask(operator, "SERVER.PING.CONNZ", "{'auth':1}").path("error");

        assertThat(error.path("code").intValue()).isEqualTo(400);
        assertThat(error.path("description").stringValue())
                .contains(TestServer.isReference() ? "auth" : "field \"auth\" must be true or false, not a number");
    }

    @Test
    void shouldShowWhoListensToASubject() {
        // given
        a.listen("orders.*");

        // when
        JsonNode listening = ask(operator, "SERVER.PING.CONNZ", "{'acc':'A','filter_subject':'orders.new'}");
        JsonNode others = ask(operator, "SERVER.PING.CONNZ", "{'acc':'A','filter_subject':'bills.new'}");

        // then
        assertThat(listening.path("data").path("num_connections").intValue()).isOne();
        assertThat(others.path("data").path("num_connections").intValue()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "foo.bar, 6",
        "foo.bar q, 2",
        "foo.bar r, 1",
        "foo.bar none, 0",
        "'foo.bar ', 6",
        "foo.*, 5",
        "foo.* q, 2",
        "foo.>, 6",
        "*.bar, 3",
        "foo.baz, 3",
        "x, 0",
        "foo..bar, 0",
        "'', 0"
    })
    void shouldCountTheSubscribersOfASubject(String body, String count) {
        // given
        JetStreamWire b = connect("b");
        RawClient listener = server.connect("\"user\":\"b\"", "\"pass\":\"b\"");
        listener.send(
                        "SUB foo.bar 1\r\nSUB foo.* 2\r\nSUB foo.> 3\r\nSUB foo.* q 4\r\nSUB foo.bar q 5\r\nSUB foo.bar r 6\r\n")
                .expectSilenceUntilPong();

        // then
        assertThat(b.ask("count", body).payload()).isEqualTo(count);
        assertThat(operator.ask("$SYS.DEBUG.SUBSCRIBERS", body).payload()).isEqualTo("0");
        listener.close();
        b.close();
    }

    @Test
    void shouldTellAnotherServerOfItsSubscribers() {
        // given
        try (RawClient listener = server.connect("\"user\":\"a\"", "\"pass\":\"a\"");
                JetStreamWire asking = new JetStreamWire(server, "\"user\":\"s\"", "\"pass\":\"s\"")) {
            listener.send("SUB foo 1\r\nSUB foo q 2\r\n").expectSilenceUntilPong();

            // when
            int ofNonsense = asking.request("$SYS.REQ.ACCOUNT.NSUBS", "{");
            int ofUnusedAccount = asking.request("$SYS.REQ.ACCOUNT.NSUBS", "{'acc':'B','subject':'foo'}");
            int ofAll = asking.request("$SYS.REQ.ACCOUNT.NSUBS", "{'acc':'A','subject':'foo'}");
            int ofQueue = asking.request("$SYS.REQ.ACCOUNT.NSUBS", "{'acc':'A','subject':'foo','queue':'cQ=='}");

            // then
            assertThat(asking.next(ofAll).payload()).isEqualTo("2");
            assertThat(asking.next(ofQueue).payload()).isEqualTo("1");
            asking.expectNothing(ofNonsense);
            asking.expectNothing(ofUnusedAccount);
        }
    }

    @Test
    void shouldCountNoSubscribersOfTheServerItself() {
        assertThat(operator.ask("$SYS.DEBUG.SUBSCRIBERS", "$SYS.REQ.>").payload())
                .isEqualTo("0");
        assertThat(a.ask("$SYS.DEBUG.SUBSCRIBERS", ">").status()).isEqualTo("503");
    }

    @Test
    void shouldSendTheStacksInPlaceOfAProfile() {
        JsonNode stacks = ask(operator, "SERVER.PING.PROFILEZ", "{'name':'goroutine','debug':2}");
        JsonNode unnamed = ask(operator, "SERVER.PING.PROFILEZ", "");

        assertThat(stacks.path("data").path("profile").binaryValue()).isNotEmpty();
        assertThat(stacks.path("data").path("error").stringValue()).isEmpty();
        assertThat(unnamed.path("data")).hasToString("{\"profile\":null,\"error\":\"Profile name not specified\"}");
    }

    @Test
    void shouldAnswerAboutOneAccount() {
        assertThat(ask(operator, "ACCOUNT.A.CONNZ", "")
                        .path("data")
                        .path("num_connections")
                        .intValue())
                .isOne();
        assertThat(ask(operator, "ACCOUNT.A.INFO", "")
                        .path("data")
                        .path("account_name")
                        .stringValue())
                .isEqualTo("A");
        assertThat(ask(operator, "ACCOUNT.A.CONNS", "").path("conns").intValue())
                .isOne();
        assertThat(ask(operator, "ACCOUNT.A.STATZ", "")
                        .path("data")
                        .path("account_statz")
                        .size())
                .isOne();
        assertThat(ask(operator, "ACCOUNT.NONE.INFO", "")
                        .path("error")
                        .path("description")
                        .stringValue())
                .isEqualTo("Account NONE does not exist");
    }

    @Test
    void shouldShowWhatAccountsShare() {
        JsonNode exports = ask(operator, "ACCOUNT.A.INFO", "").path("data").path("exports");
        JsonNode imports = ask(operator, "ACCOUNT.B.INFO", "").path("data").path("imports");

        assertThat(exports)
                .map(JsonNode::toString)
                .containsExactlyInAnyOrder(
                        "{\"subject\":\"st.>\",\"type\":\"stream\",\"approved_accounts\":[\"B\"]}",
                        "{\"subject\":\"one\",\"type\":\"service\",\"response_type\":\"Singleton\","
                                + "\"service_latency\":{\"sampling\":50,\"results\":\"lat\"}}");
        assertThat(imports)
                .map(JsonNode::toString)
                .contains(
                        "{\"subject\":\"one\",\"account\":\"A\",\"to\":\"two\",\"local_subject\":\"two\",\"type\":\"service\","
                                + "\"invalid\":false,\"share\":true,\"tracking\":false,"
                                + "\"latency\":{\"sampling\":50,\"results\":\"lat\"}}");
    }

    @Test
    void shouldKeepSilentAboutAccountsWithoutConnectionsUnlessAsked() {
        // when
        int silent = operator.request("$SYS.REQ.ACCOUNT.B.STATZ", "");
        JsonNode told = ask(operator, "ACCOUNT.B.STATZ", "{'include_unused':true}");

        // then
        assertThat(told.path("data").path("account_statz").size()).isOne();
        assertThat(operator.hasCome(silent)).isFalse();
    }

    @Test
    void shouldSayWhyAnAccountHasNoFiguresOfJetStream() {
        assertThat(ask(operator, "ACCOUNT.A.JSZ", "").at("/error/description").asString())
                .isEqualTo("jetstream not enabled");
    }

    @Test
    void shouldCompressLargeAnswers() throws IOException {
        RawClient client = server.connect("\"user\":\"s\"", "\"pass\":\"s\"", "\"headers\":true");
        String accept = "NATS/1.0\r\nAccept-Encoding: gzip\r\n\r\n";
        client.send("SUB answers 1\r\nHPUB $SYS.REQ.SERVER.PING.VARZ answers " + accept.length() + ' ' + accept.length()
                + "\r\n" + accept + "\r\n");

        String[] words = client.readLine().split(" +");
        int headers = Integer.parseInt(words[3]);
        byte[] body = client.receive(Integer.parseInt(words[4]));

        assertThat(new String(body, 0, headers, StandardCharsets.US_ASCII))
                .isEqualTo("NATS/1.0\r\nContent-Encoding: gzip\r\n\r\n");
        try (GZIPInputStream json =
                new GZIPInputStream(new ByteArrayInputStream(body, headers, body.length - headers))) {
            assertThat(new String(json.readAllBytes(), StandardCharsets.UTF_8)).contains("\"server_name\":\"s1\"");
        }
        client.close();
    }

    @Test
    void shouldCloseAConnection() {
        // given
        RawClient client = RawClient.dial(server.port());
        long id = client.readInfo().path("client_id").longValue();

        // when
        JsonNode done = ask(operator, "SERVER." + serverId() + ".KICK", "{'cid':" + id + '}');
        JsonNode again = ask(operator, "SERVER." + serverId() + ".KICK", "{'cid':1000000}");

        // then
        client.expectClosed();
        assertThat(server.closeReason(id)).isEqualTo("Kicked");
        assertThat(done.size()).isOne();
        assertThat(again.path("error").path("description").stringValue()).isEqualTo("no such client or leafnode id");
        client.close();
    }

    @Test
    void shouldAskAClientToLookForAnotherServer() {
        // given
        RawClient client = RawClient.dial(server.port());
        long id = client.readInfo().path("client_id").longValue();
        client.sendConnect("\"user\":\"a\"", "\"pass\":\"a\"", "\"protocol\":1").send("PING\r\n");
        client.expect("PONG\r\n").readInfo();

        // when
        ask(operator, "SERVER." + serverId() + ".LDM", "{'cid':" + id + '}');

        // then
        assertThat(client.readInfo().path("ldm").booleanValue()).isTrue();
        client.close();
    }

    @Test
    void shouldSayThatAnOldClientCannotBeAskedToLeave() {
        try (RawClient client = RawClient.dial(server.port())) {
            long id = client.readInfo().path("client_id").longValue();
            client.sendConnect("\"user\":\"a\"", "\"pass\":\"a\"", "\"protocol\":0")
                    .expectSilenceUntilPong();

            JsonNode answer = ask(operator, "SERVER." + serverId() + ".LDM", "{'cid':" + id + '}');

            assertThat(answer.at("/error/description").asString(""))
                    .startsWith("client does not support Lame Duck Mode");
        }
    }

    @Test
    void shouldAnswerManyRequestsInTheirOrder() {
        int[] requests = new int[100];
        for (int i = 0; i < requests.length; i++) {
            requests[i] = a.request("$SYS.REQ.USER.INFO", "");
        }

        for (int request : requests) {
            Message answer = a.next(request);
            assertThat(answer.json().path("data").path("user").stringValue()).isEqualTo("a");
        }
    }
}
