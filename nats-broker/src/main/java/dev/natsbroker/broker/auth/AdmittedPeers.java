package dev.natsbroker.broker.auth;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Finds the connections that have to be checked again when the JWT of an account changes. Thread-safe. */
public final class AdmittedPeers {
    private final Map<String, Set<Authentication.Peer>> byAccount = new ConcurrentHashMap<>();

    /** Replaces the accounts that a peer depends on. It is never missing from one that is in both lists. */
    void move(Authentication.Peer peer, List<String> before, List<String> after) {
        after.stream().filter(account -> !before.contains(account)).forEach(account -> add(peer, account));
        before.stream().filter(account -> !after.contains(account)).forEach(account -> remove(peer, account));
    }

    private void add(Authentication.Peer peer, String account) {
        byAccount.compute(account, (key, present) -> {
            Set<Authentication.Peer> peers = present == null ? ConcurrentHashMap.newKeySet(1) : present;
            peers.add(peer);
            return peers;
        });
    }

    private void remove(Authentication.Peer peer, String account) {
        byAccount.computeIfPresent(account, (key, peers) -> {
            peers.remove(peer);
            return peers.isEmpty() ? null : peers;
        });
    }

    /** The peers that a change of this account may affect. */
    public Collection<Authentication.Peer> of(String account) {
        return byAccount.getOrDefault(account, Set.of());
    }
}
