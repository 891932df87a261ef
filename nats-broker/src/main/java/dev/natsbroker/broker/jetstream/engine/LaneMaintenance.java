package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.engine.storage.LaneResources;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.runtime.ClockWatch;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Maintains all streams of a lane: periodically while the server runs, and at shutdown. Thread-safe; the work runs on the lane. */
record LaneMaintenance(
        JetStreamSetup setup,
        LaneStores stores,
        StorageWatch storageWatch,
        List<JournalRestart> restarts,
        Collection<JetStreamAccount> accounts,
        ReceiptMemory receipts) {
    private static final long TICK_NANOS = TimeUnit.SECONDS.toNanos(5);
    private static final long WATCH_NANOS = TimeUnit.SECONDS.toNanos(1);

    void start(LaneResources lane) {
        lane.lane().execute(() -> tick(lane));
        lane.lane().execute(() -> watch(lane, new ClockWatch(setup.clock())));
    }

    /** Periodically has the stores and the publishers release unused memory, and measures their growth. */
    private void tick(LaneResources lane) {
        lane.lane().timers().after(TICK_NANOS, () -> tick(lane));
        lane.publishers().sweep();
        if (lane.number() == 0) {
            storageWatch.sample();
        }
        stores.placed().forEach((stream, storage) -> {
            if (storage.lane() == lane) {
                storage.tick(stream.host().account(), setup.log());
            }
        });
        stores.stoppedOn(lane).forEach(copy -> copy.storage().tick(copy.account(), setup.log()));
        reviewReceipts(lane);
    }

    private void reviewReceipts(LaneResources lane) {
        List<ReceiptMemory.Holder> holders = new ArrayList<>();
        stores.forEachConsumerOn(lane, accounts, (state, store) -> {
            if (state.receiptCount() > 0) {
                holders.add(new ReceiptMemory.Holder(state, store));
            }
        });
        receipts.review(lane.number(), holders);
    }

    /** Notifies the streams when the wall clock has jumped, and the operator when the disk is full. Looks after the journal. */
    private void watch(LaneResources lane, ClockWatch wallClock) {
        lane.lane().timers().after(WATCH_NANOS, () -> watch(lane, wallClock));
        storageWatch.lookAtDisk(lane);
        lane.lane().runSafely(restarts.get(lane.number())::review);
        if (wallClock.movedNanos() != 0) {
            stores.placedOn(lane).forEach(stream -> lane.lane().runSafely(stream::clockSet));
        }
    }

    /** Stops the streams of {@code lane}; completes when everything is written and their stores are closed. */
    CompletableFuture<Void> close(LaneResources lane) {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        lane.lane().execute(() -> close(lane, closed));
        return closed;
    }

    private void close(LaneResources lane, CompletableFuture<Void> closed) {
        restarts.get(lane.number()).stop();
        List<Stream> streams = stores.placedOn(lane);
        streams.sort(Comparator.comparing(
                stream -> stream.host().account() + ' ' + stream.config().name()));
        streams.forEach(stream -> lane.lane().runSafely(() -> stream.stop(false)));
        lane.lane().endBatch();
        lane.local().close(() -> {
            streams.forEach(stream -> lane.lane().runSafely(stream.store()::close));
            stores.stoppedOn(lane).forEach(copy -> lane.lane().runSafely(copy.store()::close));
            closed.complete(null);
        });
    }
}
