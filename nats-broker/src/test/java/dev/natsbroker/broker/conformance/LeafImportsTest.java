package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.TraceClient.DISABLED;
import static dev.natsbroker.broker.conformance.TraceClient.ONLY;
import static dev.natsbroker.broker.conformance.TraceClient.TRACED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.natsbroker.broker.runtime.Await;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Leaf nodes get the streams that their account imports, as with nats-server 2.15.1. */
class LeafImportsTest {
    @AutoClose
    private final TestServer server = TestServer.start("""
        cluster { name: C1, listen: "127.0.0.1:-1" }
        leafnodes { listen: "127.0.0.1:-1" }
        accounts {
          A { users: [{ user: a, password: p }], exports: [{ stream: "news.>" }] }
          B {
            users: [{ user: b, password: p, permissions { subscribe { deny: a.news.secret } } }]
            imports: [{ stream: { account: A, subject: "news.>" }, prefix: a }]
          }
        }
        """);

    @AutoClose
    private final TraceClient publisher = new TraceClient(server, "a");

    @AutoClose
    private final LeafPeer leaf = LeafPeer.join(server, "L", ",\"user\":\"b\",\"pass\":\"p\"");

    private List<String> messages() {
        return leaf.linesUntilPong().stream()
                .filter(line -> line.startsWith("LMSG"))
                .toList();
    }

    @Test
    void shouldPassOverAQueueMemberThatMayNotHaveTheImportedSubject() {
        leaf.send("LS+ a.news.* q 1\r\n").sync();
        try (LeafPeer other = LeafPeer.join(server, "M", ",\"user\":\"a\",\"pass\":\"p\"")) {
            other.send("LS+ news.* q 1\r\n").sync();

            publisher.send("PUB news.secret 0\r\n\r\n".repeat(40));

            assertThat(other.linesUntilPong())
                    .filteredOn(line -> line.startsWith("LMSG"))
                    .hasSize(40);
        }
    }

    @Test
    void shouldSendAMessageOnceUnderTheImportedSubject() {
        leaf.send("LS+ a.news.1\r\nLS+ a.>\r\nLS+ a.news.* q 1\r\n").sync();

        publisher.send("PUB news.1 0\r\n\r\nPUB other 0\r\n\r\n");

        assertThat(messages()).containsExactly("LMSG a.news.1 | q 0");
    }

    @Test
    void shouldKeepBackWhatTheLeafNodeMayNotHave() {
        leaf.send("LS+ a.news.*\r\n").sync();

        publisher.send("PUB news.secret 0\r\n\r\nPUB news.1 0\r\n\r\n");

        assertThat(messages()).containsExactly("LMSG a.news.1 0");
    }

    @Test
    void shouldEndWithTheInterest() {
        leaf.send("LS+ a.news.1\r\nLS+ a.news.1 q 1\r\nLS+ a.news.1 q 3\r\nLS- a.news.1\r\nLS- a.news.1 q\r\n")
                .sync();

        publisher.send("PUB news.1 0\r\n\r\n");

        assertThat(messages()).isEmpty();
    }

    @Test
    void shouldAskOtherServersForTheStream() {
        try (RoutePeer peer = RoutePeer.join(server, "B")) {
            leaf.send("LS+ a.news.1\r\n").sync();
            Await.until(
                    "interest in the exporter's subject",
                    () -> peer.linesUntilPong().contains("RS+ A news.1"));

            peer.send("RMSG A news.1 0\r\n\r\n").sync();

            assertThat(messages()).containsExactly("LMSG a.news.1 0");
        }
    }

    @Test
    void shouldShareBetweenLeafNodes() {
        try (LeafPeer exporter = LeafPeer.join(server, "M", ",\"user\":\"a\",\"pass\":\"p\"")) {
            leaf.send("LS+ a.news.1\r\n").sync();
            Await.until(
                    "interest in the exporter's subject",
                    () -> exporter.linesUntilPong().contains("LS+ news.1"));

            exporter.send("LMSG news.1 0\r\n\r\n").sync();

            assertThat(messages()).containsExactly("LMSG a.news.1 0");
        }
    }

    @Test
    void shouldNotLetATraceIntoTheOtherAccount() {
        assumeFalse(TestServer.isReference());
        leaf.send("LS+ a.news.1\r\n").sync();

        publisher.publish("news.1", TRACED, ONLY);
        publisher.publish("news.1", TRACED);

        assertThat(leaf.linesUntilPong()).containsOnlyOnce(DISABLED).doesNotContain(TRACED, ONLY);
    }
}
