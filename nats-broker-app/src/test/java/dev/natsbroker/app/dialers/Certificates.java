package dev.natsbroker.app.dialers;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.SSLContext;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemSslStoreBundle;
import org.springframework.boot.ssl.pem.PemSslStoreDetails;

/** Makes certificates with OpenSSL, in the working directory. All have the same key. Belongs to the main thread. */
final class Certificates {
    static final String KEY = "key.pem";
    static final String AUTHORITY = "trusted.pem";
    static final String RIGHT = "RIGHT.pem";

    private static final String VALID_UNTIL = "21200101000000Z";

    private final Map<Tls, SSLContext> servers = new EnumMap<>(Tls.class);

    Certificates() throws IOException, InterruptedException {
        Files.writeString(Path.of("index"), "");
        Files.writeString(Path.of("authority.cnf"), """
                [ca]
                default_ca = test
                [test]
                database = index
                serial = serial
                new_certs_dir = .
                default_md = sha256
                copy_extensions = copy
                unique_subject = no
                policy = names
                [names]
                commonName = supplied
                """);
        openssl("genpkey -algorithm EC -pkeyopt ec_paramgen_curve:P-256 -out " + KEY);
        openssl("req -x509 -key " + KEY + " -subj /CN=trusted -out " + AUTHORITY);
        openssl("req -x509 -key " + KEY + " -subj /CN=unknown -out unknown.pem");
        serve(Tls.RIGHT, AUTHORITY, Address.CERTIFIED, VALID_UNTIL);
        serve(Tls.OTHER_HOST, AUTHORITY, "DNS:other.test", VALID_UNTIL);
        serve(Tls.CHECK_OFF, AUTHORITY, "DNS:other.test", VALID_UNTIL);
        serve(Tls.EXPIRED, AUTHORITY, Address.CERTIFIED, "20210101000000Z");
        serve(Tls.UNKNOWN_AUTHORITY, "unknown.pem", Address.CERTIFIED, VALID_UNTIL);
    }

    /** Trusts the authority as if the JDK came with it. */
    void trustByDefault() throws Exception {
        var stores = new PemSslStoreBundle(null, PemSslStoreDetails.forCertificates("file:" + AUTHORITY));
        try (var file = Files.newOutputStream(Path.of("trusted.p12"))) {
            Objects.requireNonNull(stores.getTrustStore()).store(file, "changeit".toCharArray());
        }
        System.setProperty("javax.net.ssl.trustStore", "trusted.p12");
        System.setProperty("javax.net.ssl.trustStorePassword", "changeit");
    }

    SSLContext ofServer(Tls tls) {
        return Objects.requireNonNull(servers.get(tls));
    }

    /** Returns the file of a certificate that names an OCSP responder. */
    static String withResponder(String url) throws IOException, InterruptedException {
        issue("stapled.pem", AUTHORITY, "authorityInfoAccess=OCSP;URI:" + url, VALID_UNTIL);
        return "stapled.pem";
    }

    private void serve(Tls tls, String authority, String names, String until) throws IOException, InterruptedException {
        issue(tls + ".pem", authority, "subjectAltName=" + names, until);
        var own = PemSslStoreDetails.forCertificate("file:" + tls + ".pem").withPrivateKey("file:" + KEY);
        servers.put(tls, SslBundle.of(new PemSslStoreBundle(own, null)).createSslContext());
    }

    private static void issue(String file, String authority, String extension, String until)
            throws IOException, InterruptedException {
        openssl("req -new -key " + KEY + " -subj /CN=server -addext " + extension + " -out request");
        openssl("ca -batch -notext -config authority.cnf -create_serial -in request -startdate 20200101000000Z"
                + " -enddate %s -keyfile %s -cert %s -out %s".formatted(until, KEY, authority, file));
    }

    private static void openssl(String arguments) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(("openssl " + arguments).split(" ", -1))
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException("openssl " + arguments + " has failed: " + output);
        }
    }
}
