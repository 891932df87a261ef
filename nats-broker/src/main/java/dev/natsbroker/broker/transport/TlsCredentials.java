package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.config.TlsCertificate;
import dev.natsbroker.broker.config.TlsOptions;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;

/**
 * The certificates and keys loaded from the files in the TLS options.
 *
 * @param pairs the server's certificates with their keys; empty if they are supplied programmatically
 * @param authorities the CAs for client certificates; empty to use the system's or the supplied trust material
 */
record TlsCredentials(List<TlsKeyPair> pairs, List<X509Certificate> authorities) {

    /** @throws TlsSetupException if something is missing, unreadable or invalid */
    static TlsCredentials load(TlsOptions options) {
        List<TlsKeyPair> pairs = options.keyMaterial() == null ? pairs(options) : List.of();
        Path caFile = options.caFile();
        return new TlsCredentials(pairs, caFile == null ? List.of() : authorities(caFile));
    }

    /** Loads the credentials of an outbound connection, for which a certificate is optional. */
    static TlsCredentials loadOptional(TlsOptions options) {
        boolean hasKeys = options.certFile() != null
                || options.keyFile() != null
                || !options.certs().isEmpty();
        Path caFile = options.caFile();
        return hasKeys
                ? load(options)
                : new TlsCredentials(List.of(), caFile == null ? List.of() : authorities(caFile));
    }

    private static List<TlsKeyPair> pairs(TlsOptions options) {
        Path certFile = options.certFile();
        Path keyFile = options.keyFile();
        if (certFile == null && keyFile == null && !options.certs().isEmpty()) {
            return numberedPairs(options.certs());
        }
        if (certFile == null) {
            throw new TlsSetupException("missing 'cert_file' in TLS configuration");
        }
        if (!options.certs().isEmpty()) {
            throw new TlsSetupException(
                    "error parsing tls config, cannot combine 'cert_file' option with 'certs' option");
        }
        if (keyFile == null) {
            throw new TlsSetupException("missing 'key_file' in TLS configuration");
        }
        return List.of(pair(new TlsCertificate(certFile, keyFile), ""));
    }

    private static List<TlsKeyPair> numberedPairs(List<TlsCertificate> certs) {
        List<TlsKeyPair> pairs = new ArrayList<>();
        for (TlsCertificate files : certs) {
            pairs.add(pair(files, " " + (pairs.size() + 1) + "/" + certs.size()));
        }
        return pairs;
    }

    private static TlsKeyPair pair(TlsCertificate files, String position) {
        try {
            return TlsKeyPair.load(files);
        } catch (TlsSetupException e) {
            throw new TlsSetupException(
                    "error parsing X509 certificate/key pair" + position + ": " + e.getMessage(), e);
        }
    }

    private static List<X509Certificate> authorities(Path caFile) {
        List<X509Certificate> authorities = TlsKeyPair.certificates(PemFile.read(caFile));
        if (authorities.isEmpty()) {
            throw new TlsSetupException("failed to parse root ca certificate: " + caFile + " holds none");
        }
        return authorities;
    }
}
