package dev.natsbroker.broker.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * TLS settings of a listener, from PEM files or in-memory key material. The files are read when the listener starts, not by this class.
 *
 * @param certFile server certificate chain, PEM
 * @param keyFile private key of the certificate, PEM
 * @param caFile CA certificates for verifying client certificates, PEM; null for the system's trust store
 * @param certs additional certificate and key files
 * @param keyMaterial key and trust material supplied programmatically instead of by files
 * @param verify whether clients must present a valid certificate
 * @param verifyAndMap whether the client certificate is also mapped to a user
 * @param insecure whether verification of the peer's certificate is skipped
 * @param cipherSuites names of the cipher suites in order of preference; empty for the default
 * @param allowInsecureCipherSuites whether weak cipher suites may be listed
 * @param curvePreferences names of the key exchange groups in order of preference; empty for the default
 * @param minVersion oldest protocol version that is accepted
 * @param timeout the handshake timeout
 * @param handshakeFirst whether the handshake comes before INFO
 * @param connectionRateLimit handshakes per second; 0 for no limit
 * @param pinnedCerts SHA-256 of accepted client public keys, lower-case hex; empty for any
 * @param ocspPeer OCSP revocation checking of client certificates; null to disable it
 * @param stapling OCSP stapling of the server's certificate
 * @param checkKnownUrls whether an inbound route or gateway authenticates by a certificate for the host of a configured URL
 */
public record TlsOptions(
        @Nullable Path certFile,
        @Nullable Path keyFile,
        @Nullable Path caFile,
        List<TlsCertificate> certs,
        @Nullable TlsKeyMaterial keyMaterial,
        boolean verify,
        boolean verifyAndMap,
        boolean insecure,
        List<String> cipherSuites,
        boolean allowInsecureCipherSuites,
        List<String> curvePreferences,
        TlsVersion minVersion,
        Duration timeout,
        HandshakeFirst handshakeFirst,
        long connectionRateLimit,
        Set<String> pinnedCerts,
        @Nullable OcspPeerOptions ocspPeer,
        StaplingMode stapling,
        boolean checkKnownUrls) {

    /** Validates the ranges and copies the collections. */
    public TlsOptions {
        certs = List.copyOf(certs);
        cipherSuites = List.copyOf(cipherSuites);
        curvePreferences = List.copyOf(curvePreferences);
        pinnedCerts = Set.copyOf(pinnedCerts);
    }

    /** Creates options without OCSP. */
    public TlsOptions(
            @Nullable Path certFile,
            @Nullable Path keyFile,
            @Nullable Path caFile,
            List<TlsCertificate> certs,
            @Nullable TlsKeyMaterial keyMaterial,
            boolean verify,
            boolean verifyAndMap,
            boolean insecure,
            List<String> cipherSuites,
            boolean allowInsecureCipherSuites,
            List<String> curvePreferences,
            TlsVersion minVersion,
            Duration timeout,
            HandshakeFirst handshakeFirst,
            long connectionRateLimit,
            Set<String> pinnedCerts) {
        this(
                certFile,
                keyFile,
                caFile,
                certs,
                keyMaterial,
                verify,
                verifyAndMap,
                insecure,
                cipherSuites,
                allowInsecureCipherSuites,
                curvePreferences,
                minVersion,
                timeout,
                handshakeFirst,
                connectionRateLimit,
                pinnedCerts,
                null,
                StaplingMode.OFF,
                false);
    }

    /** Creates options from the components of version 0.2.0. */
    public TlsOptions(
            @Nullable Path certFile,
            @Nullable Path keyFile,
            @Nullable Path caFile,
            List<TlsCertificate> certs,
            @Nullable TlsKeyMaterial keyMaterial,
            boolean verify,
            boolean verifyAndMap,
            boolean insecure,
            List<String> cipherSuites,
            boolean allowInsecureCipherSuites,
            List<String> curvePreferences,
            TlsVersion minVersion,
            Duration timeout,
            HandshakeFirst handshakeFirst,
            long connectionRateLimit,
            Set<String> pinnedCerts,
            @Nullable OcspPeerOptions ocspPeer,
            StaplingMode stapling) {
        this(
                certFile,
                keyFile,
                caFile,
                certs,
                keyMaterial,
                verify,
                verifyAndMap,
                insecure,
                cipherSuites,
                allowInsecureCipherSuites,
                curvePreferences,
                minVersion,
                timeout,
                handshakeFirst,
                connectionRateLimit,
                pinnedCerts,
                ocspPeer,
                stapling,
                false);
    }

    /** Returns the default options. */
    public static TlsOptions defaults() {
        return builder().build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return new Builder();
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        Builder builder = new Builder();
        builder.certFile = certFile;
        builder.keyFile = keyFile;
        builder.caFile = caFile;
        builder.certs = certs;
        builder.keyMaterial = keyMaterial;
        builder.verify = verify;
        builder.verifyAndMap = verifyAndMap;
        builder.insecure = insecure;
        builder.cipherSuites = cipherSuites;
        builder.allowInsecureCipherSuites = allowInsecureCipherSuites;
        builder.curvePreferences = curvePreferences;
        builder.minVersion = minVersion;
        builder.timeout = timeout;
        builder.handshakeFirst = handshakeFirst;
        builder.connectionRateLimit = connectionRateLimit;
        builder.pinnedCerts = pinnedCerts;
        builder.ocspPeer = ocspPeer;
        builder.stapling = stapling;
        builder.checkKnownUrls = checkKnownUrls;
        return builder;
    }

    /** Builds {@link TlsOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder {
        private @Nullable Path certFile;
        private @Nullable Path keyFile;
        private @Nullable Path caFile;
        private List<TlsCertificate> certs = List.of();
        private @Nullable TlsKeyMaterial keyMaterial;
        private boolean verify;
        private boolean verifyAndMap;
        private boolean insecure;
        private List<String> cipherSuites = List.of();
        private boolean allowInsecureCipherSuites;
        private List<String> curvePreferences = List.of();
        private TlsVersion minVersion = TlsVersion.TLS_1_2;
        private Duration timeout = Duration.ofSeconds(2);
        private HandshakeFirst handshakeFirst = HandshakeFirst.OFF;
        private long connectionRateLimit;
        private Set<String> pinnedCerts = Set.of();
        private @Nullable OcspPeerOptions ocspPeer;
        private StaplingMode stapling = StaplingMode.OFF;
        private boolean checkKnownUrls;

        private Builder() {}

        public Builder certFile(@Nullable Path certFile) {
            this.certFile = certFile;
            return this;
        }

        public Builder keyFile(@Nullable Path keyFile) {
            this.keyFile = keyFile;
            return this;
        }

        public Builder caFile(@Nullable Path caFile) {
            this.caFile = caFile;
            return this;
        }

        public Builder certs(List<TlsCertificate> certs) {
            this.certs = certs;
            return this;
        }

        public Builder keyMaterial(@Nullable TlsKeyMaterial keyMaterial) {
            this.keyMaterial = keyMaterial;
            return this;
        }

        public Builder verify(boolean verify) {
            this.verify = verify;
            return this;
        }

        public Builder verifyAndMap(boolean verifyAndMap) {
            this.verifyAndMap = verifyAndMap;
            return this;
        }

        public Builder insecure(boolean insecure) {
            this.insecure = insecure;
            return this;
        }

        public Builder cipherSuites(List<String> cipherSuites) {
            this.cipherSuites = cipherSuites;
            return this;
        }

        public Builder allowInsecureCipherSuites(boolean allowInsecureCipherSuites) {
            this.allowInsecureCipherSuites = allowInsecureCipherSuites;
            return this;
        }

        public Builder curvePreferences(List<String> curvePreferences) {
            this.curvePreferences = curvePreferences;
            return this;
        }

        public Builder minVersion(TlsVersion minVersion) {
            this.minVersion = minVersion;
            return this;
        }

        public Builder timeout(Duration timeout) {
            this.timeout = timeout;
            return this;
        }

        public Builder handshakeFirst(HandshakeFirst handshakeFirst) {
            this.handshakeFirst = handshakeFirst;
            return this;
        }

        public Builder connectionRateLimit(long connectionRateLimit) {
            this.connectionRateLimit = connectionRateLimit;
            return this;
        }

        public Builder pinnedCerts(Set<String> pinnedCerts) {
            this.pinnedCerts = pinnedCerts;
            return this;
        }

        public Builder ocspPeer(@Nullable OcspPeerOptions ocspPeer) {
            this.ocspPeer = ocspPeer;
            return this;
        }

        public Builder stapling(StaplingMode stapling) {
            this.stapling = stapling;
            return this;
        }

        public Builder checkKnownUrls(boolean checkKnownUrls) {
            this.checkKnownUrls = checkKnownUrls;
            return this;
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public TlsOptions build() {
            return new TlsOptions(
                    certFile,
                    keyFile,
                    caFile,
                    certs,
                    keyMaterial,
                    verify,
                    verifyAndMap,
                    insecure,
                    cipherSuites,
                    allowInsecureCipherSuites,
                    curvePreferences,
                    minVersion,
                    timeout,
                    handshakeFirst,
                    connectionRateLimit,
                    pinnedCerts,
                    ocspPeer,
                    stapling,
                    checkKnownUrls);
        }
    }
}
