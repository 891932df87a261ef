package dev.natsbroker.broker.auth;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Finds the connections that have to be checked again when the JWT of an account changes. Thread-safe. */
final class AdmittedPeers {
    private final Map<String, Set<Authentication.Peer>> byAccount = new ConcurrentHashMap<>();

    /** @return removes the peer again */
    Runnable add(Authentication.Peer peer, List<String> accounts) {
        for (String account : accounts) {
            byAccount.compute(account, (key, present) -> {
                Set<Authentication.Peer> peers = present == null ? ConcurrentHashMap.newKeySet(1) : present;
                peers.add(peer);
                return peers;
            });
        }
        return () -> accounts.forEach(account -> remove(peer, account));
    }

    private void remove(Authentication.Peer peer, String account) {
        byAccount.computeIfPresent(account, (key, peers) -> {
            peers.remove(peer);
            return peers.isEmpty() ? null : peers;
        });
    }

    Collection<Authentication.Peer> of(String account) {
        return byAccount.getOrDefault(account, Set.of());
    }
}
