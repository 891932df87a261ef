package dev.natsbroker.broker.conformance;

import static dev.natsbroker.broker.mqtt.MqttTestClient.V3;
import static dev.natsbroker.broker.mqtt.MqttTestClient.V5;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.mqtt.MqttTestClient;
import dev.natsbroker.broker.mqtt.TestConnect;
import dev.natsbroker.broker.mqtt.TestPublish;
import dev.natsbroker.broker.transport.TlsFiles;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.Arrays;
import javax.net.ssl.SSLSocket;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** MQTT over TLS and WebSocket. */
class MqttTransportsTest extends MqttPortFixture {
    private static final int BINARY = WebSocketClient.FINAL | WebSocketClient.BINARY;

    private SSLSocket dialTls(@Nullable String certificate) throws IOException {
        return keep((SSLSocket) TlsFiles.client(certificate)
                .getSocketFactory()
                .createSocket("127.0.0.1", server.broker().mqttPort()));
    }

    private MqttTestClient connectTls(@Nullable String certificate) throws IOException {
        MqttTestClient client = MqttTestClient.over(dialTls(certificate), V5);
        assertThat(client.connect(TestConnect.clean("")).code()).isZero();
        return client;
    }

    private static String pinning(String digest) {
        return LoginSetup.tls("pinned_certs: ['" + digest + "'], verify");
    }

    @Test
    @Tag("full")
    void shouldMapACertificateToItsUser() throws IOException {
        String name = "CN=alice,O=NATS broker tests";
        start(
                LoginSetup.tls("verify_and_map"),
                "authorization { users: [{user: '" + name + "', permissions: {publish: a}}] }");

        MqttTestClient client = connectTls("client");

        assertThat(client.publish("a", "x", 1)).isZero();
        assertThat(client.publish("b", "x", 1)).isEqualTo(NOT_AUTHORIZED);
        assertThatThrownBy(() -> connectTls(null)).isInstanceOf(UncheckedIOException.class);
        assertThatThrownBy(() -> logIn(name, null)).isInstanceOf(UncheckedIOException.class);
        keep(server.connect("\"user\":\"" + name + '"')).expect("-ERR 'Authorization Violation'\r\n");
    }

    @Test
    @Tag("full")
    void shouldReloadCertificatesAndPins() throws IOException {
        String tls =
                pinning(Files.readString(TlsFiles.path("client-key.sha256")).strip());
        start(tls);
        MqttTestClient client = connectTls("client");

        server.reload(conf(tls.replace("server-rsa", "server-ec")));
        assertThat(dialTls("client")
                        .getSession()
                        .getPeerCertificates()[0]
                        .getPublicKey()
                        .getAlgorithm())
                .isEqualTo("EC");
        assertThat(client.ping()).isEmpty();

        server.reload(conf(pinning("0".repeat(64))));
        expectDisconnect(client, NOT_AUTHORIZED);
        assertThatThrownBy(() -> connectTls("client")).isInstanceOf(UncheckedIOException.class);
    }

    private static String webSocket(String keys) {
        return "websocket { listen: '127.0.0.1:-1', no_tls: true, " + keys + " }";
    }

    private WebSocketClient upgrade(String... headers) {
        int port = server.webSocketPort();
        return keep(WebSocketClient.send(
                port, WebSocketClient.upgrade(port, headers).replace("GET / ", "GET /a/mqtt?b ")));
    }

    private static int connAck(WebSocketClient client, TestConnect connect) {
        return client.send(BINARY, connect.toPacket(V3)).next().payload()[3];
    }

    @ParameterizedTest
    @ValueSource(strings = {"Sec-WebSocket-Protocol: mqttv3.1, mqtt", "X-No-Protocol: 1"})
    void shouldNameTheSubprotocolAndIgnoreFrameBoundaries(String header) {
        start("", webSocket(""));
        WebSocketClient client = upgrade(header);
        byte[] connect = TestConnect.clean("a").toPacket(V3);

        client.send(BINARY, Arrays.copyOf(connect, 5)).send(BINARY, Arrays.copyOfRange(connect, 5, connect.length));

        assertThat(client.answer()).containsOnlyOnce("sec-websocket-protocol: mqtt");
        WebSocketClient.Frame connAck = client.next();
        assertThat(connAck.opcode()).isEqualTo(WebSocketClient.BINARY);
        assertThat(connAck.payload()).containsExactly(0x20, 2, 0, 0);
    }

    @Test
    void shouldCloseOnATextFrame() {
        start("", webSocket(""));

        upgrade()
                .send(
                        WebSocketClient.FINAL | WebSocketClient.TEXT,
                        TestConnect.clean("a").toPacket(V3))
                .expectClosed(1003, "MQTT packets must be sent in binary frames");
    }

    @Test
    void shouldTakeALargeConnect() {
        start("", webSocket(""));
        String large = "x".repeat(65_535);

        assertThat(connAck(
                        upgrade(),
                        TestConnect.clean("a")
                                .will(TestPublish.message("w", large))
                                .login("u", large)))
                .isZero();
    }

    @Test
    void shouldLogInByCookiesAsMqttOverWebSocket() {
        start("", webSocket("user_cookie: u, pass_cookie: p"), """
                authorization { users: [
                  {user: web, password: p, allowed_connection_types: [MQTT_WS]}
                  {user: other, password: p, allowed_connection_types: [MQTT, WEBSOCKET]}
                ] }
                """);

        assertThat(connAck(upgrade("Cookie: u=web; p=p"), TestConnect.clean("a")))
                .isZero();
        assertThat(connAck(upgrade("Cookie: u=other; p=p"), TestConnect.clean("b")))
                .isEqualTo(5);
    }

    @Test
    void shouldNotOpenAWebSocketPortThatRequiresALogin() {
        start("", webSocket("authorization { token: t }"));

        assertThat(logIn(null, null)).isZero();
        assertThat(connAck(upgrade(), TestConnect.clean("a"))).isEqualTo(5);
        assertThat(connAck(upgrade(), TestConnect.clean("a").login("any", "t"))).isZero();
    }

    /** A text frame, and one with a reserved bit. */
    @ParameterizedTest
    @ValueSource(ints = {0x81, 0x92})
    void shouldPublishWhatCameBeforeAMalformedFrameInOneWrite(int first) {
        start("", webSocket(""));
        RawClient subscriber = keep(server.connect()).send("SUB a 1\r\n").expectSilenceUntilPong();
        WebSocketClient client = upgrade();
        assertThat(connAck(client, TestConnect.clean("a"))).isZero();

        client.sendBeforeMalformed(new byte[] {0x30, 4, 0, 1, 'a', 'x'}, first);

        assertThat(subscriber.readLine()).matches("H?MSG a 1 .*");
    }
}
