package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.jetstream.engine.StreamReplica;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.lane.Lane;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The operations of a group's leader during one term. Thread-safe; after the term everything fails with 10008. */
public final class GroupLeader {

    private final Lane lane;
    private final GroupStores stores;
    private final long term;
    private final long fence;
    private final List<StreamReplica> copies;

    /** A failed leadership transfer makes the server start its work again, while an import may still be running. Owned by the lane. */
    private final Set<Long> imported = new HashSet<>();

    private volatile boolean hasEnded;

    GroupLeader(Lane lane, GroupStores stores, long term) {
        this.lane = lane;
        this.stores = stores;
        this.term = term;
        this.fence = stores.fence();
        this.copies = new ArrayList<>(stores.copies());
        copies.sort(Comparator.comparingLong(copy -> -copy.store().lastTimeNanos()));
    }

    /** The number of the term. */
    public long term() {
        return term;
    }

    /** The latest revision of the catalog that an earlier leader has acted on. */
    public long fence() {
        return fence;
    }

    /** The streams that existed at the start of the term, the most recently written first; called once. */
    public List<StreamReplica> takeCopies() {
        List<StreamReplica> taken = List.copyOf(copies);
        copies.clear();
        return taken;
    }

    /** Runs {@code work} on the lane, on behalf of this catalog revision. */
    public <T> CompletableFuture<T> act(long revision, Supplier<CompletableFuture<T>> work) {
        return lane.submit(() -> {
            if (hasEnded || stores.log().hasFailed()) {
                return Retries.<T>unavailable();
            }
            if (revision > stores.fence()) {
                stores.fence(revision);
            }
            return work.get();
        });
    }

    /** Creates an empty store. */
    public CompletableFuture<StreamReplica> create(long revision, long number, StreamDefinition definition) {
        return act(revision, () -> stores.create(number, definition));
    }

    /**
     * Creates a store from what servers of the group have {@linkplain StoreExports exported}.
     *
     * @param description from {@link StreamGroup#describeExport} on one of them; null if this server is one
     */
    public CompletableFuture<StreamReplica> importStore(long revision, long number, byte @Nullable [] description) {
        return act(
                revision, () -> imported.add(number) ? stores.importStore(number, description) : Retries.unavailable());
    }

    /** Stops a stream that this revision has frozen; returns a committed position after which its store does not change. */
    public CompletableFuture<Long> freeze(long revision, long number) {
        return act(revision, () -> {
            StreamReplica copy = stores.copy(number);
            if (copy == null) {
                return Retries.unavailable();
            }
            copy.stop();
            Objects.requireNonNull(stores.store(number)).asset().logAll();
            long position = stores.log().position();
            return stores.committed(position).thenApply(committed -> position);
        });
    }

    /** Drops a store; {@code livesOn} if its stream has another copy. */
    public CompletableFuture<Boolean> drop(long revision, long number, boolean livesOn) {
        return act(revision, () -> {
            stores.drop(number, livesOn);
            return stores.committed();
        });
    }

    /** Completes once a majority has confirmed that this server still leads. */
    public CompletableFuture<Boolean> confirm() {
        return act(0, () -> {
            stores.log().probe();
            return stores.committed();
        });
    }

    /** Has other servers stop sending requests to the streams; {@link #rest} has to follow. */
    public CompletableFuture<Boolean> withdraw() {
        return act(0, () -> {
            stores.copies().forEach(StreamReplica::withdraw);
            return CompletableFuture.completedFuture(true);
        });
    }

    /** Stops all streams; completes when all their changes are committed. */
    public CompletableFuture<Boolean> rest() {
        return act(0, () -> {
            stores.copies().forEach(StreamReplica::stop);
            return stores.committed();
        });
    }

    void end() {
        hasEnded = true;
    }
}
