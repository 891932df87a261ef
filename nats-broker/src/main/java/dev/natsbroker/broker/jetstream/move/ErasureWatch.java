package dev.natsbroker.broker.jetstream.move;

import dev.natsbroker.broker.jetstream.store.StreamStore;
import java.util.Collections;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Knows whether a store has erased a message since a move began to copy it. After a restart or a change of leader it does not know, and assumes
 * so. Thread-safe; each store is passed on its own lane.
 */
public final class ErasureWatch {
    private record Start(long target, long erasures) {}

    private final Map<StreamStore, Start> starts = Collections.synchronizedMap(new WeakHashMap<>());

    /** The copy with the number {@code target} reads the messages from a sequence on. It is empty if that is the first one. */
    public void reads(StreamStore store, long target, long from) {
        if (from <= 1) {
            Start now = new Start(target, store.erasures());
            starts.merge(store, now, (before, later) -> before.target == target ? before : later);
        }
    }

    /** Whether the store may have erased a message that this copy has. */
    public boolean mayHaveErased(StreamStore store, long target) {
        return !new Start(target, store.erasures()).equals(starts.get(store));
    }
}
