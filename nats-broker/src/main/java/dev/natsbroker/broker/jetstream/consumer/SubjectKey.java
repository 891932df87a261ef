package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.model.SubjectLimit;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;

/** Derives the keys of subjects under one {@link SubjectLimit}. Immutable. */
final class SubjectKey extends KeyRule {
    private final byte[] filter;
    private final long seed;

    /** Whether each token belongs to the key; empty if all do. */
    private final boolean[] isOfKey;

    SubjectKey(SubjectLimit rule) {
        super(rule.maxAckPending());
        this.filter = rule.filter().getBytes(StandardCharsets.UTF_8);
        this.seed = rule.filter().hashCode() * MULTIPLIER;
        String[] tokens = rule.filter().split("\\.");
        this.isOfKey = new boolean[rule.wildcards().isEmpty() ? 0 : tokens.length];
        long stars = 0;
        for (int i = 0; i < isOfKey.length; i++) {
            isOfKey[i] = tokens[i].equals("*") && rule.wildcards().contains(++stars);
        }
    }

    @Override
    boolean matches(StoredMessage message) {
        return Subjects.matches(
                filter, 0, filter.length, message.buffer(), message.subjectOffset(), message.subjectLength());
    }

    @Override
    long hashOf(StoredMessage message) {
        byte[] bytes = message.buffer();
        long hash = seed;
        int token = 0;
        for (int at = message.subjectOffset(); at < message.headersOffset(); at++) {
            if (isOfKey.length == 0 || token < isOfKey.length && isOfKey[token]) {
                hash = add(hash, bytes[at]);
            }
            token += bytes[at] == '.' ? 1 : 0;
        }
        return hash;
    }
}
