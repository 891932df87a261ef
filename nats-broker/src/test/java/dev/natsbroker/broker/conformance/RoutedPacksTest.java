package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.conformance.JetStreamWire.Message;
import dev.natsbroker.broker.connection.ClientSnapshot.Traffic;
import java.nio.file.Path;
import java.util.Collections;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Packs cross only routes to servers that know them, and the server of the client decides whether one is delivered whole. */
class RoutedPacksTest {
    private static final String REPLY = "$JS.ACK.S.C.0.2.2.7.0";
    private static final String PACK = Packs.of("", "S.secret", "S.a");
    private static final Message FIRST = new Message("S.secret", "$JS.ACK.S.C.1.1.1.7.0", "", "m");
    private static final Message SECOND = new Message("S.a", "$JS.ACK.S.C.1.2.2.7.0", "", "m");

    private TestServer server;
    private RoutePeer peer;

    /** Without a server name, JetStream runs standalone. */
    @BeforeEach
    void start(@TempDir Path store) {
        server = EmbeddedServer.start("""
                max_payload: 2048
                jetstream { store_dir: '%s' }
                cluster { name: C1, listen: "127.0.0.1:-1" }
                leafnodes { listen: "127.0.0.1:-1" }
                accounts {
                  A {
                    jetstream: enabled
                    users: [
                      { user: a, password: p }
                      { user: leaf, password: p }
                      { user: denied, password: p, permissions: { subscribe: { deny: "S.secret" } } }
                    ]
                  }
                }
                """.formatted(store));
        peer = RoutePeer.join(server, "B", ",\"takes_packs\":true");
    }

    @AfterEach
    void stop() {
        peer.close();
        server.close();
    }

    private JetStreamWire login(String user) {
        return new JetStreamWire(server, "\"user\":\"" + user + "\"", "\"pass\":\"p\"", "\"headers\":true");
    }

    private static String rest(String reply, String payload) {
        return " in " + reply + " " + payload.length() + "\r\n" + payload + "\r\n";
    }

    /** Lets a consumer deliver two messages to the subject {@code in}. */
    private void pullTwo() {
        try (JetStreamWire client = login("a")) {
            client.stream("S", "");
            client.consumer("S", "C", "");
            client.publish("S.a", "m");
            client.publish("S.b", "m");
            client.raw("PUB $JS.API.CONSUMER.MSG.NEXT.S.C in 29\r\n{\"batch\":2,\"pack_bytes\":4096}\r\n");
            client.info("S", "C");
        }
    }

    /** The control line of the next message to {@code in}. */
    private static String nextDelivery(RoutePeer at) {
        String line = at.socket().readLine();
        while (!line.startsWith("RMSG A in ")) {
            line = at.socket().readLine();
        }
        return line;
    }

    @Test
    void shouldSendAPackToAServerThatTakesThem() {
        peer.send("RS+ A in\r\n").sync();

        pullTwo();

        String[] words = nextDelivery(peer).split(" ", -1);
        assertThat(Packs.read(words[3], peer.socket().receive(Integer.parseInt(words[4]) + 2)))
                .extracting(Message::subject)
                .containsExactly("S.a", "S.b");
    }

    @Test
    void shouldSendSingleMessagesToAServerThatKnowsNoPacks() {
        try (RoutePeer old = RoutePeer.join(server, "C").send("RS+ A in\r\n").sync()) {
            pullTwo();

            assertThat(nextDelivery(old)).endsWith("@S.a 1");
            assertThat(nextDelivery(old)).endsWith("@S.b 1");
        }
    }

    @Test
    @Tag("full")
    void shouldSendSingleMessagesToALeafNode() {
        try (LeafPeer leaf = LeafPeer.join(server, "L", ",\"user\":\"leaf\",\"pass\":\"p\"")) {
            leaf.send("LS+ in\r\n").sync();

            pullTwo();

            assertThat(leaf.readUntil("m")).endsWith("@S.a 1\n");
            assertThat(leaf.readUntil("m")).endsWith("@S.b 1\n");
        }
    }

    @Test
    void shouldDeliverAPackWholeAndCountItsMessages() {
        try (JetStreamWire client = login("a")) {
            int sid = client.listen("in");

            peer.send("RMSG A" + rest(REPLY, PACK));

            assertThat(client.next(sid)).isEqualTo(FIRST);
            assertThat(client.next(sid)).isEqualTo(SECOND);
            assertThat(client.packs()).containsExactly(2);
            assertThat(Packs.snapshotOf(server, "a").traffic())
                    .returns(2L, Traffic::outMessages)
                    .returns(2L, Traffic::outBytes);
            assertThat(peer.info().path("takes_packs").asBoolean()).isTrue();
        }
    }

    @Test
    void shouldUnpackForAClientWithADenyList() {
        try (JetStreamWire client = login("denied")) {
            int sid = client.listen("in");

            peer.send("RMSG A" + rest(REPLY, PACK));

            assertThat(client.next(sid)).isEqualTo(SECOND);
            assertThat(client.packs()).isEmpty();
        }
    }

    @Test
    void shouldUnpackWhatExceedsMaxPayload() {
        try (JetStreamWire client = login("a")) {
            int sid = client.listen("in");

            String[] subjects = Collections.nCopies(50, "S.a").toArray(String[]::new);

            peer.send("RMSG A" + rest(REPLY, Packs.of("", subjects)));

            assertThat(client.next(sid).sequence()).isEqualTo("1");
            assertThat(client.next(sid)).isEqualTo(SECOND);
            assertThat(client.packs()).isEmpty();
        }
    }

    @Test
    void shouldUnpackTracedMessages() {
        try (JetStreamWire client = login("a")) {
            int sid = client.listen("in");
            int reports = client.listen("reports");

            peer.send("RMSG A" + rest(REPLY, Packs.of("NATS/1.0\r\nNats-Trace-Dest: reports\r\n\r\n", "S.a", "S.b")));

            assertThat(client.next(sid).subject()).isEqualTo("S.a");
            assertThat(client.next(reports).payload()).contains("\"subj\":");
            assertThat(client.packs()).isEmpty();
        }
    }

    @Test
    void shouldUnpackForALeafNode() {
        try (LeafPeer leaf = LeafPeer.join(server, "L", ",\"user\":\"leaf\",\"pass\":\"p\"")) {
            leaf.send("LS+ in\r\n").sync();

            peer.send("RMSG A" + rest(REPLY, PACK));

            assertThat(leaf.readUntil("LMSG in " + SECOND.reply() + "@S.a 1"))
                    .endsWith("LMSG in " + FIRST.reply() + "@S.secret 1\nm\n");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {REPLY, "_GR_.aaaaaa.bbbbbb." + REPLY, "$JS.ACK._.hash.S.C.0.2.2.7.0"})
    @Tag("full")
    void shouldDropAPackOfALeafNode(String reply) {
        try (JetStreamWire client = login("a");
                LeafPeer leaf = LeafPeer.join(server, "L", ",\"user\":\"leaf\",\"pass\":\"p\"")) {
            int sid = client.listen("in");

            leaf.send("LMSG" + rest(reply, PACK) + "LMSG in 4\r\nnext\r\n");

            assertThat(client.next(sid).payload()).isEqualTo("next");
        }
    }

    @Test
    void shouldDropAPackOfAServerThatKnowsNone() {
        try (JetStreamWire client = login("a");
                RoutePeer old = RoutePeer.join(server, "C")) {
            int sid = client.listen("in");

            old.send("RMSG A" + rest(REPLY, PACK) + "RMSG A in 4\r\nnext\r\n");

            assertThat(client.next(sid).payload()).isEqualTo("next");
        }
    }

    @Test
    void shouldDropATruncatedPackAsAWhole() {
        try (JetStreamWire client = login("a")) {
            int sid = client.listen("in");

            for (int length = 0; length < PACK.length(); length++) {
                peer.send("RMSG A" + rest(REPLY, PACK.substring(0, length)));
            }
            peer.send("RMSG A in 4\r\nnext\r\n");

            assertThat(client.next(sid).payload()).isEqualTo("next");
        }
    }
}
