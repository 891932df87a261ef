package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.config.TlsCertificate;
import dev.natsbroker.broker.config.TlsKeyMaterial;
import dev.natsbroker.broker.config.TlsOptions;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509KeyManager;
import javax.net.ssl.X509TrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The certificates of a TLS block, without their keys. Immutable.
 *
 * @param chains what the server presents, each with its own certificate first
 * @param authorities the CAs that it trusts; empty for the system's
 */
public record Certificates(List<List<X509Certificate>> chains, List<X509Certificate> authorities) {
    private static final List<String> KEY_TYPES = List.of("RSA", "RSASSA-PSS", "EC", "EdDSA");

    /** Reads the certificates, and leaves out unusable files: those who load the keys report them. */
    public static Certificates of(TlsOptions options) {
        TlsKeyMaterial material = options.keyMaterial();
        List<List<X509Certificate>> chains = material != null
                ? chainsOf(material.keys())
                : Stream.concat(
                                Stream.ofNullable(options.certFile()),
                                options.certs().stream().map(TlsCertificate::certFile))
                        .map(Certificates::read)
                        .filter(chain -> !chain.isEmpty())
                        .toList();
        TrustManagerFactory trust = material == null ? null : material.trust();
        return new Certificates(chains, trust != null ? authoritiesOf(trust) : read(options.caFile()));
    }

    /** The files that the options name. */
    public static List<Path> filesOf(TlsOptions options) {
        return Stream.concat(
                        Stream.of(options.certFile(), options.keyFile(), options.caFile())
                                .filter(Objects::nonNull),
                        options.certs().stream().flatMap(pair -> Stream.of(pair.certFile(), pair.keyFile())))
                .toList();
    }

    /** Why the files cannot be loaded; null if they can. */
    public static @Nullable String problemOf(TlsOptions options) {
        try {
            TlsCredentials.loadOptional(options);
            return null;
        } catch (TlsSetupException e) {
            return e.getMessage();
        }
    }

    /** A pipe can be read only once. */
    private static List<X509Certificate> read(@Nullable Path file) {
        try {
            return file == null || !Files.isRegularFile(file) ? List.of() : TlsKeyPair.certificates(PemFile.read(file));
        } catch (TlsSetupException e) {
            return List.of();
        }
    }

    private static List<List<X509Certificate>> chainsOf(KeyManagerFactory factory) {
        Set<List<X509Certificate>> chains = new LinkedHashSet<>();
        for (KeyManager manager : factory.getKeyManagers()) {
            if (manager instanceof X509KeyManager keys) {
                KEY_TYPES.stream()
                        .flatMap(type -> Stream.ofNullable(keys.getServerAliases(type, null)))
                        .flatMap(Stream::of)
                        .flatMap(alias -> Stream.ofNullable(keys.getCertificateChain(alias)))
                        .filter(chain -> chain.length > 0)
                        .forEach(chain -> chains.add(List.of(chain)));
            }
        }
        return List.copyOf(chains);
    }

    private static List<X509Certificate> authoritiesOf(TrustManagerFactory factory) {
        return Stream.of(factory.getTrustManagers())
                .filter(X509TrustManager.class::isInstance)
                .flatMap(manager -> Stream.of(((X509TrustManager) manager).getAcceptedIssuers()))
                .toList();
    }
}
