package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.config.TlsCertificate;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.runtime.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/** The certificates of {@code src/test/resources/tls}, for servers and clients. */
public final class TlsFiles {
    /** A key store derives a key from its password at each use, which costs far more than a handshake. */
    private static final Map<String, KeyManagerFactory> CLIENT_KEYS = new HashMap<>();

    private TlsFiles() {}

    public static Path path(String name) {
        URL found = Objects.requireNonNull(TlsFiles.class.getResource("/tls/" + name), name);
        try {
            return Path.of(found.toURI());
        } catch (URISyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    /** The certificate {@code NAME.pem} with the key {@code NAME-key.pem}. */
    static TlsCertificate pair(String name) {
        return new TlsCertificate(path(name + ".pem"), path(name + "-key.pem"));
    }

    static X509Certificate certificate(String name) {
        return TlsKeyPair.certificates(PemFile.read(path(name + ".pem"))).get(0);
    }

    /** What make-certificates.sh wrote with OpenSSL: SHA-256 of the certificate's public key. */
    static String keyDigest(String name) {
        try {
            return Files.readString(path(name + "-key.sha256")).strip();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** A server with the certificate {@code NAME.pem}. */
    static TlsOptions.Builder server(String name) {
        TlsCertificate pair = pair(name);
        return TlsOptions.builder()
                .certFile(pair.certFile())
                .keyFile(pair.keyFile())
                .timeout(Await.LIMIT);
    }

    /** The same, which asks clients for a certificate of the test authority. */
    static TlsOptions.Builder verifyingServer() {
        return server("server-rsa").verify(true).caFile(path("ca.pem"));
    }

    /** A client that trusts the test authority and shows the certificate {@code name}, if any. */
    public static SSLContext client(@Nullable String name) {
        try {
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(name == null ? null : clientKeys(name), trust().getTrustManagers(), null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static synchronized KeyManager[] clientKeys(String name) throws GeneralSecurityException, IOException {
        KeyManagerFactory keys = CLIENT_KEYS.get(name);
        if (keys == null) {
            keys = keys(name);
            CLIENT_KEYS.put(name, keys);
        }
        return keys.getKeyManagers();
    }

    /** A client without a certificate that counts how often it verifies one, which it does not when it resumes a session. */
    static SSLContext countingClient(AtomicInteger verified) {
        try {
            X509TrustManager authority = (X509TrustManager) trust().getTrustManagers()[0];
            X509TrustManager counting = new X509TrustManager() {
                @Override
                public void checkClientTrusted(X509Certificate[] chain, String authType) throws CertificateException {
                    authority.checkClientTrusted(chain, authType);
                }

                @Override
                public void checkServerTrusted(X509Certificate[] chain, String authType) throws CertificateException {
                    verified.incrementAndGet();
                    authority.checkServerTrusted(chain, authType);
                }

                @Override
                public X509Certificate[] getAcceptedIssuers() {
                    return authority.getAcceptedIssuers();
                }
            };
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(null, new TrustManager[] {counting}, null);
            return context;
        } catch (GeneralSecurityException | IOException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Keys as code would provide them, e.g. from a key store. */
    public static KeyManagerFactory keys(String name) throws GeneralSecurityException, IOException {
        TlsKeyPair pair = TlsKeyPair.load(pair(name));
        char[] password = new char[0];
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setKeyEntry("key", pair.key(), password, pair.chain().toArray(X509Certificate[]::new));
        KeyManagerFactory keys = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
        keys.init(store, password);
        return keys;
    }

    /** Trust in the test authority as code would provide it. */
    public static TrustManagerFactory trust() throws GeneralSecurityException, IOException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry("ca", certificate("ca"));
        TrustManagerFactory trust = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trust.init(store);
        return trust;
    }
}
