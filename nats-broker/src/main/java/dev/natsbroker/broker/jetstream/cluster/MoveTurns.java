package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.meta.StreamKey;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Limits how many streams move to this server at a time. A stream keeps its turn from one stage to the next. Owned by the control lane. */
final class MoveTurns {

    private static final int STREAMS_AT_ONCE = 4;

    private final Set<StreamKey> moving = new HashSet<>();
    private final Map<StreamKey, CompletableFuture<Boolean>> waiting = new LinkedHashMap<>();

    /** Completes when it is the stream's turn, and at once for an urgent one. */
    CompletableFuture<Boolean> take(StreamKey key, boolean isUrgent) {
        if (isUrgent || moving.contains(key) || moving.size() < STREAMS_AT_ONCE) {
            waiting.remove(key);
            moving.add(key);
            return CompletableFuture.completedFuture(true);
        }
        return waiting.computeIfAbsent(key, any -> new CompletableFuture<>());
    }

    /** Ends a stream's turn, or its wait for one. */
    void release(StreamKey key) {
        waiting.remove(key);
        moving.remove(key);
        while (moving.size() < STREAMS_AT_ONCE && !waiting.isEmpty()) {
            StreamKey next = waiting.keySet().iterator().next();
            moving.add(next);
            Objects.requireNonNull(waiting.remove(next)).complete(true);
        }
    }
}
