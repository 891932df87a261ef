package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Streams and services that accounts share, as clients of nats-server 2.15.1 see them. */
class SharingTest {
    private static final Pattern REQUEST = Pattern.compile("HMSG (\\S+) (\\d) (_R_\\.\\w{6}\\.\\w{6}) (\\d+) (\\d+)");

    private final TestServer server = TestServer.start(
            "accounts {",
            "  A {",
            "    users: [ { user: a, password: a } ]",
            "    exports: [ { stream: \"pub.>\" }, { stream: priv, accounts: [ B ] }, { service: \"req.*\" },",
            "      { service: many, response_type: stream }, { service: parts, response_type: chunked },",
            "      { service: open }, { service: \"logs.>\" }, { service: logs.tail, response_type: stream } ]",
            "  }",
            "  B {",
            "    users: [ { user: b, password: b } ]",
            "    imports: [ { stream: { account: A, subject: \"pub.>\" }, prefix: fromA },",
            "      { stream: { account: A, subject: priv }, to: own },",
            "      { service: { account: A, subject: \"req.*\" }, to: \"ask.*\" },",
            "      { service: { account: A, subject: parts } }, { service: { account: A, subject: logs.tail } },",
            "      { service: { account: A, subject: many } }, { service: { account: A, subject: open }, share: true } ]",
            "    exports: [ { service: \"ask.*\" }, { stream: \"fromA.pub.>\" } ]",
            "  }",
            "  C {",
            "    users: [ { user: c, password: c } ]",
            "    imports: [ { service: { account: B, subject: \"ask.*\" }, to: \"deep.*\" },",
            "      { stream: { account: B, subject: \"fromA.pub.>\" } } ]",
            "  }",
            "}");
    private final RawClient a = connect("a");
    private final RawClient b = connect("b");

    private RawClient connect(String name) {
        return server.connect(
                "\"user\":\"" + name + "\"", "\"pass\":\"" + name + "\"", "\"headers\":true", "\"no_responders\":true");
    }

    @AfterEach
    void stop() {
        a.close();
        b.close();
        server.close();
    }

    @Test
    void shouldReceiveAStreamUnderTheImportedSubject() {
        // given
        b.send("SUB fromA.pub.x 1\r\nSUB > 2\r\nSUB fromA.* 3\r\nSUB own 4\r\n").expectSilenceUntilPong();

        // when
        a.send("PUB pub.x re.ply 2\r\nhi\r\nPUB other 0\r\n\r\n").expectSilenceUntilPong();

        // then
        b.expectInAnyOrderUntilPong("MSG fromA.pub.x 1 re.ply 2\r\nhi\r\n", "MSG fromA.pub.x 2 re.ply 2\r\nhi\r\n");

        // when
        a.send("PUB priv 1\r\nx\r\n").expectSilenceUntilPong();

        // then
        b.expectInAnyOrderUntilPong("MSG own 2 1\r\nx\r\n", "MSG own 4 1\r\nx\r\n");
    }

    @Test
    void shouldKeepWhatIsPublishedOnTheImportedSubject() {
        // given
        a.send("SUB > 1\r\n").expectSilenceUntilPong();
        b.send("SUB fromA.pub.x 1\r\n").expectSilenceUntilPong();

        // when
        b.send("PUB fromA.pub.x 1\r\nl\r\n");

        // then
        b.expect("MSG fromA.pub.x 1 1\r\nl\r\n").expectSilenceUntilPong();
        a.expectSilenceUntilPong();
    }

    @Test
    void shouldNotPassOnWhatIsImported() {
        // given
        try (RawClient c = connect("c")) {
            c.send("SUB > 1\r\n").expectSilenceUntilPong();

            // when
            a.send("PUB pub.x 0\r\n\r\n").expectSilenceUntilPong();
            b.send("PUB fromA.pub.x 1\r\nb\r\n").expectSilenceUntilPong();

            // then
            c.expect("MSG fromA.pub.x 1 1\r\nb\r\n").expectSilenceUntilPong();
        }
    }

    @Test
    void shouldChooseOneMemberOfAQueueGroupOfSeveralAccounts() {
        // given
        a.send("SUB pub.q group 1\r\n").expectSilenceUntilPong();
        b.send("SUB fromA.pub.q group 1\r\n").expectSilenceUntilPong();

        // when
        a.send("PUB pub.q 0\r\n\r\n".repeat(200) + "PING\r\n");
        int here = 0;
        for (String line = a.readLine(); !line.equals("PONG"); line = a.readLine()) {
            here += line.startsWith("MSG") ? 1 : 0;
        }
        b.send("PING\r\n");
        int there = 0;
        for (String line = b.readLine(); !line.equals("PONG"); line = b.readLine()) {
            there += line.startsWith("MSG") ? 1 : 0;
        }

        // then
        assertThat(here + there).isEqualTo(200);
        assertThat(here).isBetween(60, 140);
    }

    @Test
    void shouldEndASubscriptionWithItsImport() {
        // given
        b.send("SUB fromA.pub.x 1\r\nUNSUB 1\r\n").expectSilenceUntilPong();

        // when
        a.send("PUB pub.x re 0\r\n\r\nSUB re 9\r\nPUB pub.x re 0\r\n\r\n");

        // then
        a.expect("HMSG re 9 37 37\r\nNATS/1.0 503\r\nNats-Subject: pub.x\r\n\r\n\r\n")
                .expectSilenceUntilPong();
        b.expectSilenceUntilPong();
    }

    @Test
    void shouldAnswerARequestToAServiceOfAnotherAccount() {
        // given
        a.send("SUB req.* 6\r\n").expectSilenceUntilPong();

        // when
        b.send("SUB in 5\r\nPUB ask.7 in 2\r\nhi\r\n").expectSilenceUntilPong();
        Matcher request = request(a);

        // then
        assertThat(request.group(1)).isEqualTo("req.7");
        assertThat(a.readLine()).isEqualTo("NATS/1.0");
        assertThat(a.readLine()).matches("Nats-Request-Info: \\{\"acc\":\"B\"(,\"rtt\":\\d+)?}");
        a.expect("\r\nhi\r\n");

        // when
        a.send("PUB " + request.group(3) + " 3\r\nyes\r\nPUB " + request.group(3) + " 3\r\nno!\r\n")
                .expectSilenceUntilPong();

        // then
        b.expect("MSG in 5 3\r\nyes\r\n").expectSilenceUntilPong();
    }

    @Test
    void shouldKeepTheHeadersOfARequest() {
        // given
        a.send("SUB req.* 6\r\n").expectSilenceUntilPong();

        // when
        b.send("HPUB ask.7 18 20\r\nNATS/1.0\r\nX: y\r\n\r\nhi\r\n").expectSilenceUntilPong();

        // then
        assertThat(a.readLine()).matches("HMSG req.7 6 \\d+ \\d+");
        a.expect("NATS/1.0\r\nX: y\r\n");
        assertThat(a.readLine()).startsWith("Nats-Request-Info: {\"acc\":\"B\"");
        a.expect("\r\nhi\r\n").expectSilenceUntilPong();
    }

    @ParameterizedTest
    @ValueSource(strings = {"many", "parts", "logs.tail"})
    void shouldGetAllResponsesUpToAnEmptyOne(String service) {
        // given
        a.send("SUB " + service + " 6\r\n").expectSilenceUntilPong();
        b.send("SUB in 5\r\nPUB " + service + " in 0\r\n\r\n").expectSilenceUntilPong();
        Matcher request = request(a);
        skipBody(a, request);

        // when
        String to = "PUB " + request.group(3) + " ";
        a.send(to + "1\r\n1\r\n" + to + "1\r\n2\r\n" + to + "0\r\n\r\n" + to + "1\r\n3\r\n")
                .expectSilenceUntilPong();

        // then
        b.expect("MSG in 5 1\r\n1\r\nMSG in 5 1\r\n2\r\nMSG in 5 0\r\n\r\n").expectSilenceUntilPong();
    }

    @Test
    void shouldSayThatNobodyServes() {
        // when
        b.send("SUB in 5\r\nPUB ask.7 in 2\r\nhi\r\n");

        // then
        b.expect("HMSG in 5 37 37\r\nNATS/1.0 503\r\nNats-Subject: ask.7\r\n\r\n\r\n")
                .expectSilenceUntilPong();
    }

    @Test
    void shouldReachAServiceThroughAnotherAccount() {
        // given
        a.send("SUB req.* 6\r\n").expectSilenceUntilPong();
        try (RawClient c = connect("c")) {
            // when
            c.send("SUB in 5\r\nPUB deep.7 in 2\r\nhi\r\n").expectSilenceUntilPong();
            Matcher request = request(a);

            // then
            assertThat(a.readLine()).isEqualTo("NATS/1.0");
            assertThat(a.readLine()).startsWith("Nats-Request-Info: {\"acc\":\"C\",\"svc\":\"B\"");
            a.expect("\r\nhi\r\n");

            // when
            a.send("PUB " + request.group(3) + " 3\r\nyes\r\n").expectSilenceUntilPong();

            // then
            c.expect("MSG in 5 3\r\nyes\r\n").expectSilenceUntilPong();
        }
    }

    @Test
    void shouldTellAServiceWhoAsksWhereThatIsShared() {
        // given
        a.send("SUB open 6\r\n").expectSilenceUntilPong();

        // when
        b.send("PUB open 0\r\n\r\n").expectSilenceUntilPong();

        // then
        a.readLine();
        a.readLine();
        assertThat(a.readLine())
                .matches(
                        "Nats-Request-Info: \\{\"start\":\"[^\"]+\",\"host\":\"127.0.0.1\",\"id\":\\d+,\"acc\":\"B\","
                                + "\"user\":\"b\",(\"rtt\":\\d+,)?\"server\":\"[^\"]+\",\"kind\":\"Client\",\"client_type\":\"nats\"}");
    }

    private static Matcher request(RawClient service) {
        String line = service.readLine();
        Matcher request = REQUEST.matcher(line);
        assertThat(request.matches()).as(line).isTrue();
        return request;
    }

    private static void skipBody(RawClient service, Matcher request) {
        service.receive(Integer.parseInt(request.group(5)) + 2);
    }
}
