package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.config.TlsNames;
import dev.natsbroker.broker.config.TlsOptions;
import java.security.GeneralSecurityException;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;

/**
 * Selects cipher suites by their names in nats-server's configuration, which are Go's. As in nats-server, the TLS 1.3 suites are always
 * enabled; {@code cipher_suites} applies to TLS 1.2.
 */
final class CipherSuites {
    static final List<String> TLS_1_3 =
            List.of("TLS_AES_128_GCM_SHA256", "TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256");

    /** The default suites for TLS 1.2, in order of preference. */
    private static final List<String> SECURE = List.of(
            "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_RSA_WITH_AES_128_GCM_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_RSA_WITH_AES_256_GCM_SHA384",
            "TLS_ECDHE_ECDSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_RSA_WITH_CHACHA20_POLY1305_SHA256",
            "TLS_ECDHE_ECDSA_WITH_AES_128_CBC_SHA",
            "TLS_ECDHE_RSA_WITH_AES_128_CBC_SHA",
            "TLS_ECDHE_ECDSA_WITH_AES_256_CBC_SHA",
            "TLS_ECDHE_RSA_WITH_AES_256_CBC_SHA");

    private CipherSuites() {}

    /** The suites to enable for {@code options}, see {@link #select}. The JDK's security policy limits them for either provider. */
    static List<String> of(TlsOptions options) {
        return select(options.cipherSuites(), options.allowInsecureCipherSuites(), supported());
    }

    private static Set<String> supported() {
        try {
            SSLContext context =
                    SSLContext.getInstance("TLS"); // the default context would parse the system's CA certificates
            context.init(new KeyManager[0], new TrustManager[0], null);
            return Set.of(context.getSupportedSSLParameters().getCipherSuites());
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JDK has no TLS", e);
        }
    }

    /**
     * The suites to enable, by their names in the JDK.
     *
     * @param configured the names that were configured; empty for the default
     * @param supported the suites that the JDK supports and its security policy allows
     * @throws TlsSetupException if a name is unknown or names a weak suite that was not allowed, or if all are disabled in this JDK
     */
    static List<String> select(List<String> configured, boolean allowInsecure, Set<String> supported) {
        configured.forEach(CipherSuites::requireKnown);
        List<String> weak = configured.stream()
                .filter(TlsNames.INSECURE_CIPHER_SUITES::contains)
                .toList();
        if (!weak.isEmpty() && !allowInsecure) {
            throw new TlsSetupException(
                    "insecure cipher suites configured without 'allow_insecure_cipher_suites' option set: "
                            + String.join(", ", weak));
        }
        Set<String> selected = new LinkedHashSet<>(TLS_1_3);
        for (String name : configured.isEmpty() ? SECURE : configured) {
            selected.add(jdkName(name, supported));
        }
        selected.retainAll(supported);
        requireUsable(configured, selected);
        return List.copyOf(selected);
    }

    private static void requireKnown(String name) {
        if (!TlsNames.CIPHER_SUITES.contains(name)) {
            throw new TlsSetupException("unrecognized cipher " + name);
        }
    }

    /** The JDK still uses SSL-era names for the suites of that era. */
    private static String jdkName(String name, Set<String> supported) {
        String old = "SSL_" + name.substring("TLS_".length());
        return supported.contains(old) ? old : name;
    }

    private static void requireUsable(List<String> configured, Set<String> selected) {
        boolean usable = configured.isEmpty()
                || configured.stream()
                        .anyMatch(name -> selected.contains(name) || selected.contains(jdkName(name, selected)));
        if (!usable) {
            throw new TlsSetupException("none of the configured cipher suites can be used, the Java runtime "
                    + Runtime.version().feature() + " has disabled them (jdk.tls.disabledAlgorithms): "
                    + String.join(", ", configured));
        }
    }
}
