package dev.natsbroker.broker.jetstream.group;

import dev.natsbroker.broker.disk.DiskFullException;
import dev.natsbroker.broker.jetstream.engine.storage.StreamDefinition;
import dev.natsbroker.broker.jetstream.peer.Retries;
import dev.natsbroker.broker.jetstream.replica.Replica;
import dev.natsbroker.broker.jetstream.replica.ReplicaContext;
import dev.natsbroker.broker.jetstream.store.file.FileStreamStore;
import dev.natsbroker.broker.jetstream.store.file.StoreExport;
import dev.natsbroker.broker.jetstream.store.file.format.Inventory;
import dev.natsbroker.broker.lane.Lane;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Exports the stores of frozen streams to other groups of this server. Owned by the group's lane; {@link #export} is thread-safe. */
public final class StoreExports {
    /**
     * A request for an export.
     *
     * @param source the number of the store
     * @param position the stream has not changed after this position of the log
     * @param revision a leader that has acted on a later revision of the catalog may have started the stream again
     * @param target the number of the store in the other group
     * @param assignment see {@link StreamDefinition#assignment}
     * @param formerCopies the numbers of the stores that a replica without an export may start from
     */
    public record Order(
            long source, long position, long revision, long target, String assignment, List<Long> formerCopies) {}

    /**
     * What a move needs to know about a store to use exports of it.
     *
     * @param hasSealedSegments whether an export would link any messages, instead of copying all
     * @param erasedAt no message was erased after this position of the log
     */
    public record Survey(boolean hasSealedSegments, long erasedAt) {}

    private final ReplicaContext context;
    private final Lane lane;
    private final Replica replica;
    private final Supplier<@Nullable GroupStores> stores;
    private final Map<Long, CompletableFuture<Void>> running = new HashMap<>();

    StoreExports(ReplicaContext context, Lane lane, Replica replica, Supplier<@Nullable GroupStores> stores) {
        this.context = context;
        this.lane = lane;
        this.replica = replica;
        this.stores = stores;
    }

    /** Surveys the store with a number, which has to be loaded. */
    public Survey survey(long number) {
        FileStreamStore store =
                Objects.requireNonNull(Objects.requireNonNull(stores.get()).store(number));
        Inventory.Extent extent =
                Objects.requireNonNull(store.inventoryCheck().take().extent());
        return new Survey(store.messages() > 0 && extent.first() < extent.segment(), extent.erasedAt());
    }

    /** Completes when the export is durable; fails with 10008 while this replica is behind, or lacks a part of the stream. */
    public CompletableFuture<Void> export(Order order, StreamGroup target) {
        return lane.submit(() -> {
            CompletableFuture<Void> export = running.get(order.target);
            if (export == null) {
                export = target.receive(order.target, imports -> begin(order, imports));
                running.put(order.target, export);
                export.whenCompleteAsync((done, failure) -> running.remove(order.target), lane);
            }
            return export;
        });
    }

    private CompletableFuture<Void> begin(Order order, StoreImports imports) {
        boolean isCheckpointing = replica.checkpointIfDue();
        GroupStores loaded = stores.get();
        FileStreamStore store = loaded == null ? null : loaded.store(order.source);
        if (loaded == null
                || store == null
                || !loaded.canAnswer(order.source, order.position)
                || !store.isComplete()
                || loaded.fence() > order.revision) {
            return Retries.unavailable();
        }

        StoreExport export = store.export();
        if (export.awaitsErasure(isCheckpointing)) {
            replica.requestCheckpoint();
            return Retries.unavailable();
        }
        StoreImports.Entry entry = capture(export, StreamDefinition.fromBytes(store.meta()), order);
        // Reloaded stores truncate their newest segments, possibly while these were being copied.
        return context.write(lane, () -> imports.write(order.target, export, entry))
                .thenCompose(written -> stores.get() == loaded
                        ? context.write(lane, () -> imports.publish(order.target))
                        : Retries.unavailable());
    }

    private static StoreImports.Entry capture(StoreExport export, StreamDefinition stream, Order order) {
        byte[] meta = stream.assignedAs(order.assignment).toBytes();
        try {
            return new StoreImports.Entry(
                    new String(meta, StandardCharsets.UTF_8), export.capture(order.target, meta), order.formerCopies);
        } catch (DiskFullException e) {
            throw new UncheckedIOException(e);
        }
    }
}
