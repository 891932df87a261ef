package dev.natsbroker.broker.cluster.leaf;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The payload limits that other servers have revealed only by closing a connection: nats-server announces neither that of an account
 * or user, nor their own as a leaf node. Without this, a dead letter or a source would close each new connection too. A limit is forgotten
 * when that server restarts, or this one reloads its configuration. Thread-safe.
 */
final class LearnedLimits {
    private static final int ENTRIES_MAX = 10_000;
    private static final int ID_LENGTH_MAX = 64;

    private record Key(String serverId, String account, String remoteAccount) {}

    private final Map<Key, Integer> limits = new ConcurrentHashMap<>();

    /** The limit for a new connection. */
    PayloadLimit of(LeafPeer peer) {
        PayloadLimit named = PayloadLimit.in(peer.info());
        Integer learned = limits.get(keyOf(peer));
        return learned == null || learned >= named.bytes() ? named : PayloadLimit.exactly(learned);
    }

    /** Records that {@code peer} accepts at most {@code bytes}. */
    void add(LeafPeer peer, int bytes) {
        if (limits.size() >= ENTRIES_MAX) {
            limits.clear();
        }
        limits.merge(keyOf(peer), bytes, Math::min);
    }

    /** Returns whether there was any. */
    boolean clear() {
        return limits.keySet().removeIf(key -> true);
    }

    private static Key keyOf(LeafPeer peer) {
        return new Key(shortened(peer.info().serverId()), peer.account().name(), shortened(peer.remoteAccount()));
    }

    /** The other server chooses these. */
    private static String shortened(String id) {
        return id.substring(0, Math.min(id.length(), ID_LENGTH_MAX));
    }
}
