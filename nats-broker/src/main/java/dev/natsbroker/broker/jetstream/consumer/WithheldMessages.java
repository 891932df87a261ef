package dev.natsbroker.broker.jetstream.consumer;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * The messages of a consumer that wait for a reader who may have them. In the consumer's state they are deferred, so they have no ack wait and use
 * up no delivery. This table is not stored: after a restart they are tried like any deferred message. Owned by the lane.
 *
 * <pre>
 *   waiting ── a reader or its server takes it ──→ sent ── ack ──→ gone
 *      ↑_______________ that server denies it _______|
 * </pre>
 */
final class WithheldMessages {
    private static final int WANTED_MAX = 1_000;

    /** Their subjects, by sequence. */
    private final NavigableMap<Long, String> waiting = new TreeMap<>();

    /** The consumer sequences with which they were sent, by sequence. */
    private final Map<Long, Long> sent = new HashMap<>();

    /** Some of those that a reader has taken, or was permitted to take. They stay after the ack, as proof of such a reader. */
    private final Set<Long> wanted = new HashSet<>();

    int waitingCount() {
        return waiting.size();
    }

    boolean isEmpty() {
        return waiting.isEmpty() && sent.isEmpty();
    }

    boolean isWaiting(long sequence) {
        return !waiting.isEmpty() && waiting.containsKey(sequence);
    }

    /** Whether the message was sent after the delivery with {@code consumerSequence}, whose ack then says nothing about it. */
    boolean wasSentAfter(long sequence, long consumerSequence) {
        return sent.getOrDefault(sequence, 0L) > consumerSequence;
    }

    void add(long sequence, String subject) {
        waiting.put(sequence, subject);
        wanted.remove(sequence);
    }

    /** The oldest that waits, with its subject. */
    Map.Entry<Long, String> first() {
        return waiting.firstEntry();
    }

    void markWanted(long sequence) {
        if (wanted.size() < WANTED_MAX) {
            wanted.add(sequence);
        }
    }

    boolean wereAnyWanted() {
        return !wanted.isEmpty();
    }

    /** The first message that {@code reader} is not known to be denied; 0 if there is none. */
    long nextFor(Reader reader) {
        for (Map.Entry<Long, String> each :
                waiting.tailMap(reader.deniedSequence, false).entrySet()) {
            if (!each.getValue().equals(reader.deniedSubject)) {
                return each.getKey();
            }
            reader.denied(each.getKey(), each.getValue());
        }
        return 0;
    }

    void sent(long sequence, long consumerSequence) {
        waiting.remove(sequence);
        sent.put(sequence, consumerSequence);
        markWanted(sequence);
    }

    void remove(long sequence) {
        if (!isEmpty()) {
            waiting.remove(sequence);
            sent.remove(sequence);
        }
    }

    void clear() {
        waiting.clear();
        sent.clear();
    }
}
