package dev.natsbroker.autoconfigure.broker;

import static dev.natsbroker.autoconfigure.broker.OptionProperties.problem;
import static dev.natsbroker.autoconfigure.broker.OptionProperties.textOrNull;

import dev.natsbroker.broker.config.Declarations;
import dev.natsbroker.broker.config.HandshakeFirst;
import dev.natsbroker.broker.config.OcspPeerOptions;
import dev.natsbroker.broker.config.OperatorKeys;
import dev.natsbroker.broker.config.TlsCertificate;
import dev.natsbroker.broker.config.TlsKeyMaterial;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.config.TlsVersion;
import dev.natsbroker.broker.config.option.Declaration;
import dev.natsbroker.broker.config.option.OptionValues;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslManagerBundle;

/** Maps TLS settings from files or an SSL bundle. */
final class TlsMapping {
    private final Function<String, SslBundle> bundles;

    TlsMapping(Function<String, SslBundle> bundles) {
        this.bundles = bundles;
    }

    void addTo(OptionValues values, OptionProperties properties) {
        for (Declaration<@Nullable TlsOptions> port : Declarations.tlsOfPorts()) {
            values.set(port, ofPort(port, properties));
        }
        if (properties.get("resolver-tls") instanceof NatsBrokerProperties.Tls tls) {
            values.set(OperatorKeys.RESOLVER_TLS, map("resolver-tls", tls));
        }
    }

    /** The TLS options of a listener; null if it has no TLS. */
    private @Nullable TlsOptions ofPort(Declaration<?> port, OptionProperties properties) {
        String path = Objects.requireNonNull(port.property());
        OcspPeerOptions ocspPeer = ocspPeer(
                path + ".ocsp-peer", properties.get(DeclaredProperty.ocspPeerOf(port), DeclaredProperty.OCSP_PEER));
        boolean checksUrls = Boolean.TRUE.equals(properties.get(DeclaredProperty.knownUrlsOf(port)));
        if (properties.get(path) instanceof NatsBrokerProperties.Tls block) {
            TlsOptions.Builder tls =
                    map(path, block).toBuilder().ocspPeer(ocspPeer).checkKnownUrls(checksUrls);
            if (DeclaredProperty.isForServers(port) && block.verifyOptional()) {
                throw problem(path
                        + ".verify is optional, but routes and gateways must always present a certificate; remove it");
            }
            // As in nats.conf, every server must present a certificate.
            return DeclaredProperty.isForServers(port) ? tls.verify(true).build() : tls.build();
        }
        if (ocspPeer != null || checksUrls) {
            String name = ocspPeer == null ? DeclaredProperty.knownUrlsOf(port) + ": it" : path + ".ocsp-peer";
            throw problem(name + " is set for a port without TLS; set " + path + ".bundle, or cert-file and key-file");
        }
        return null;
    }

    private static @Nullable OcspPeerOptions ocspPeer(String path, @Nullable Object block) {
        if (!(block instanceof Map<?, ?> fields)) {
            return null;
        }
        if (!fields.containsKey("verify")) {
            throw problem(path + " has no verify, so no certificate would be checked; set verify to true or false");
        }
        return (OcspPeerOptions) OptionProperties.assembled(DeclaredProperty.OCSP_PEER, fields);
    }

    /** @param path the name of the block, for error messages */
    TlsOptions map(String path, NatsBrokerProperties.Tls tls) {
        String prefix = NatsBrokerProperties.PREFIX + "." + path + ".";
        TlsOptions.Builder options = TlsOptions.builder();
        String bundleName = textOrNull(tls.bundle());
        if (bundleName != null) {
            requireNoFiles(prefix, bundleName, tls);
            addBundle(options, bundles.apply(bundleName));
        }
        if (tls.verifyOptional() && !tls.verify() && tls.verifyAndMap()) {
            throw problem(path + ".verify is optional, but verify-and-map requires a certificate; remove one of them");
        }
        if (!tls.cipherSuites().isEmpty()) {
            options.cipherSuites(tls.cipherSuites());
        }
        if (tls.minVersion() != null) {
            options.minVersion(version(prefix, tls.minVersion()));
        }
        return options.certFile(tls.certFile())
                .keyFile(tls.keyFile())
                .caFile(tls.caFile())
                .certs(tls.certs().stream()
                        .map(pair -> new TlsCertificate(pair.certFile(), pair.keyFile()))
                        .toList())
                .verify(tls.verify() || tls.verifyAndMap())
                // A source with higher precedence may have set verify.
                .verifyOptional(tls.verifyOptional() && !tls.verify())
                .verifyAndMap(tls.verifyAndMap())
                .insecure(tls.insecure())
                .allowInsecureCipherSuites(tls.allowInsecureCipherSuites())
                .curvePreferences(tls.curvePreferences())
                .timeout(tls.timeout().isZero() ? TlsOptions.defaults().timeout() : tls.timeout())
                .handshakeFirst(handshakeFirst(prefix, tls.handshakeFirst()))
                .connectionRateLimit(tls.connectionRateLimit())
                .pinnedCerts(tls.pinnedCerts().stream()
                        .map(hash -> hash.toLowerCase(Locale.ROOT))
                        .collect(Collectors.toSet()))
                .build();
    }

    private static void requireNoFiles(String prefix, String bundle, NatsBrokerProperties.Tls tls) {
        boolean files = tls.certFile() != null
                || tls.keyFile() != null
                || tls.caFile() != null
                || !tls.certs().isEmpty();
        if (files) {
            throw new IllegalArgumentException(prefix + "bundle '" + bundle + "' is set together with files; "
                    + "keep the bundle, or cert-file, key-file, ca-file and certs");
        }
    }

    static TlsKeyMaterial keyMaterial(SslBundle bundle) {
        SslManagerBundle managers = bundle.getManagers();
        return new TlsKeyMaterial(managers.getKeyManagerFactory(), managers.getTrustManagerFactory());
    }

    private static void addBundle(TlsOptions.Builder options, SslBundle bundle) {
        options.keyMaterial(keyMaterial(bundle));
        String @Nullable [] ciphers = bundle.getOptions().getCiphers();
        if (ciphers != null) {
            options.cipherSuites(List.of(ciphers));
        }
        String @Nullable [] protocols = bundle.getOptions().getEnabledProtocols();
        if (protocols != null && !Arrays.asList(protocols).contains("TLSv1.2")) {
            options.minVersion(TlsVersion.TLS_1_3);
        }
    }

    private static TlsVersion version(String prefix, String text) {
        for (TlsVersion version : TlsVersion.values()) {
            if (version.text().equals(text)) {
                return version;
            }
        }
        throw new IllegalArgumentException(prefix + "min-version '" + text + "' is not supported: use 1.2 or 1.3");
    }

    private static HandshakeFirst handshakeFirst(String prefix, String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "true", "on" -> HandshakeFirst.ON;
            case "false", "off" -> HandshakeFirst.OFF;
            case "auto", "auto_fallback" -> HandshakeFirst.auto(HandshakeFirst.DEFAULT_FALLBACK);
            default -> HandshakeFirst.auto(fallback(prefix, text));
        };
    }

    private static Duration fallback(String prefix, String text) {
        Duration fallback;
        try {
            fallback = Quantities.duration(text);
        } catch (IllegalArgumentException e) {
            fallback = Duration.ZERO;
        }
        if (fallback.isZero() || fallback.isNegative()) {
            throw new IllegalArgumentException(prefix + "handshake-first '" + text
                    + "' is invalid: use true, false, auto, or a time such as 250ms");
        }
        return fallback;
    }
}
