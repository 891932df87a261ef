package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.auth.CredentialsFile;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.LeafRemoteOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.transport.Certificates;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The certificates and credentials files as they were at the start or the last reload, which is what the server uses. Immutable.
 *
 * @param tls by what they are for: the {@linkplain TlsPort#label label} of a port, or a link
 * @param remotes the credentials of the leaf node remotes, by their files
 */
public record LoadedCredentials(Map<String, LoadedTls> tls, Map<Path, CredentialsFile> remotes) {
    /** Of a server without any. */
    public static final LoadedCredentials NONE = new LoadedCredentials(Map.of(), Map.of());

    /** The label of the TLS with which accounts are fetched. */
    public static final String RESOLVER = "resolver";

    /** Reads the files. Call it before they are loaded for use: one that is replaced in between then costs a reload, and hides no old one. */
    public static LoadedCredentials of(BrokerOptions options) {
        Map<String, LoadedTls> tls = new LinkedHashMap<>();
        for (TlsPort port : TlsPort.values()) {
            add(tls, port.label(), port.tlsIn(options));
        }
        add(tls, RESOLVER, options.authorization().operator().resolverTls());
        options.gateway().remotes().forEach(remote -> add(tls, "gateway " + remote.name(), remote.tls()));
        Map<Path, CredentialsFile> credentials = new LinkedHashMap<>();
        List<LeafRemoteOptions> remotes = options.leafNodes().remotes();
        for (int i = 0; i < remotes.size(); i++) {
            add(tls, "leafnode remote " + (i + 1), remotes.get(i).tls());
            Path file = remotes.get(i).credentials();
            if (file != null) {
                credentials.computeIfAbsent(file, LoadedCredentials::read);
            }
        }
        return new LoadedCredentials(tls, credentials);
    }

    private static void add(Map<String, LoadedTls> all, String label, @Nullable TlsOptions options) {
        if (options != null) {
            all.put(label, new LoadedTls(options, Certificates.of(options)));
        }
    }

    /** What a credentials file holds now; null if it is unusable, or a pipe, which can be read only once. */
    public static @Nullable CredentialsFile read(Path file) {
        try {
            return Files.isRegularFile(file) ? CredentialsFile.parse(CredentialsFile.textOf(file)) : null;
        } catch (IOException | IllegalArgumentException e) {
            return null;
        }
    }

    /** The expiry of a port's first certificate, as nats-server reports it; null without one. */
    public @Nullable Instant expiryOf(TlsPort port) {
        List<List<X509Certificate>> chains = chainsOf(port);
        return chains.isEmpty() ? null : chains.get(0).get(0).getNotAfter().toInstant();
    }

    /** The earliest expiry in all chains of a port; null without one. */
    public @Nullable Instant earliestExpiryOf(TlsPort port) {
        return chainsOf(port).stream()
                .flatMap(List::stream)
                .map(certificate -> certificate.getNotAfter().toInstant())
                .min(Comparator.naturalOrder())
                .orElse(null);
    }

    private List<List<X509Certificate>> chainsOf(TlsPort port) {
        LoadedTls loaded = tls.get(port.label());
        return loaded == null ? List.of() : loaded.certificates().chains();
    }
}
