package dev.natsbroker.broker.jetstream.meta;

import dev.natsbroker.broker.jetstream.peer.Codec;
import dev.natsbroker.broker.jetstream.peer.MetaEpoch;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.replica.LeaderTerm;
import dev.natsbroker.broker.jetstream.replica.Manifest;
import dev.natsbroker.broker.jetstream.replica.ReplicaState;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The catalog as the state of a replicated log. Its leader decides one change at a time. Owned by the control lane. */
public final class MetaGroup implements ReplicaState {

    /** The group id of the meta group. */
    public static final long ID = -1;

    /** More revisions than the abandoned servers can have committed unseen. */
    private static final long SKIPPED_REVISIONS = 1_000_000_000;

    /** Is notified on the control lane. */
    public interface Listener {

        /** The catalog has changed. */
        void changed(CatalogChange change);

        /** This server has gained or lost the meta leadership. */
        void roleChanged();
    }

    private final Catalog catalog;
    private final DecisionQueue decisions;
    private final Listener listener;
    private volatile @Nullable LeaderTerm term;
    private long lossyEpoch;

    /** The group that keeps {@code catalog}. */
    public MetaGroup(Catalog catalog, Executor control, Listener listener) {
        this.catalog = catalog;
        this.decisions = new DecisionQueue(control);
        this.listener = listener;
    }

    /** Switches to the log of this epoch. */
    public void enter(MetaEpoch epoch) {
        lossyEpoch = epoch.lastLossy();
    }

    /** The term in which this server leads, or null; callable from any thread. */
    public @Nullable LeaderTerm term() {
        return term;
    }

    /** Whether this server leads; callable from any thread. */
    public boolean isLeader() {
        return term != null;
    }

    /**
     * Has {@code decision} fill the next change, once all earlier ones are in the catalog.
     *
     * @return the revision, when it is committed and applied here; fails with what the decision throws, or with 10008
     */
    public CompletableFuture<Long> decide(Consumer<CatalogChange> decision) {
        return decisions.add(() -> commit(decision));
    }

    /** The same for a decision about one account's streams, which may pass the earlier ones of other accounts. */
    CompletableFuture<Long> decide(String account, Consumer<CatalogChange> decision) {
        return decisions.add(account, () -> commit(decision));
    }

    /** Ends when all decisions that were requested so far have. */
    public CompletableFuture<?> lastDecision() {
        return decisions.last();
    }

    private CompletableFuture<Long> commit(Consumer<CatalogChange> decision) {
        LeaderTerm present = term;
        if (present == null) {
            return Retries.unavailable();
        }
        if (lacksRescue()) {
            return propose(present, rescue()).thenCompose(revision -> commit(decision));
        }
        CatalogChange change = CatalogChange.empty(catalog.revision() + 1);
        decision.accept(change);
        return propose(present, change);
    }

    private boolean lacksRescue() {
        return lossyEpoch != 0 && catalog.rescues().stream().noneMatch(rescue -> rescue.epoch() == lossyEpoch);
    }

    /** The first change of an epoch that may have lost changes: its revision exceeds all fences and numbers that those have left on any disk. */
    private CatalogChange rescue() {
        CatalogChange all = catalog.snapshot();
        long revision = all.revision() + SKIPPED_REVISIONS;
        List<Rescue> rescues = new ArrayList<>(all.rescues());
        rescues.add(new Rescue(ID, lossyEpoch, all.revision(), revision, List.of()));
        return new CatalogChange(
                revision, all.servers(), all.groups(), all.streams(), List.of(), List.of(), rescues, all.rebalances());
    }

    private CompletableFuture<Long> propose(LeaderTerm present, CatalogChange change) {
        byte[] block = Codec.encode(change);
        CatalogChange asOthersReadIt = read(ByteBuffer.wrap(block));
        return present.propose(block).thenApply(mark -> {
            take(asOthersReadIt);
            return change.revision();
        });
    }

    /** The entire catalog, for {@link #learn} on another server. */
    public CatalogChange snapshot() {
        return catalog.snapshot();
    }

    /** Adopts a later catalog that did not arrive through the log. A leader has the latest one. */
    public void learn(CatalogChange snapshot) {
        if (!isLeader()) {
            take(catalog.stepTo(snapshot));
        }
    }

    private static CatalogChange read(ByteBuffer bytes) {
        return Codec.decode(bytes, CatalogChange.class);
    }

    /** A reloaded replica replays changes that the catalog already has. */
    private void take(CatalogChange change) {
        if (change.revision() > catalog.revision()) {
            CatalogChange step = change.isWhole() ? catalog.stepTo(change) : change;
            catalog.apply(step);
            listener.changed(step);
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
    public void lead(LeaderTerm begun) {
        term = begun;
        if (lacksRescue()) {
            decide(change -> {});
        }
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
        LeaderTerm present = term;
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
