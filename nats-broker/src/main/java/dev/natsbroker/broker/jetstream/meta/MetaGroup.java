package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.jetstream.peer.Attempts;
import dev.natsbroker.broker.jetstream.peer.Codec;
import dev.natsbroker.broker.jetstream.replica.Manifest;
import dev.natsbroker.broker.jetstream.replica.ReplicaState;
import dev.natsbroker.broker.jetstream.replica.Term;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The catalog as the state of a replicated log. Its leader decides one change at a time. Owned by the control lane. */
public final class MetaGroup implements ReplicaState {

    /** Stands for the meta group among the ids of groups. */
    public static final long ID = -1;

    /** Is notified on the control lane. */
    public interface Listener {

        /** The catalog has changed. */
        void changed(CatalogChange change);

        /** This server has become the meta leader, or is so no more. */
        void roleChanged();
    }

    private final Catalog catalog;
    private final Executor control;
    private final Listener listener;
    private volatile @Nullable Term term;
    private CompletableFuture<?> lastDecision = CompletableFuture.completedFuture(null);

    /** The group that keeps {@code catalog}. */
    public MetaGroup(Catalog catalog, Executor control, Listener listener) {
        this.catalog = catalog;
        this.control = control;
        this.listener = listener;
    }

    /** The term in which this server leads, or null; any thread may ask. */
    public @Nullable Term term() {
        return term;
    }

    /** Whether this server leads; any thread may ask. */
    public boolean isLeader() {
        return term != null;
    }

    /**
     * Has {@code decision} fill the next change, once all earlier ones are in the catalog.
     *
     * @return the revision, when it is committed and applied here; fails with what the decision throws, or with 10008
     */
    public CompletableFuture<Long> decide(Consumer<CatalogChange> decision) {
        CompletableFuture<Long> decided =
                lastDecision.handle((result, failure) -> decision).thenComposeAsync(this::commit, control);
        lastDecision = decided;
        return decided;
    }

    private CompletableFuture<Long> commit(Consumer<CatalogChange> decision) {
        Term present = term;
        if (present == null) {
            return Attempts.unavailable();
        }
        CatalogChange change = CatalogChange.empty(catalog.revision() + 1);
        decision.accept(change);
        byte[] block = Codec.encode(change);
        CatalogChange asOthersReadIt = read(ByteBuffer.wrap(block));
        return present.propose(block).thenApply(mark -> {
            take(asOthersReadIt);
            return change.revision();
        });
    }

    private static CatalogChange read(ByteBuffer bytes) {
        return Codec.decode(bytes, CatalogChange.class);
    }

    /** A replica that is loaded again repeats what the catalog has. */
    private void take(CatalogChange change) {
        if (change.revision() > catalog.revision()) {
            catalog.apply(change);
            listener.changed(change);
        }
    }

    @Override
    public CompletableFuture<Void> load(Path directory, Manifest manifest, boolean scrubs) {
        if (manifest.note().length > 0) {
            take(catalog.stepTo(read(ByteBuffer.wrap(manifest.note()))));
        }
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> apply(List<ByteBuffer> blocks) {
        blocks.forEach(block -> take(read(block)));
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public void lead(Term begun) {
        term = begun;
        listener.roleChanged();
    }

    @Override
    public boolean depose() {
        term = null;
        listener.roleChanged();
        return true;
    }

    @Override
    public @Nullable Capture capture() {
        Term present = term;
        if (present != null && present.unconfirmed() > 0) {
            return null;
        }
        CatalogChange snapshot = catalog.snapshot();
        return new Capture(List.of(), () -> Codec.encode(snapshot), () -> {}, () -> {});
    }

    @Override
    public CompletableFuture<Void> unload() {
        return CompletableFuture.completedFuture(null);
    }
}
