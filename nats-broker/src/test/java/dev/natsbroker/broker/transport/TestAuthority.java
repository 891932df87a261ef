package dev.natsbroker.broker.transport;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import dev.natsbroker.broker.config.TlsOptions;
import io.netty.util.NetUtil;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.KeyStore;
import java.security.PrivateKey;
import java.security.Signature;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.security.spec.ECGenParameterSpec;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.security.auth.x500.X500Principal;

/**
 * An authority that issues certificates for clients and says by OCSP, on a free port of the loopback interface, what became of them. All that it
 * issues and says holds from 2025 to 2049, unless it is asked to say what is out of date.
 */
public final class TestAuthority implements AutoCloseable {
    /** What the responder says of every certificate. */
    public enum Answer {
        GOOD,
        REVOKED,
        UNKNOWN,
        /** Signed by somebody else. */
        FORGED,
        OUT_OF_DATE,
        /** The responder's name is none. */
        MALFORMED,
        /** Two megabytes. */
        TOO_LONG,
        /** An error of HTTP. */
        NONE
    }

    private static final byte[] ECDSA_WITH_SHA256 = {0x2A, (byte) 0x86, 0x48, (byte) 0xCE, 0x3D, 0x04, 0x03, 0x02};
    private static final byte[] BASIC_CONSTRAINTS = {0x55, 0x1D, 0x13};
    private static final byte[] ALTERNATIVE_NAMES = {0x55, 0x1D, 0x11};
    private static final byte[] INFO_ACCESS = {0x2B, 0x06, 0x01, 0x05, 0x05, 0x07, 0x01, 0x01};
    private static final byte[] TLS_FEATURES = {0x2B, 0x06, 0x01, 0x05, 0x05, 0x07, 0x01, 0x18};
    private static final byte[] OCSP = {0x2B, 0x06, 0x01, 0x05, 0x05, 0x07, 0x30, 0x01};
    private static final byte[] OCSP_BASIC = {0x2B, 0x06, 0x01, 0x05, 0x05, 0x07, 0x30, 0x01, 0x01};
    private static final String START = "20250101000000Z";
    private static final String END = "20491231000000Z";
    private static final X500Principal NAME = new X500Principal("CN=Asked CA,O=NATS broker tests");

    private static final X500Principal LOCALHOST = new X500Principal("CN=localhost");

    private final KeyPair keys = newKeys();
    private final KeyPair strangersKeys = newKeys();
    private final AtomicInteger issued = new AtomicInteger();
    private final AtomicInteger questions = new AtomicInteger();
    private final HttpServer responder;
    private final X509Certificate certificate;
    private volatile Answer answer = Answer.GOOD;
    private volatile String answerTime = START;
    private volatile CountDownLatch silence = new CountDownLatch(0);

    public TestAuthority() {
        this(END);
    }

    /** One whose own certificate expires at a time like {@code 20300101000000Z}. */
    public TestAuthority(String end) {
        certificate = issue(
                NAME, keys, START, end, extension(BASIC_CONSTRAINTS, sequence(new Der(Der.BOOLEAN, new byte[] {-1}))));
        try {
            responder = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
            responder.createContext("/", this::respond);
            responder.start();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Sets the thisUpdate of further answers. */
    public void dateAnswers(String time) {
        answerTime = time;
    }

    /** What is said from now on. */
    public void say(Answer newAnswer) {
        answer = newAnswer;
    }

    /** Keeps all answers back until {@code end}. */
    void keepSilentUntil(CountDownLatch end) {
        silence = end;
    }

    /** How often it was asked. */
    public int questions() {
        return questions.get();
    }

    /** Writes the certificate of the authority to a file. */
    public Path writeTo(Path folder) {
        try {
            return Files.writeString(folder.resolve("asked-ca.pem"), pem(certificate));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String pem(X509Certificate certificate) {
        try {
            return "-----BEGIN CERTIFICATE-----\n"
                    + Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(certificate.getEncoded())
                    + "\n-----END CERTIFICATE-----\n";
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    /** A client with a new certificate, which trusts the servers of {@link TlsFiles}; {@code asks} whether the certificate names the responder. */
    public SSLContext client(boolean asks) {
        try {
            KeyPair own = newKeys();
            X500Principal name = new X500Principal("CN=client " + issued.get());
            X509Certificate issuedNow = asks ? issue(name, own, extension(INFO_ACCESS, access())) : issue(name, own);
            char[] password = new char[0];
            KeyStore store = KeyStore.getInstance("PKCS12");
            store.load(null, null);
            store.setKeyEntry("key", own.getPrivate(), password, new X509Certificate[] {issuedNow, certificate});
            KeyManagerFactory managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            managers.init(store, password);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(managers.getKeyManagers(), TlsFiles.trust().getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** A new certificate of a client, with its key; the times are like {@code 20300101000000Z}. */
    TlsKeyPair keyPair(String name, String start, String end) {
        KeyPair own = newKeys();
        return new TlsKeyPair(
                List.of(issue(new X500Principal("CN=" + name), own, start, end, extension(INFO_ACCESS, access()))),
                own.getPrivate());
    }

    private Der access() {
        String uri = "http://127.0.0.1:" + responder.getAddress().getPort() + "/ocsp";
        return sequence(
                sequence(new Der(Der.OBJECT_IDENTIFIER, OCSP), new Der(0x86, uri.getBytes(StandardCharsets.US_ASCII))));
    }

    /** A server with a new certificate, which names the responder; {@code demands} whether it has to be stapled. */
    public TlsOptions.Builder server(Path folder, boolean demands) {
        KeyPair own = newKeys();
        Der where = extension(INFO_ACCESS, access());
        X509Certificate issuedNow = demands
                ? issue(LOCALHOST, own, where, extension(TLS_FEATURES, sequence(new Der(0x02, new byte[] {5}))))
                : issue(LOCALHOST, own, where);
        String key = "-----BEGIN PRIVATE KEY-----\n"
                + Base64.getEncoder().encodeToString(own.getPrivate().getEncoded()) + "\n-----END PRIVATE KEY-----\n";
        try {
            return TlsOptions.builder()
                    .certFile(Files.writeString(folder.resolve("stapled.pem"), pem(issuedNow) + pem(certificate)))
                    .keyFile(Files.writeString(folder.resolve("stapled-key.pem"), key));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Writes a new certificate of a server to {@code server.pem}, followed by that of this authority, and its key to {@code key.pem}. */
    public void writeServer(Path folder, String start, String end) throws IOException {
        KeyPair own = newKeys();
        Files.writeString(folder.resolve("server.pem"), pem(issue(LOCALHOST, own, start, end)) + pem(certificate));
        Files.writeString(
                folder.resolve("key.pem"),
                "-----BEGIN PRIVATE KEY-----\n"
                        + Base64.getEncoder().encodeToString(own.getPrivate().getEncoded())
                        + "\n-----END PRIVATE KEY-----\n");
    }

    /** A new certificate for these names and IP addresses, whose owner trusts this authority. */
    public TlsOptions.Builder named(Path folder, String... hosts) {
        return namedUntil(folder, END, hosts);
    }

    /** The same, until a time like {@code 20300101000000Z}. */
    TlsOptions.Builder namedUntil(Path folder, String end, String... hosts) {
        Path own = writeNamed(folder, end, hosts);
        return TlsOptions.builder().certFile(own).keyFile(own).caFile(own.resolveSibling("asked-ca.pem"));
    }

    /** Like {@link #named}, as a block of nats.conf. */
    public String tlsBlock(Path folder, String... hosts) {
        Path own = writeNamed(folder, END, hosts);
        return "tls { cert_file: '%1$s', key_file: '%1$s', ca_file: '%2$s', timeout: 60 }"
                .formatted(own, own.resolveSibling("asked-ca.pem"));
    }

    private Path writeNamed(Path parent, String end, String... hosts) {
        KeyPair own = newKeys();
        Der names =
                sequence(Stream.of(hosts).map(TestAuthority::alternativeName).toArray(Der[]::new));
        X509Certificate issuedNow =
                issue(new X500Principal("O=named"), own, START, end, extension(ALTERNATIVE_NAMES, names));
        try {
            Path folder = Files.createTempDirectory(parent, "named");
            writeTo(folder);
            return Files.writeString(
                    folder.resolve("own.pem"),
                    pem(issuedNow) + "-----BEGIN PRIVATE KEY-----\n"
                            + Base64.getEncoder()
                                    .encodeToString(own.getPrivate().getEncoded())
                            + "\n-----END PRIVATE KEY-----\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Der alternativeName(String host) {
        byte[] address = NetUtil.createByteArrayFromIpAddressString(host);
        return address == null ? new Der(0x82, host.getBytes(StandardCharsets.US_ASCII)) : new Der(0x87, address);
    }

    /** A client without a certificate, which trusts the servers of this authority. */
    public SSLContext trustingClient() {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, NamelessCertificates.trust(List.of(certificate)).getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private X509Certificate issue(X500Principal subject, KeyPair subjectKeys, Der... extensions) {
        return issue(subject, subjectKeys, START, END, extensions);
    }

    private X509Certificate issue(
            X500Principal subject, KeyPair subjectKeys, String start, String end, Der... extensions) {
        List<Der> parts = new ArrayList<>(List.of(
                Der.of(0xA0, List.of(new Der(0x02, new byte[] {2}))),
                new Der(0x02, BigInteger.valueOf(issued.incrementAndGet()).toByteArray()),
                sequence(new Der(Der.OBJECT_IDENTIFIER, ECDSA_WITH_SHA256)),
                Der.parse(NAME.getEncoded()),
                sequence(shortTime(start), shortTime(end)),
                Der.parse(subject.getEncoded()),
                Der.parse(subjectKeys.getPublic().getEncoded())));
        if (extensions.length > 0) {
            parts.add(Der.of(Der.CONTEXT_3, List.of(sequence(extensions))));
        }
        byte[] encoded = signed(Der.of(Der.SEQUENCE, parts), keys.getPrivate()).encode();
        try {
            return (X509Certificate)
                    CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(encoded));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private void respond(HttpExchange exchange) throws IOException {
        questions.incrementAndGet();
        awaitEndOfSilence();
        byte[] question = exchange.getRequestMethod().equals("POST")
                ? exchange.getRequestBody().readAllBytes()
                : Base64.getDecoder().decode(exchange.getRequestURI().getPath().substring("/ocsp/".length()));
        if (answer == Answer.NONE) {
            exchange.sendResponseHeaders(500, -1);
        } else {
            byte[] response = answer == Answer.TOO_LONG
                    ? new byte[2 << 20]
                    : response(question).encode();
            exchange.getResponseHeaders().add("Content-Type", "application/ocsp-response");
            exchange.sendResponseHeaders(200, response.length);
            exchange.getResponseBody().write(response);
        }
        exchange.close();
    }

    private void awaitEndOfSilence() {
        try {
            silence.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private Der response(byte[] question) {
        Der asked = Der.parse(question).parts().get(0);
        Der certificateId = asked.parts().get(0).parts().get(0).parts().get(0);
        Der status = switch (answer) {
            case REVOKED -> Der.of(0xA1, List.of(time(START)));
            case UNKNOWN -> new Der(0x82, new byte[0]);
            default -> new Der(0x80, new byte[0]);
        };
        String end = answer == Answer.OUT_OF_DATE ? "20250201000000Z" : END;
        Der data = sequence(
                Der.of(0xA1, List.of(answer == Answer.MALFORMED ? sequence(status) : Der.parse(NAME.getEncoded()))),
                time(START),
                sequence(sequence(certificateId, status, time(answerTime), Der.of(0xA0, List.of(time(end))))));
        Der basic = signed(data, (answer == Answer.FORGED ? strangersKeys : keys).getPrivate());
        Der bytes = sequence(new Der(Der.OBJECT_IDENTIFIER, OCSP_BASIC), new Der(0x04, basic.encode()));
        return sequence(new Der(0x0A, new byte[1]), Der.of(0xA0, List.of(bytes)));
    }

    private static Der signed(Der data, PrivateKey key) {
        try {
            Signature signature = Signature.getInstance("SHA256withECDSA");
            signature.initSign(key);
            signature.update(data.encode());
            byte[] signed = signature.sign();
            byte[] bits = new byte[signed.length + 1]; // the first byte counts unused bits
            System.arraycopy(signed, 0, bits, 1, signed.length);
            return sequence(data, sequence(new Der(Der.OBJECT_IDENTIFIER, ECDSA_WITH_SHA256)), new Der(0x03, bits));
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    private static Der extension(byte[] id, Der value) {
        return sequence(new Der(Der.OBJECT_IDENTIFIER, id), new Der(0x04, value.encode()));
    }

    /** Until 2049 certificates have years of two digits. */
    private static Der shortTime(String text) {
        return new Der(0x17, text.substring(2).getBytes(StandardCharsets.US_ASCII));
    }

    private static Der time(String text) {
        return new Der(0x18, text.getBytes(StandardCharsets.US_ASCII));
    }

    private static Der sequence(Der... parts) {
        return Der.of(Der.SEQUENCE, List.of(parts));
    }

    private static KeyPair newKeys() {
        try {
            KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
            generator.initialize(new ECGenParameterSpec("secp256r1"));
            return generator.generateKeyPair();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void close() {
        responder.stop(0);
    }
}
