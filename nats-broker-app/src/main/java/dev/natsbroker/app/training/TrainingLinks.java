package dev.natsbroker.app.training;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** The part of the training run that links two servers, whose first handshake would otherwise load its classes while a timeout runs. */
final class TrainingLinks {
    private static final Duration LINK_MAX = Duration.ofSeconds(60);
    private static final Duration LOOK_INTERVAL = Duration.ofMillis(20);
    private static final String TLS = "tls { cert_file: '%1$s', key_file: '%1$s', ca_file: '%1$s', timeout: 30 }";
    private static final String CONNECT = "CONNECT {\"verbose\":false}\r\n";

    private TrainingLinks() {}

    /** Connects a leaf node to a hub, with a certificate in {@code folder}. */
    static void runLeafNode(Path folder) throws IOException {
        String tls;
        try {
            tls = TLS.formatted(TrainingCertificate.EC.writeTo(folder));
        } catch (GeneralSecurityException e) {
            throw new IOException("the Java runtime cannot make the certificate of the training", e);
        }
        try (NatsBroker hub =
                        start("leafnodes { listen: '127.0.0.1:-1', authorization { timeout: 30 }, " + tls + " }");
                NatsBroker leaf = start("leafnodes { remotes: [{ url: '%s', first_info_timeout: '30s', %s }] }"
                        .formatted(hub.leafNodeUri(), tls))) {
            sendAcross(leaf, hub);
        }
    }

    /** Connects two servers by gateways. */
    static void runGateway() throws IOException {
        String gateway = "gateway { name: %s, listen: '127.0.0.1:-1', authorization { timeout: 30 }, gateways: [%s] }";
        try (NatsBroker first = start(gateway.formatted("A", ""));
                NatsBroker second = start(gateway.formatted("B", "{ name: A, url: '" + first.gatewayUri() + "' }"))) {
            sendAcross(second, first);
        }
    }

    private static NatsBroker start(String block) {
        return NatsBroker.start(ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(
                        "listen: '127.0.0.1:-1'\n" + block,
                        BrokerOptions.builder().build())
                .options());
    }

    /** Publishes until a message arrives, which it does once the link and the subscription are there. */
    private static void sendAcross(NatsBroker from, NatsBroker to) throws IOException {
        long deadline = System.nanoTime() + LINK_MAX.toNanos();
        try (Socket publisher = TrainingSockets.connect(from.view().clientAddress());
                Socket subscriber = TrainingSockets.connect(to.view().clientAddress())) {
            TrainingSockets.exchange(subscriber, CONNECT + "SUB across 1\r\nPING\r\n", "PONG\r\n");
            TrainingSockets.exchange(publisher, CONNECT + "PING\r\n", "PONG\r\n");
            StringBuilder received = new StringBuilder();
            while (received.indexOf("MSG across") < 0) { // a PING may come first
                if (System.nanoTime() - deadline > 0) {
                    throw new IOException("no message has crossed the link within " + LINK_MAX.toSeconds() + " s");
                }
                TrainingSockets.exchange(publisher, "PUB across 2\r\nhi\r\nPING\r\n", "PONG\r\n");
                LockSupport.parkNanos(LOOK_INTERVAL.toNanos());
                InputStream in = subscriber.getInputStream();
                received.append(new String(in.readNBytes(in.available()), StandardCharsets.US_ASCII));
            }
        }
    }
}
