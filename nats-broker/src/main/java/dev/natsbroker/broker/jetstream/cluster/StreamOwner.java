package dev.natsbroker.broker.jetstream.cluster;

import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.info.ClusterInfo;
import dev.natsbroker.broker.jetstream.meta.Assignment;
import dev.natsbroker.broker.jetstream.meta.Catalog;
import dev.natsbroker.broker.jetstream.meta.StreamKey;
import dev.natsbroker.broker.jetstream.meta.StreamRecord;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A place where this server stores streams and may change them: its local journals, or a group that it leads. Owned by the control lane;
 * futures complete on any lane.
 */
abstract sealed class StreamOwner permits LocalStreamOwner, ReplicatedStreamOwner {

    private final Map<StreamKey, List<StreamReplica>> copies = new LinkedHashMap<>();
    private final Set<StreamKey> unstarted = new HashSet<>();
    /** The streams not reconciled yet; null before the first survey. */
    private @Nullable Set<StreamKey> unseen;

    StreamOwner(List<StreamReplica> present) {
        present.forEach(this::add);
    }

    static StreamKey keyOf(StreamReplica copy) {
        return new StreamKey(copy.account(), copy.name());
    }

    final void add(StreamReplica copy) {
        copies.computeIfAbsent(keyOf(copy), key -> new ArrayList<>(1)).add(copy);
    }

    final void remove(StreamReplica copy) {
        StreamKey key = keyOf(copy);
        if (copies.computeIfPresent(key, (same, some) -> some.remove(copy) && some.isEmpty() ? null : some) == null) {
            forget(key);
        }
    }

    /** The last copy of a stream is gone from here. */
    void forget(StreamKey key) {
        unstarted.remove(key);
    }

    final int streamCount() {
        return copies.size();
    }

    final List<StreamReplica> copiesOf(StreamKey key) {
        return copies.getOrDefault(key, List.of());
    }

    /** Records that a stream has been created here, and so has never run anywhere. */
    final void noteCreationOf(StreamKey key) {
        unstarted.add(key);
    }

    /** Whether a stream that starts now has been created here, and has not started since. */
    final boolean takeIfNew(StreamKey key) {
        return unstarted.remove(key);
    }

    final boolean isSurveyed() {
        return unseen != null;
    }

    /** The streams that are here or should be. */
    final Set<StreamKey> findChanged(Catalog catalog) {
        Set<StreamKey> keys = new LinkedHashSet<>(copies.keySet());
        catalog.streams().stream()
                .filter(stream -> stream.assignments().stream().anyMatch(this::holds))
                .map(StreamRecord::key)
                .forEach(keys::add);
        if (unseen == null) {
            unseen = new HashSet<>(keys);
        }
        return keys;
    }

    /** Marks a stream as reconciled; returns whether it was the last one. */
    final boolean seen(StreamKey key) {
        return unseen != null && unseen.remove(key) && unseen.isEmpty();
    }

    /** Whether all streams of the first survey were reconciled. */
    final boolean isServing() {
        return unseen != null && unseen.isEmpty();
    }

    /** Whether streams must neither run nor arrive here yet. They may leave. */
    boolean isOnHold() {
        return false;
    }

    /** Whether an assignment refers to this owner. */
    abstract boolean holds(Assignment assignment);

    /** Whether this revision of the catalog may be acted on. An older one could bring back a stream that has moved or was deleted. */
    abstract boolean accepts(long revision);

    /** Creates an empty copy. */
    abstract CompletableFuture<StreamReplica> create(long revision, long number, StreamDefinition definition);

    /** Deletes a copy. If its stream {@code livesOn} elsewhere, the log forgets its entries, because it would not learn of later erasures. */
    abstract CompletableFuture<Boolean> drop(long revision, long number, StreamReplica copy, boolean livesOn);

    /** Starts {@code work} on behalf of this catalog revision. */
    abstract <T> CompletableFuture<T> act(long revision, Supplier<CompletableFuture<T>> work);

    /** Completes once it is sure that no other server has taken over. */
    abstract CompletableFuture<Boolean> confirm();

    /** The servers that hold the streams; thread-safe. */
    abstract ClusterInfo describe(StreamKey key);
}
