package dev.natsbroker.spring.client.producer;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** The chain of each key that has pending messages, or a failure that the application has yet to see. Owned by a {@link PublishQueue}. */
final class KeyChains {
    /** An application that never looks at its futures must not lose a key's messages for ever. The log tells it of the failure. */
    static final Duration UNNOTICED_MAX = Duration.ofSeconds(5);

    private final Map<String, KeyChain> chains = new HashMap<>();
    private final Queue<KeyChain> broken = new ArrayDeque<>();

    /** The chain that a further message of the key joins, if there is one. */
    @Nullable
    KeyChain find(String key, long now) {
        while (!broken.isEmpty() && isOver(broken.element(), now)) {
            forget(broken.remove());
        }
        KeyChain chain = chains.get(key);
        return chain == null || isOver(chain, now) ? null : chain;
    }

    KeyChain findOrStart(String key, long now) {
        KeyChain chain = find(key, now);
        if (chain == null) {
            chain = new KeyChain(key);
            chains.put(key, chain);
        }
        return chain;
    }

    void ended(KeyChain chain, PendingPublish publish, boolean hasFailed, long now) {
        boolean wasBroken = chain.isBroken();
        chain.ended(publish, hasFailed, now);
        if (chain.isBroken() && !wasBroken && chain.key() != null) {
            broken.add(chain);
        } else if (!chain.isBroken() && chain.last() == null) {
            forget(chain);
        }
    }

    private static boolean isOver(KeyChain chain, long now) {
        return chain.isBroken() && chain.isNoticedOrOlderThan(UNNOTICED_MAX.toNanos(), now);
    }

    private void forget(KeyChain chain) {
        chains.remove(chain.key(), chain);
    }
}
