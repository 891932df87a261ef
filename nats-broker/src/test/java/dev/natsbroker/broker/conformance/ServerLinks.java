package dev.natsbroker.broker.conformance;

import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.cluster.leaf.LeafFigures;
import dev.natsbroker.broker.cluster.route.RouteFigures;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.runtime.Await;
import dev.natsbroker.broker.transport.TlsFiles;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Configures and checks the link between two servers of either kind. */
final class ServerLinks {
    private static final String TLS = "tls { cert_file: '%s', key_file: '%s', ca_file: '%s', timeout: 60 }"
            .formatted(TlsFiles.path("peer.pem"), TlsFiles.path("peer-key.pem"), TlsFiles.path("peer-ca.pem"));
    private static final String PORT = "listen: '127.0.0.1:-1', authorization { timeout: 60 }";
    private static final AtomicInteger SUBJECTS = new AtomicInteger();

    /** The ways to connect. */
    enum Kind {
        ROUTE("nats", ""),
        TLS_ROUTE("nats", TLS),
        LEAF("nats", ""),
        TLS_LEAF("tls", TLS),
        WS_LEAF("ws", ""),
        WSS_LEAF("wss", TLS);

        private final String scheme;
        private final String tls;

        Kind(String scheme, String tls) {
            this.scheme = scheme;
            this.tls = tls;
        }

        /** The configuration of the accepting server, with further fields of its block. */
        String accepting(String fields) {
            if (isRoute()) {
                return "cluster { name: C, %s\n%s\n%s }\n".formatted(PORT, tls, fields);
            }
            return isWebSocket()
                    ? "leafnodes { %s\n%s }\nwebsocket { listen: '127.0.0.1:-1', compression: true, %s }\n"
                            .formatted(PORT, fields, tls.isEmpty() ? "no_tls: true" : tls)
                    : "leafnodes { %s\n%s\n%s }\n".formatted(PORT, tls, fields);
        }

        /** The same for the server that connects to {@code other}. */
        String soliciting(TestServer other, String fields) {
            String url = "'" + scheme + "://127.0.0.1:" + portOf(other) + "'";
            return isRoute()
                    ? accepting("routes: [" + url + "]\n" + fields)
                    : "leafnodes { reconnect: '50ms', remotes: [{ url: %s, first_info_timeout: '60s'\n%s\n%s }] }\n"
                            .formatted(url, tls, fields);
        }

        int portOf(TestServer server) {
            return isRoute() ? server.clusterPort() : isWebSocket() ? server.webSocketPort() : server.leafNodePort();
        }

        private boolean isRoute() {
            return this == ROUTE || this == TLS_ROUTE;
        }

        private boolean isWebSocket() {
            return scheme.startsWith("ws");
        }
    }

    private ServerLinks() {}

    /** Our broker on the real clock, or a nats-server. */
    static TestServer start(boolean isOurs, String conf) {
        return isOurs ? EmbeddedServer.startInRealTime(conf) : ReferenceServer.start(conf);
    }

    static ServersView of(TestServer ours) {
        return Objects.requireNonNull(((EmbeddedServer) ours).broker().view().servers());
    }

    static List<PeerFigures> connectionsOf(TestServer ours) {
        return Stream.concat(
                        of(ours).routes(false).stream().map(RouteFigures::connection),
                        of(ours).leafNodes(false).stream().map(LeafFigures::connection))
                .toList();
    }

    /** Waits until the server has links, and all show this level. */
    static void awaitCompression(TestServer server, String level) {
        Await.until(
                "compression " + level,
                () -> compressionAt(server).distinct().toList().equals(List.of(level)));
    }

    private static Stream<String> compressionAt(TestServer server) {
        return server instanceof ReferenceServer theirs
                ? Stream.of("/routez", "/leafz")
                        .flatMap(page -> theirs.ask(page).findValuesAsString("compression").stream())
                : connectionsOf(server).stream().map(PeerFigures::compression);
    }

    /** Returns a new subject, once its messages arrive at {@code subscriber}. */
    static String subscribe(RawClient subscriber, RawClient publisher) {
        String subject = "s" + SUBJECTS.incrementAndGet();
        subscriber.send("SUB " + subject + " 1\r\n");
        Await.until("a message on " + subject, () -> {
            publisher.send("PUB " + subject + " 0\r\n\r\nPING\r\n").readUntil("PONG");
            return subscriber.send("PING\r\n").readUntil("PONG").contains("MSG ");
        });
        publisher.send("PUB " + subject + " 4\r\nlast\r\n");
        subscriber.readUntil("last");
        return subject;
    }

    /** Requires that small and large messages cross in both directions, unchanged and once. */
    static void assertExchange(TestServer one, TestServer other) {
        assertCross(one, other);
        assertCross(other, one);
    }

    private static void assertCross(TestServer from, TestServer to) {
        try (RawClient publisher = from.connect().answeringPings();
                RawClient subscriber = to.connect().answeringPings()) {
            String subject = subscribe(subscriber, publisher);
            for (String payload : List.of(orders(1), orders(5_000), "x".repeat(70_000), orders(9))) {
                publisher.send("PUB " + subject + " " + payload.length() + "\r\n" + payload + "\r\n");
                subscriber.expect("MSG " + subject + " 1 " + payload.length() + "\r\n" + payload + "\r\n");
            }
        }
    }

    private static String orders(int count) {
        Random random = new Random(1);
        List<String> states = List.of("open", "paid", "shipped", "returned");
        return IntStream.range(0, count)
                .mapToObj(id -> "{id:" + id + ",customer:" + random.nextInt(99) + ",state:"
                        + states.get(random.nextInt(4)) + ",items:" + random.nextInt(5) + "}")
                .collect(Collectors.joining());
    }
}
