package dev.natsbroker.broker.monitoring.pages;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A trusted proxy.
 *
 * @param key its public NKey
 */
record ProxyKey(String key) {
    /** All trusted proxies, as {@code /varz} shows them. */
    record Trusted(List<ProxyKey> trusted) {
        /** Null if there are no keys. */
        static @Nullable Trusted of(List<String> keys) {
            return keys.isEmpty()
                    ? null
                    : new Trusted(keys.stream().map(ProxyKey::new).toList());
        }
    }
}
