package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** The less common lines on a route, and their limits. */
class RouteLinesTest {
    private static final String OF_LEAF_NODES = ",\"lnoc\":true,\"lnocu\":true,\"ln\":true";

    @AutoClose
    private final TestServer server = TestServer.start(
            "server_name: A",
            "cluster { name: C1, listen: \"127.0.0.1:-1\" }",
            "accounts { AC { users: [{user: a, password: a}] } }",
            "no_auth_user: a");

    @AutoClose
    private final RawClient client = server.connect("\"headers\":true").answeringPings();

    @AutoClose
    private final RoutePeer peer = RoutePeer.join(server, "B", OF_LEAF_NODES);

    @Test
    void shouldDeliverMessagesOfLeafNodesElsewhere() {
        client.send("SUB foo 1\r\nSUB bar g 2\r\n").expectSilenceUntilPong();

        peer.send("LMSG LC AC foo 0 2\r\nhi\r\nLMSG LC AC foo rep 12 14\r\nNATS/1.0\r\n\r\nhi\r\n"
                        + "LMSG LC AC bar + rep g 0 2\r\nhi\r\nLMSG LC AC bar | g 0 2\r\nhi\r\n")
                .sync();

        client.expect("MSG foo 1 2\r\nhi\r\nHMSG foo 1 rep 12 14\r\nNATS/1.0\r\n\r\nhi\r\n"
                        + "MSG bar 2 rep 2\r\nhi\r\nMSG bar 2 2\r\nhi\r\n")
                .expectSilenceUntilPong();
    }

    @ParameterizedTest
    @ValueSource(strings = {"LC", "_"})
    void shouldServeLeafNodesElsewhereUntilTheyLeave(String origin) {
        peer.send("LS+ " + origin + " AC foo\r\nLS+ " + origin + " AC bar g 3\r\n")
                .sync();
        client.send("PUB foo 1\r\nx\r\nPUB bar 1\r\ny\r\n").expectSilenceUntilPong();
        peer.expectUntilPong("RMSG AC foo 1", "x", "RMSG AC bar | g 1", "y");

        peer.send("LS- " + origin + " AC foo\r\nLS- " + origin + " AC bar g\r\n")
                .sync();
        client.send("PUB foo 1\r\nx\r\nPUB bar 1\r\ny\r\n").expectSilenceUntilPong();
        peer.expectUntilPong();
    }

    @Test
    void shouldKeepInterestOfClientsAndOfLeafNodesApart() {
        peer.send("RS+ AC foo\r\nLS+ LC AC foo\r\n").sync();
        client.send("PUB foo 1\r\nx\r\n").expectSilenceUntilPong();
        peer.expectUntilPong("RMSG AC foo 1", "x");

        peer.send("LS- LC AC foo\r\n").sync();
        client.send("PUB foo 1\r\ny\r\n").expectSilenceUntilPong();
        peer.expectUntilPong("RMSG AC foo 1", "y");
    }

    @ParameterizedTest
    @ValueSource(strings = {"LC", "_"})
    void shouldChooseMembersBehindLeafNodesLast(String origin) {
        client.send("SUB bar g 1\r\n").expectSilenceUntilPong();
        peer.send("LS+ " + origin + " AC bar g 50\r\n").sync();

        client.send("PUB bar 1\r\nx\r\n".repeat(10) + "PING\r\n")
                .expect("MSG bar 1 1\r\nx\r\n".repeat(10) + "PONG\r\n");
    }

    @Test
    void shouldIgnoreInterestInWholeAccounts() {
        peer.send("RS+ AC foo\r\nA+ AC\r\nA- AC\r\n").sync();

        client.send("PUB foo 1\r\nx\r\n").expectSilenceUntilPong();

        peer.expectUntilPong("RMSG AC foo 1", "x");
    }

    @Test
    void shouldEndWithoutAnAnswerOnAnError() {
        assertThat(peer.send("-ERR 'anything'\r\n").readUntilClosed()).doesNotContain("-ERR");
    }

    @Test
    @Tag("full")
    void shouldDeliverMoreThanItsOwnClientsMayPublish() {
        String body = "x".repeat(2 << 20);
        client.send("SUB big 1\r\n").expectSilenceUntilPong();

        peer.send("RMSG AC big " + body.length() + "\r\n" + body + "\r\n");

        client.expect("MSG big 1 " + body.length() + "\r\n");
        assertThat(client.receive(body.length())).containsOnly('x');
    }

    @Test
    void shouldTakeControlLinesOfUpTo64KiB() {
        peer.send("RS+ AC " + "s".repeat(65_500) + "\r\n").expectUntilPong();

        peer.send("RS+ AC " + "s".repeat(66_000) + "\r\n");

        assertThat(peer.readUntilClosed()).contains("-ERR 'maximum control line exceeded'\r\n");
    }

    @Test
    void shouldNumberItsEventsInTheOrderInWhichTheyLeave() {
        peer.send("RS+ $SYS $SYS.ACCOUNT.AC.*\r\nRS+ $SYS $SYS.SERVER.>\r\n").sync();
        List<RawClient> others = new ArrayList<>();

        for (int i = 0; i < 10; i++) {
            others.add(server.connect());
        }
        others.forEach(other -> other.send("PING\r\n").readUntil("PONG"));
        others.forEach(RawClient::close);

        List<Long> numbers = new ArrayList<>();
        JsonMapper json = new JsonMapper();
        int ended = 0;
        while (ended < others.size()) {
            String line = peer.socket().readLine();
            if (line.startsWith("RMSG $SYS ")) {
                ended += line.contains(".DISCONNECT ") ? 1 : 0;
                long number = json.readTree(peer.socket().readLine())
                        .at("/server/seq")
                        .asLong(0);
                if (number > 0) { // not all events name their server
                    numbers.add(number);
                }
            }
        }
        assertThat(numbers).hasSizeGreaterThanOrEqualTo(20).isSorted().doesNotHaveDuplicates();
    }
}
