package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.config.TlsOptions;
import io.netty.handler.ssl.OpenSsl;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The TLS implementation of a listener: BoringSSL if it loads and supports all of the listener's options, or else the JDK.
 *
 * @param obstacle why BoringSSL is not used; null if it is
 */
record TlsProvider(@Nullable String obstacle) {
    /** The system property whose value {@code jdk} disables BoringSSL. */
    static final String PROPERTY = "natsbroker.tls.provider";

    private static final String BORING_SSL = "BoringSSL";

    /** @throws TlsSetupException if the system property or the cipher suites are invalid */
    static TlsProvider of(TlsOptions options, TlsCredentials credentials) {
        // BoringSSL rejects clients with Ed25519 or P-521 keys, and Netty cannot shorten the lifetime of its TLS 1.3
        // sessions.
        boolean verifies = options.verify() || options.verifyAndMap() || options.verifyOptional();
        return of(() -> verifies ? "client certificates are verified" : obstacle(options, credentials));
    }

    /** The same for the mutual TLS of {@link NativePeerTls}. */
    static TlsProvider ofPeers(TlsOptions options, TlsCredentials credentials) {
        return of(() -> obstacle(options, credentials));
    }

    private static TlsProvider of(Supplier<@Nullable String> obstacle) {
        String wanted = System.getProperty(PROPERTY, "auto");
        return switch (wanted) {
            case "auto" -> new TlsProvider(obstacle.get());
            case "jdk" -> new TlsProvider(PROPERTY + " is jdk");
            default ->
                throw new TlsSetupException(
                        "the system property " + PROPERTY + " is '" + wanted + "': use auto or jdk");
        };
    }

    private static @Nullable String obstacle(TlsOptions options, TlsCredentials credentials) {

        if (options.keyMaterial() != null) {
            return "the application supplies the keys"; // they may change at any time, or not be exportable
        }
        if (Stapling.isUsed(credentials, options.stapling())) {
            return "OCSP stapling is enabled";
        }
        Set<String> keyTypes = credentials.pairs().stream()
                .map(pair -> pair.key().getAlgorithm())
                .collect(Collectors.toSet());
        if (!keyTypes.equals(Set.of("RSA")) && !keyTypes.equals(Set.of("EC"))) {
            // Netty selects a certificate without regard to the key types that the client supports.
            return "the keys are neither all RSA nor all ECDSA";
        }
        if (!OpenSsl.isAvailable() || !BORING_SSL.equals(OpenSsl.versionString())) {
            return "BoringSSL is not available";
        }
        return supports(CipherSuites.of(options), keyTypes.contains("EC") ? "_ECDSA_" : "_RSA_")
                ? null
                : "BoringSSL does not support these cipher suites";
    }

    /** BoringSSL cannot disable a suite of TLS 1.3, and Netty derives the key type from those of TLS 1.2 for both versions. */
    private static boolean supports(List<String> suites, String authentication) {
        return suites.containsAll(CipherSuites.TLS_1_3)
                && suites.stream().allMatch(OpenSsl::isCipherSuiteAvailable)
                && suites.stream().anyMatch(suite -> suite.contains(authentication));
    }

    boolean isNative() {
        return obstacle == null;
    }

    /** The name for the log, with the reason if it is the JDK. */
    String description() {
        return isNative() ? BORING_SSL : "JDK (" + obstacle + ")";
    }
}
