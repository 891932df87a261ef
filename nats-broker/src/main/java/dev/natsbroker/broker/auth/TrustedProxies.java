package dev.natsbroker.broker.auth;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The proxies that may vouch for a connection by signing its nonce.
 *
 * @param keys their public NKeys
 * @see <a href="https://github.com/nats-io/nats-architecture-and-design/blob/main/adr/ADR-55.md">ADR-55</a>
 */
record TrustedProxies(List<String> keys) {
    boolean isEmpty() {
        return keys.isEmpty();
    }

    boolean trusts(String key) {
        return keys.contains(key);
    }

    /** The key of the trusted proxy that has signed; null if none has. Takes a fraction of a millisecond for each key. */
    @Nullable
    String signerOf(Credentials credentials) {
        return keys.stream().filter(credentials::isProxySignedBy).findFirst().orElse(null);
    }
}
