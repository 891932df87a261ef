package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.store.StoredMessage;

/** Derives the keys of some messages, and limits the unacknowledged messages of each. Immutable. */
abstract sealed class KeyRule permits SubjectKey, HeaderKey {
    static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    final long limit;

    KeyRule(long limit) {
        this.limit = limit;
    }

    abstract boolean matches(StoredMessage message);

    /** A hash stands for the key: two keys with the same 64 bits would share a limit, and still keep their order. */
    abstract long hashOf(StoredMessage message);

    static long add(long hash, byte next) {
        return Long.rotateLeft((hash ^ next) * MULTIPLIER, 29);
    }
}
