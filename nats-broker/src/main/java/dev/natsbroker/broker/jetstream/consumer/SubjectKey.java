package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.model.SubjectLimit;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;

/** Derives the keys of subjects under one {@link SubjectLimit}. Immutable. */
final class SubjectKey {
    private static final long MULTIPLIER = 0x9E3779B97F4A7C15L;

    final long limit;
    private final byte[] filter;
    private final long seed;

    /** Whether each token belongs to the key; empty if all do. */
    private final boolean[] isOfKey;

    SubjectKey(SubjectLimit rule) {
        this.limit = rule.maxAckPending();
        this.filter = rule.filter().getBytes(StandardCharsets.UTF_8);
        this.seed = rule.filter().hashCode() * MULTIPLIER;
        String[] tokens = rule.filter().split("\\.");
        this.isOfKey = new boolean[rule.wildcards().isEmpty() ? 0 : tokens.length];
        long stars = 0;
        for (int i = 0; i < isOfKey.length; i++) {
            isOfKey[i] = tokens[i].equals("*") && rule.wildcards().contains(++stars);
        }
    }

    boolean matches(StoredMessage message) {
        return Subjects.matches(
                filter, 0, filter.length, message.buffer(), message.subjectOffset(), message.subjectLength());
    }

    /** A hash stands for the key: two keys with the same 64 bits would share a limit, and still keep their order. */
    long hashOf(StoredMessage message) {
        byte[] bytes = message.buffer();
        long hash = seed;
        int token = 0;
        for (int at = message.subjectOffset(); at < message.headersOffset(); at++) {
            if (isOfKey.length == 0 || token < isOfKey.length && isOfKey[token]) {
                hash = Long.rotateLeft((hash ^ bytes[at]) * MULTIPLIER, 29);
            }
            token += bytes[at] == '.' ? 1 : 0;
        }
        return hash;
    }
}
