package dev.natsbroker.broker.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.transport.TlsFiles;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.Options;
import io.nats.client.Subscription;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Objects;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clients that others have written, by WebSocket. */
@SuppressWarnings("try") // Connection.close() declares InterruptedException
@Tag("full")
class WebSocketTest {
    private static final String PLAIN = "websocket { listen: \"127.0.0.1:-1\", no_tls: true }";

    private static String tls(String more) {
        return "websocket { listen: \"127.0.0.1:-1\", tls { cert_file: '" + TlsFiles.path("server-rsa.pem")
                + "', key_file: '" + TlsFiles.path("server-rsa-key.pem") + "'" + more + " } }";
    }

    private static URI uri(NatsBroker broker) {
        return Objects.requireNonNull(broker.webSocketUri());
    }

    private static Connection connect(NatsBroker broker, @Nullable SSLContext tls) {
        Options.Builder options = Options.builder()
                .server(uri(broker).toString().replace("127.0.0.1", "localhost"))
                .connectionTimeout(Await.LIMIT)
                .errorListener(new Silence());
        return Brokers.connect((tls == null ? options : options.sslContext(tls)).build());
    }

    @Test
    void shouldServeTheJavaClient() throws Exception {
        try (NatsBroker broker = Brokers.start(PLAIN)) {
            assertThat(uri(broker)).hasScheme("ws").hasHost("127.0.0.1");
            exchangeMessages(broker, null);
        }
    }

    @Test
    void shouldServeTheJavaClientWithTls() throws Exception {
        try (NatsBroker broker = Brokers.start(tls(""))) {
            assertThat(uri(broker)).hasScheme("wss");
            exchangeMessages(broker, TlsFiles.client(null));
        }
    }

    private static void exchangeMessages(NatsBroker broker, @Nullable SSLContext tls) throws Exception {
        int count = 20_000;
        byte[] large = new byte[1 << 20];
        Arrays.fill(large, (byte) 'x');
        try (Connection client = connect(broker, tls);
                Connection other = Brokers.connect(broker)) {
            Subscription many = client.subscribe("many");
            many.setPendingLimits(-1, -1);
            client.flush(Await.LIMIT);

            for (int i = 0; i < count; i++) {
                other.publish("many", Integer.toString(i).getBytes(UTF_8));
            }
            client.publish("many", large);

            for (int i = 0; i < count; i++) {
                assertThat(textOf(many.nextMessage(Await.LIMIT))).isEqualTo(Integer.toString(i));
            }
            assertThat(Objects.requireNonNull(many.nextMessage(Await.LIMIT)).getData())
                    .isEqualTo(large);
        }
    }

    private static String textOf(@Nullable Message message) {
        return new String(Objects.requireNonNull(message, "message").getData(), UTF_8);
    }

    @Test
    void shouldAskForCertificates() throws Exception {
        try (NatsBroker broker = Brokers.start(tls(", verify: true, ca_file: '" + TlsFiles.path("ca.pem") + "'"))) {
            exchangeMessages(broker, TlsFiles.client("client"));

            assertThatThrownBy(() -> connect(broker, TlsFiles.client(null))).isInstanceOf(RuntimeException.class);
        }
    }

    @Test
    void shouldTakeOverTlsAndUsersOfAReload() throws Exception {
        String users = "authorization { users: [ { user: a, password: a } ] }\n";
        try (NatsBroker broker = Brokers.start(users + tls(""));
                Connection client = connectAs(broker, "a")) {
            CountDownLatch gone = new CountDownLatch(1);
            client.addConnectionListener((connection, event) -> gone.countDown());

            broker.reload(options(
                    broker,
                    users.replace("user: a, password: a", "user: b, password: b")
                            + tls("").replace("server-rsa", "server-ec")));

            assertThat(gone.await(Await.LIMIT_MILLIS, TimeUnit.MILLISECONDS)).isTrue();
            try (Connection other = connectAs(broker, "b")) {
                other.flush(Await.LIMIT);
            }
            assertThat(broker.options().webSocket().tls()).isNotNull();
            assertThatThrownBy(() -> broker.reload(
                            options(broker, users + PLAIN.replace("no_tls", "same_origin: true, no_tls"))))
                    .hasMessageStartingWith("config reload not supported for Websocket: field ");
        }
    }

    private static BrokerOptions options(NatsBroker broker, String conf) {
        BrokerOptions base = BrokerOptions.builder().host("127.0.0.1").port(0).build();
        return ConfigLoader.ofProcess(MappingCheck.NONE).loadText(conf, base).options();
    }

    private static Connection connectAs(NatsBroker broker, String user) {
        return Brokers.connect(Options.builder()
                .server(uri(broker).toString().replace("127.0.0.1", "localhost"))
                .userInfo(user, user)
                .noReconnect()
                .sslContext(TlsFiles.client(null))
                .errorListener(new Silence())
                .build());
    }

    @Test
    void shouldServeTheWebSocketOfTheJdk() throws Exception {
        Frames frames = new Frames();
        try (NatsBroker broker = Brokers.start(PLAIN)) {
            WebSocket socket = HttpClient.newHttpClient()
                    .newWebSocketBuilder()
                    .buildAsync(uri(broker), frames)
                    .get(Await.LIMIT_MILLIS, TimeUnit.MILLISECONDS);
            assertThat(frames.next()).startsWith("INFO {");

            socket.sendBinary(ByteBuffer.wrap("CONNECT {\"verbose\":false}\r\nSUB a 1\r\nPUB a".getBytes(UTF_8)), false)
                    .get(Await.LIMIT_MILLIS, TimeUnit.MILLISECONDS);
            socket.sendBinary(ByteBuffer.wrap(" 2\r\nhi\r\n".getBytes(UTF_8)), true)
                    .get(Await.LIMIT_MILLIS, TimeUnit.MILLISECONDS);
            assertThat(frames.next()).isEqualTo("MSG a 1 2\r\nhi\r\n");

            broker.stop();
            assertThat(frames.next()).isEqualTo("closed: 1001 Server Shutdown");
        }
    }

    /** What comes, frame by frame. */
    private static final class Frames implements WebSocket.Listener {
        private final BlockingQueue<String> received = new LinkedBlockingQueue<>();

        @Override
        public @Nullable CompletionStage<?> onBinary(WebSocket socket, ByteBuffer data, boolean last) {
            received.add(UTF_8.decode(data).toString());
            socket.request(1);
            return null;
        }

        @Override
        public @Nullable CompletionStage<?> onClose(WebSocket socket, int status, String reason) {
            received.add("closed: " + status + " " + reason);
            return null;
        }

        @Override
        public void onError(WebSocket socket, Throwable error) {
            received.add("failed: " + error);
        }

        String next() throws InterruptedException {
            return Objects.requireNonNull(received.poll(Await.LIMIT_MILLIS, TimeUnit.MILLISECONDS), "a frame in time");
        }
    }
}
