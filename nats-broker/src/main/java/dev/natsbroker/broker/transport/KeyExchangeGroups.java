package dev.natsbroker.broker.transport;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** Limits the key exchange of TLS to the groups of {@code curve_preferences}. Immutable. */
final class KeyExchangeGroups {
    /** JDK names by the names of nats-server's configuration. */
    private static final Map<String, String> CLASSIC = Map.of(
            "X25519", "x25519",
            "CurveP256", "secp256r1",
            "CurveP384", "secp384r1",
            "CurveP521", "secp521r1");

    /** The hybrid post-quantum groups, included for future Java runtimes. */
    private static final Set<String> HYBRID = Set.of("X25519MLKEM768", "SecP256r1MLKEM768", "SecP384r1MLKEM1024");

    private final Set<String> names;

    private KeyExchangeGroups(Set<String> names) {
        this.names = names;
    }

    /**
     * The limits for {@code configured} names, or null if none are configured.
     *
     * @throws TlsSetupException if a name is unknown, or the JDK has none of the groups
     */
    static @Nullable KeyExchangeGroups of(List<String> configured) {
        if (configured.isEmpty()) {
            return null;
        }
        Set<String> names = new LinkedHashSet<>();
        for (String name : configured) {
            String classic = CLASSIC.get(name);
            if (classic == null && !HYBRID.contains(name)) {
                throw new TlsSetupException("unrecognized curve preference " + name);
            }
            names.add(classic == null ? name : classic);
        }
        if (names.stream().noneMatch(CLASSIC::containsValue)) {
            throw new TlsSetupException(
                    "curve_preferences " + configured
                            + " has no key exchange that every Java runtime supports: add X25519, CurveP256, CurveP384 or CurveP521");
        }
        return new KeyExchangeGroups(names);
    }

    /** The groups that BoringSSL knows. */
    String[] nativeNames() {
        return names.stream()
                .filter(name -> CLASSIC.containsValue(name) || name.equals("X25519MLKEM768"))
                .toArray(String[]::new);
    }

    /** Applies the restriction to the parameters of a JDK connection. */
    void applyTo(SSLParameters parameters) {
        parameters.setNamedGroups(names.toArray(String[]::new));
    }
}
