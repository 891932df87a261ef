package dev.natsbroker.broker.config;

import dev.natsbroker.broker.config.option.OptionValues;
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
 * @param verifyOptional whether clients are asked for a certificate, which must be valid if they present one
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
 * @param staplingClockSkew how far in the future the OCSP response for the server's certificate may be dated
 * @param checkKnownUrls whether an inbound route or gateway authenticates by a certificate for the host of a configured URL
 */
public record TlsOptions(
        @Nullable Path certFile,
        @Nullable Path keyFile,
        @Nullable Path caFile,
        List<TlsCertificate> certs,
        @Nullable TlsKeyMaterial keyMaterial,
        boolean verify,
        boolean verifyOptional,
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
        Duration staplingClockSkew,
        boolean checkKnownUrls) {

    /** Validates the ranges and copies the collections. */
    public TlsOptions {
        if (verifyOptional && (verify || verifyAndMap)) {
            throw new IllegalArgumentException(
                    "cannot combine 'verify: optional' with options requiring client certificates:"
                            + " set verify to true, or remove verify_and_map");
        }
        certs = List.copyOf(certs);
        cipherSuites = List.copyOf(cipherSuites);
        curvePreferences = List.copyOf(curvePreferences);
        pinnedCerts = Set.copyOf(pinnedCerts);
    }

    /** Returns the default options. */
    public static TlsOptions defaults() {
        return builder().build();
    }

    /** Returns a builder initialized with the defaults. */
    public static Builder builder() {
        return new Builder(new OptionValues());
    }

    /** Returns a builder initialized with these options. */
    public Builder toBuilder() {
        return new Builder(new OptionValues())
                .certFile(certFile)
                .keyFile(keyFile)
                .caFile(caFile)
                .certs(certs)
                .keyMaterial(keyMaterial)
                .verify(verify)
                .verifyOptional(verifyOptional)
                .verifyAndMap(verifyAndMap)
                .insecure(insecure)
                .cipherSuites(cipherSuites)
                .allowInsecureCipherSuites(allowInsecureCipherSuites)
                .curvePreferences(curvePreferences)
                .minVersion(minVersion)
                .timeout(timeout)
                .handshakeFirst(handshakeFirst)
                .connectionRateLimit(connectionRateLimit)
                .pinnedCerts(pinnedCerts)
                .ocspPeer(ocspPeer)
                .stapling(stapling)
                .staplingClockSkew(staplingClockSkew)
                .checkKnownUrls(checkKnownUrls);
    }

    /** Builds {@link TlsOptions}; each method sets the record component of the same name. Not thread-safe. */
    public static final class Builder extends ValuesBuilder<Builder> {

        Builder(OptionValues values) {
            super(values);
        }

        public Builder certFile(@Nullable Path certFile) {
            return with(TlsKeys.CERT_FILE, certFile);
        }

        public Builder keyFile(@Nullable Path keyFile) {
            return with(TlsKeys.KEY_FILE, keyFile);
        }

        public Builder caFile(@Nullable Path caFile) {
            return with(TlsKeys.CA_FILE, caFile);
        }

        public Builder certs(List<TlsCertificate> certs) {
            return with(TlsKeys.CERTS, certs);
        }

        public Builder keyMaterial(@Nullable TlsKeyMaterial keyMaterial) {
            return with(TlsKeys.KEY_MATERIAL, keyMaterial);
        }

        public Builder verify(boolean verify) {
            return with(TlsKeys.VERIFY, verify);
        }

        public Builder verifyOptional(boolean verifyOptional) {
            return with(TlsKeys.VERIFY_OPTIONAL, verifyOptional);
        }

        public Builder verifyAndMap(boolean verifyAndMap) {
            return with(TlsKeys.VERIFY_AND_MAP, verifyAndMap);
        }

        public Builder insecure(boolean insecure) {
            return with(TlsKeys.INSECURE, insecure);
        }

        public Builder cipherSuites(List<String> cipherSuites) {
            return with(TlsKeys.CIPHER_SUITES, cipherSuites);
        }

        public Builder allowInsecureCipherSuites(boolean allowInsecureCipherSuites) {
            return with(TlsKeys.ALLOW_INSECURE_SUITES, allowInsecureCipherSuites);
        }

        public Builder curvePreferences(List<String> curvePreferences) {
            return with(TlsKeys.CURVES, curvePreferences);
        }

        public Builder minVersion(TlsVersion minVersion) {
            return with(TlsKeys.MIN_VERSION, minVersion);
        }

        public Builder timeout(Duration timeout) {
            return with(TlsKeys.TIMEOUT, timeout);
        }

        public Builder handshakeFirst(HandshakeFirst handshakeFirst) {
            return with(TlsKeys.HANDSHAKE_FIRST, handshakeFirst);
        }

        public Builder connectionRateLimit(long connectionRateLimit) {
            return with(TlsKeys.RATE_LIMIT, connectionRateLimit);
        }

        public Builder pinnedCerts(Set<String> pinnedCerts) {
            return with(TlsKeys.PINNED_CERTS, pinnedCerts);
        }

        public Builder ocspPeer(@Nullable OcspPeerOptions ocspPeer) {
            return with(TlsKeys.OCSP_PEER, ocspPeer);
        }

        public Builder stapling(StaplingMode stapling) {
            return with(TlsKeys.STAPLING, stapling);
        }

        public Builder staplingClockSkew(Duration staplingClockSkew) {
            return with(TlsKeys.STAPLING_CLOCK_SKEW, staplingClockSkew);
        }

        public Builder checkKnownUrls(boolean checkKnownUrls) {
            return with(TlsKeys.CHECK_KNOWN_URLS, checkKnownUrls);
        }

        /** Builds the options; throws {@link IllegalArgumentException} for a value out of range. */
        public TlsOptions build() {
            return new TlsOptions(
                    get(TlsKeys.CERT_FILE),
                    get(TlsKeys.KEY_FILE),
                    get(TlsKeys.CA_FILE),
                    get(TlsKeys.CERTS),
                    get(TlsKeys.KEY_MATERIAL),
                    get(TlsKeys.VERIFY),
                    get(TlsKeys.VERIFY_OPTIONAL),
                    get(TlsKeys.VERIFY_AND_MAP),
                    get(TlsKeys.INSECURE),
                    get(TlsKeys.CIPHER_SUITES),
                    get(TlsKeys.ALLOW_INSECURE_SUITES),
                    get(TlsKeys.CURVES),
                    get(TlsKeys.MIN_VERSION),
                    get(TlsKeys.TIMEOUT),
                    get(TlsKeys.HANDSHAKE_FIRST),
                    get(TlsKeys.RATE_LIMIT),
                    get(TlsKeys.PINNED_CERTS),
                    get(TlsKeys.OCSP_PEER),
                    get(TlsKeys.STAPLING),
                    get(TlsKeys.STAPLING_CLOCK_SKEW),
                    get(TlsKeys.CHECK_KNOWN_URLS));
        }
    }
}
