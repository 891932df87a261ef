package dev.natsbroker.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.Nats;
import io.nats.client.Options;
import io.nats.client.PublishOptions;
import io.nats.client.api.StreamConfiguration;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

/** Three servers that have only an {@code application.yml}, SSL bundles and a config tree. */
@Tag("full")
@Tag("executable")
@SuppressWarnings("try") // close() of a jnats connection may throw InterruptedException
class SpringClusterTest {
    private static final Path TLS = Path.of("../nats-broker/src/test/resources/tls");
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String YAML = """
            spring:
              config.import: configtree:../secrets/
              ssl.bundle:
                watch.file.quiet-period: 500ms
                pem.server:
                  reload-on-update: true
                  keystore: {certificate: ../tls/server.pem, private-key: ../tls/server.pem}
                  truststore.certificate: ../tls/authorities.pem
            nats.broker:
              server-name: %s
              listen: 127.0.0.1:-1
              tls: {bundle: server, timeout: 60s}
              jetstream.store-dir: store
              cluster: {name: c, listen: '127.0.0.1:-1', tls: {bundle: server, timeout: 60s}, routes: %s}
              authorization:
                timeout: 60s
                users:
                  - {user: shop, password: '${shop-password}'}
                  - {user: billing, password: '${billing-password}'}
            """;

    private record Member(ChildServer process, int port, int routePort) {}

    private final List<ChildServer> processes = new ArrayList<>();
    private final List<Member> members = new ArrayList<>();
    private final AtomicInteger published = new AtomicInteger();
    private final SSLContext tls = SslBundle.of(new PemSslStoreBundle(
                    PemSslStoreDetails.forCertificate(read("peer.pem")).withPrivateKey(read("peer-key.pem")),
                    PemSslStoreDetails.forCertificates(read("peer-ca.pem") + read("next-peer-ca.pem"))))
            .createSslContext();
    private volatile String password = "first";
    private volatile boolean isOver;

    @TempDir
    Path folder;

    SpringClusterTest() throws IOException {}

    @AfterEach
    void stop() {
        isOver = true;
        processes.forEach(ChildServer::close);
    }

    @Test
    void shouldRenewACertificateAndRotateAPasswordUnderTraffic() throws Exception {
        // given
        write("secrets/shop-password", "constant");
        write("secrets/billing-password", password);
        write("tls/authorities.pem", read("peer-ca.pem") + read("next-peer-ca.pem"));
        write("tls/server.pem", read("peer.pem") + read("peer-key.pem"));
        for (String name : List.of("a", "b", "c")) {
            start(name);
        }
        try (Connection sender = connect(members.get(0), "shop", "constant");
                Connection receiver = connect(members.get(1), "shop", "constant")) {
            Queue<Integer> received = new ConcurrentLinkedQueue<>();
            receiver.createDispatcher(message -> {
                        if (message.getReplyTo() == null) {
                            received.add(Integer.valueOf(new String(message.getData(), StandardCharsets.UTF_8)));
                        } else {
                            receiver.publish(message.getReplyTo(), null);
                        }
                    })
                    .subscribe("news");
            StreamConfiguration stream = StreamConfiguration.builder()
                    .name("BILLS")
                    .subjects("bills")
                    .replicas(3)
                    .duplicateWindow(Duration.ofHours(1))
                    .build();
            await().ignoreExceptions().until(() -> sender.jetStreamManagement().addStream(stream) != null);
            await().until(() -> sender.request("news", null, Duration.ofSeconds(2)) != null);
            FutureTask<Integer> traffic = new FutureTask<>(() -> publish(sender));
            new Thread(traffic, "traffic").start();
            awaitTraffic();
            assertThat(issuers()).containsOnly("CN=Peer CA");

            // when
            write("tls/server.pem", read("next-peer.pem") + read("next-peer-key.pem"));
            for (Member member : members) {
                member.process.awaitLine("[INF] Reloaded the SSL bundle \"server\"");
            }
            assertThat(issuers()).containsOnly("CN=Next peer CA");
            awaitTraffic();
            password = "second";
            write("secrets/billing-password", password);
            for (Member member : members) {
                member.process.signal("HUP");
                member.process.awaitLine("[INF] Reloaded server configuration");
                awaitTraffic();
            }
            isOver = true;
            int count = traffic.get();

            // then
            await().until(() -> received.size() >= count);
            assertThat(received)
                    .containsExactlyElementsOf(IntStream.range(0, count).boxed().toList());
            assertThat(sender.jetStreamManagement()
                            .getStreamInfo("BILLS")
                            .getStreamState()
                            .getMsgCount())
                    .isEqualTo(count);
            for (Member member : members) {
                assertThatIOException()
                        .isThrownBy(() -> connect(member, "billing", "first"))
                        .withMessageContaining("Authorization Violation");
                connect(member, "billing", "second").close();
            }
        }

        // when: the files are still watched after a reload
        write("tls/server.pem", read("peer.pem") + read("peer-key.pem"));

        // then
        await().untilAsserted(() -> assertThat(issuers()).containsOnly("CN=Peer CA"));
    }

    /** Sends each number to a subscriber, over connections that cannot reconnect, and to the stream, as the user whose password changes. */
    private int publish(Connection sender) throws Exception {
        while (!isOver) {
            try (Connection billing = connect(members.get(0), "billing", password)) {
                while (!isOver) {
                    String number = Integer.toString(published.get());
                    byte[] data = number.getBytes(StandardCharsets.UTF_8);
                    billing.jetStream()
                            .publish(
                                    "bills",
                                    data,
                                    PublishOptions.builder().messageId(number).build());
                    sender.publish("news", data);
                    published.incrementAndGet();
                }
            } catch (IOException | JetStreamApiException | IllegalStateException e) {
                assertThat(sender.getStatus()).as("after %s", e).isEqualTo(Connection.Status.CONNECTED);
            }
        }
        return published.get();
    }

    private void awaitTraffic() {
        int before = published.get();
        await().until(() -> published.get() > before + 20);
    }

    private static ConditionFactory await() {
        return Awaitility.await().atMost(LIMIT);
    }

    private void start(String name) throws Exception {
        List<String> routes = members.stream()
                .map(other -> "'nats://127.0.0.1:" + other.routePort + "'")
                .toList();
        write(name + "/application.yml", YAML.formatted(name, routes));
        ChildServer process = ChildServer.start(folder.resolve(name));
        processes.add(process);
        int port = process.awaitReady();
        members.add(new Member(process, port, process.awaitPort("Listening for route connections")));
    }

    private Connection connect(Member member, String user, String itsPassword) throws Exception {
        return Nats.connect(Options.builder()
                .server("tls://127.0.0.1:" + member.port)
                .sslContext(tls)
                .userInfo(user, itsPassword)
                .connectionTimeout(Duration.ofSeconds(10))
                .noReconnect()
                .ignoreDiscoveredServers() // a refused login would wait out the timeout at each of them
                .build());
    }

    /** Of the certificates on all client ports and route ports. */
    private List<String> issuers() throws IOException {
        List<String> issuers = new ArrayList<>();
        for (Member member : members) {
            issuers.add(issuerAt(member.port, true));
            issuers.add(issuerAt(member.routePort, false));
        }
        return issuers;
    }

    private String issuerAt(int port, boolean sendsInfoFirst) throws IOException {
        try (Socket plain = new Socket("127.0.0.1", port)) {
            plain.setSoTimeout((int) LIMIT.toMillis());
            InputStream in = plain.getInputStream();
            int last = sendsInfoFirst ? in.read() : -1;
            while (last != '\n' && last != -1) {
                last = in.read();
            }
            // Another host name for each call, or the client would resume a session with the old certificate.
            String host = "host-" + plain.getLocalPort();
            try (SSLSocket secure = (SSLSocket) tls.getSocketFactory().createSocket(plain, host, port, true)) {
                X509Certificate own = (X509Certificate) secure.getSession().getPeerCertificates()[0];
                return own.getIssuerX500Principal().getName().replaceAll(",.*", "");
            }
        }
    }

    private static String read(String file) throws IOException {
        return Files.readString(TLS.resolve(file));
    }

    private void write(String file, String text) throws IOException {
        Files.createDirectories(folder.resolve(file).getParent());
        Files.writeString(folder.resolve(file), text);
    }
}
