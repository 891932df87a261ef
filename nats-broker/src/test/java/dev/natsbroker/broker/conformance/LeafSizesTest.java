package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Sizes on a leaf node connection whose other side announces no exact limit, as nats-server does. */
class LeafSizesTest {
    private static final String FULL = "x".repeat(1024);
    private static final String ENCODED = "{\"type\":\"io.nats.jetstream.api.v1.stream_msg_get_response\"" + FULL;
    private static final String VIOLATION = "-ERR 'Maximum Payload Violation'\r\n";
    private static final String CONF = """
            max_payload: 1KB
            leafnodes { listen: "127.0.0.1:-1" }
            accounts { A { users: [{user: a, password: p}], limits { max_payload: 1KB } }, B { users: [{user: b, password: p}] } }
            """;

    @AutoClose
    private final EmbeddedServer server = EmbeddedServer.start(CONF);

    @AutoClose
    private final RawClient client = server.connect("\"user\":\"a\",\"pass\":\"p\",\"headers\":true");

    private LeafPeer join() {
        return LeafPeer.join(server, "L", ",\"user\":\"a\",\"pass\":\"p\",\"proto\":3");
    }

    private static String withHeader(String verb, String line, String payload) {
        String headers = "NATS/1.0\r\n" + line + "\r\n\r\n";
        return "%s %d %d\r\n%s%s\r\n"
                .formatted(verb, headers.length(), headers.length() + payload.length(), headers, payload);
    }

    @Test
    void shouldAllowOnlyBoundedHeadersOfServersBeyondTheLimit() {
        client.send("SUB * 1\r\n").expectSilenceUntilPong();
        try (LeafPeer leaf = join()) {
            leaf.send("LMSG payload 1025\r\n" + FULL + "x\r\n")
                    .send(withHeader("HMSG own", "Color: blue", FULL))
                    .send(withHeader("HMSG unbounded", "Nats-Stream-Source: " + FULL.repeat(9), FULL))
                    .send(withHeader("HMSG sourced", "Nats-Stream-Source: S 1", FULL))
                    .sync();

            assertThat(client.readLine()).startsWith("HMSG sourced ");
        }
    }

    @Test
    void shouldAllowBase64BeyondTheLimitOfTheServerButNotOfAnAccount() {
        String encoded = "LMSG encoded " + ENCODED.length() + "\r\n" + ENCODED + "\r\n";
        try (RawClient unlimited = server.connect("\"user\":\"b\",\"pass\":\"p\"");
                LeafPeer ofUnlimited = LeafPeer.join(server, "M", ",\"user\":\"b\",\"pass\":\"p\"");
                LeafPeer leaf = join()) {
            unlimited.send("SUB * 1\r\n").expectSilenceUntilPong();
            client.send("SUB * 1\r\n").expectSilenceUntilPong();

            ofUnlimited.send(encoded);
            leaf.send(encoded + "LMSG done 0\r\n\r\n");

            unlimited.expect("MSG encoded 1 " + ENCODED.length());
            client.expect("MSG done 1 0");
        }
    }

    @Test
    void shouldSendBeyondTheOwnLimitUntilTheOtherServerObjectsAndAgainAfterAReload() {
        String header = "Nats-Stream-Source: S 1";
        String smaller = withHeader("HMSG a", "Nats-A: 1", FULL);
        try (LeafPeer origin = LeafPeer.join(server, "O", ",\"user\":\"a\",\"pass\":\"p\"")) {
            try (LeafPeer leaf = join().send("LS+ a\r\n").sync()) {
                origin.send(withHeader("HMSG a", header, FULL)).sync();
                assertThat(leaf.readUntil(FULL)).contains(header);
                leaf.send(VIOLATION).hangUp();
            }

            try (LeafPeer leaf = join().send("LS+ a\r\n").sync()) {
                origin.send(smaller + "LMSG a 1024\r\n" + FULL + "\r\n").sync();
                assertThat(leaf.readUntil(FULL)).doesNotContain("HMSG");

                server.reload(CONF);
                leaf.sync();
                origin.send(smaller).sync();
                assertThat(leaf.readUntil(FULL)).contains("Nats-A");
            }
        }
    }

    @Test
    void shouldReplaceADeliveryBeyondTheLimitByAStatus() {
        client.send("SUB inbox 1\r\n").expectSilenceUntilPong();
        try (LeafPeer leaf = join()) {
            leaf.send("LMSG inbox $JS.ACK.S.C.1.1.1.1.0@jobs 2048\r\n" + FULL + FULL + "\r\n")
                    .sync();

            assertThat(client.readLine()).startsWith("HMSG inbox ");
            client.expect("NATS/1.0 413 message of 2048 bytes exceeds the max_payload of 1024");
        }
    }

    @Test
    void shouldForwardAMessageWithoutItsTraceIfThatDoesNotFit() {
        String trace = "Nats-Trace-Dest: reports";
        String payload = "x".repeat(1024 - ("NATS/1.0\r\n" + trace + "\r\n\r\n").length());
        try (LeafPeer leaf = join().send("LS+ a\r\n").sync()) {
            client.send("SUB reports 1\r\n" + withHeader("HPUB a", trace, payload));

            assertThat(client.readLine()).startsWith("MSG reports ");
            assertThat(client.readLine()).contains("Message delivered without its trace");
            assertThat(leaf.readUntil(payload)).doesNotContain("Nats-Trace-Hop");
        }
    }

    @Test
    void shouldNotSendAgainWhatTheOtherServerHasClosedTheConnectionFor() {
        String large = "PUB a 1024\r\n" + FULL + "\r\n";
        try (LeafPeer leaf = join().send("LS+ a\r\n").sync()) {
            client.send(large).expectSilenceUntilPong();
            leaf.readUntil(FULL);
            leaf.send(VIOLATION).hangUp();
        }

        try (LeafPeer leaf = join().send("LS+ a\r\n").sync()) {
            client.send(large + "PUB a 2\r\nhi\r\n").expectSilenceUntilPong();

            leaf.expectUntilPong("LMSG a 2", "hi");
        }
    }
}
