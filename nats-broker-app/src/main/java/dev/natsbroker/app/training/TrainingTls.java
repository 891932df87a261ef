package dev.natsbroker.app.training;

import dev.natsbroker.broker.NatsBroker;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConfigLoader;
import dev.natsbroker.broker.config.MappingCheck;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/** The TLS part of the training run: a server for each common key type, and clients of both protocol versions. */
final class TrainingTls {
    private static final String CONFIGURATION = """
            listen: "127.0.0.1:-1"
            tls { cert_file: '%1$s', key_file: '%1$s', timeout: 30 }
            """;

    /** Enough for the quick compiler to translate the code of a connection, so that a server has it ready when all clients reconnect. */
    private static final int CLIENTS = 800;

    private TrainingTls() {}

    /** Runs the training with certificates in {@code folder}. */
    static void run(Path folder) throws IOException {
        try {
            for (TrainingCertificate kind : TrainingCertificate.values()) {
                serveWith(kind.writeTo(folder), kind == TrainingCertificate.EC ? CLIENTS : 1);
            }
        } catch (GeneralSecurityException e) {
            throw new IOException("the Java runtime cannot make or use the certificates of the training", e);
        }
    }

    private static void serveWith(Path certificate, int clients) throws IOException, GeneralSecurityException {
        NatsBroker server = NatsBroker.start(ConfigLoader.ofProcess(MappingCheck.NONE)
                .loadText(
                        CONFIGURATION.formatted(certificate),
                        BrokerOptions.builder().build())
                .options());
        try {
            for (int i = 0; i < clients; i++) {
                connect(server.view().clientAddress(), trusting(certificate), "TLSv1.3");
            }
            connect(server.view().clientAddress(), trusting(certificate), "TLSv1.2");
        } finally {
            server.stop();
        }
    }

    private static void connect(InetSocketAddress address, SSLContext context, String protocol) throws IOException {
        try (Socket plain = TrainingSockets.connect(address)) {
            TrainingSockets.readUntil(plain, "\r\n");
            try (SSLSocket secure =
                    (SSLSocket) context.getSocketFactory().createSocket(plain, "localhost", address.getPort(), true)) {
                secure.setEnabledProtocols(new String[] {protocol});
                TrainingSockets.exchange(secure, "CONNECT {\"verbose\":false}\r\nPING\r\n", "PONG\r\n");
            }
        }
    }

    private static SSLContext trusting(Path certificate) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        try (InputStream in = Files.newInputStream(certificate)) {
            store.setCertificateEntry(
                    "server", CertificateFactory.getInstance("X.509").generateCertificate(in));
        }
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
        return context;
    }
}
