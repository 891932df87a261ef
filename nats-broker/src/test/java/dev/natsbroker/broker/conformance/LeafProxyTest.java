package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.conformance.ServerLinks.assertExchange;
import static dev.natsbroker.broker.conformance.ServerLinks.awaitCompression;
import static org.assertj.core.api.Assertions.assertThat;

import dev.natsbroker.broker.conformance.ServerLinks.Kind;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.runtime.ServerLog;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Leaf nodes that reach their hub through an HTTP proxy. */
class LeafProxyTest {
    @AutoClose
    private final ScriptedHub proxy = new ScriptedHub();

    private final List<String> errors = new CopyOnWriteArrayList<>();

    private TestServer startLeaf() {
        String conf =
                "leafnodes { remotes: [{ url: 'nats://localhost:%s', proxy { url: 'http://%s', username: u, password: p, timeout: '60s' } }] }";
        return EmbeddedServer.start(conf.formatted(port(), proxy.address()), new ServerLog() {
            @Override
            public void write(Level level, String text) {
                errors.add(text);
            }

            @Override
            public boolean isEnabled(Level level) {
                return level == Level.ERROR;
            }
        });
    }

    private String port() {
        return proxy.address().substring(proxy.address().indexOf(':') + 1);
    }

    private RawClient acceptRequest() {
        return proxy.accept()
                .expect(
                        "CONNECT localhost:%1$s HTTP/1.1\r\nHost: localhost:%1$s\r\nProxy-Authorization: Basic dTpw\r\n\r\n"
                                .formatted(port()));
    }

    private void assertRetriesAfter(String error, TestServer leaf) {
        Await.until(error, () -> errors.stream().anyMatch(line -> line.endsWith("proxy CONNECT failed: " + error)));
        leaf.advance(Duration.ofSeconds(2));
        acceptRequest().close();
    }

    @ParameterizedTest
    @EnumSource(names = {"LEAF", "TLS_LEAF", "WS_LEAF", "WSS_LEAF"})
    @Tag("full")
    void shouldConnectThroughTheTunnel(Kind kind) throws IOException {
        try (TestServer hub = TestServer.start(kind.accepting(""));
                LoopbackProxy tunnel = new LoopbackProxy(kind.portOf(hub));
                TestServer leaf = EmbeddedServer.start(kind.soliciting(hub, tunnel.conf()))) {
            assertExchange(hub, leaf);

            assertThat(tunnel.bytes()).isGreaterThan(100_000);
        }
    }

    @Test
    void shouldReadAnInfoThatArrivesWithTheResponse() {
        try (TestServer leaf = startLeaf();
                RawClient socket = acceptRequest()) {
            socket.send("HTTP/1.0 200 Connection established\r\nVia: test\r\n\r\n" + proxy.info(""));

            assertThat(socket.readLine()).startsWith("CONNECT {");
            awaitCompression(leaf, "not supported");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "HTTP/1.1 407 Who are you, 1, 407 Who are you",
        "INFO {}, 1, the response is not HTTP",
        "x, 17000, the response is longer than 16384 bytes"
    })
    void shouldRetryAfterABadResponse(String response, int times, String error) {
        try (TestServer leaf = startLeaf();
                RawClient socket = acceptRequest()) {
            socket.send(response.repeat(times) + "\r\n\r\n");

            assertRetriesAfter(error, leaf);
        }
    }

    @Test
    void shouldRetryAfterSilence() {
        try (TestServer leaf = startLeaf();
                RawClient socket = acceptRequest()) {
            leaf.advance(Duration.ofSeconds(61));

            socket.expectClosed();
            assertRetriesAfter("no response within 60000 ms", leaf);
        }
    }

    @Test
    void shouldRetryAfterTheProxyHasClosed() {
        try (TestServer leaf = startLeaf();
                RawClient socket = acceptRequest()) {
            socket.shutdownOutput();

            assertRetriesAfter("the connection was closed", leaf);
        }
    }
}
