package dev.natsbroker.broker.conformance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import org.junit.jupiter.api.Test;

/** A hub maps what arrives, so its leaf nodes have to send it the sources of its mappings. */
class LeafMappingsTest {
    private static String conf(String mappings) {
        return "leafnodes { listen: \"127.0.0.1:-1\" }\nmappings { " + mappings + " }\n";
    }

    @Test
    void shouldFollowAReload() {
        assumeFalse(TestServer.isReference(), "nats-server does not withdraw a source");
        try (TestServer server = TestServer.start(conf("gone: x, heard: x, kept: x"));
                LeafPeer leaf = LeafPeer.join(server, "L", "");
                RawClient client = server.connect()) {
            client.send("SUB heard 1\r\n").expectSilenceUntilPong();
            leaf.sync();

            server.reload(conf("kept: x, added: x"));

            leaf.expectUntilPong("LS+ added", "LS- gone");
            client.send("UNSUB 1\r\n").expectSilenceUntilPong();
            leaf.expectUntilPong("LS- heard");
        }
    }

    @Test
    void shouldKeepASourceWhenItsLastSubscriberLeaves() {
        try (TestServer server = TestServer.start(conf("from: to"));
                LeafPeer leaf = LeafPeer.join(server, "L", "");
                RawClient client = server.connect()) {
            client.send("SUB from 1\r\nUNSUB 1\r\nSUB last 2\r\n").expectSilenceUntilPong();

            assertThat(leaf.readUntil("LS+ last")).doesNotContain("LS- from");
        }
    }
}
