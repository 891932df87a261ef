package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.CommittedBlocks;
import dev.natsbroker.broker.replication.GroupStatus;
import dev.natsbroker.broker.replication.LogMark;
import dev.natsbroker.broker.replication.ReplicatedLog;
import dev.natsbroker.broker.replication.log.LogStore;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** A replica as its owner sees it: passes each call to the thread and the engine that it is for. Thread-safe. */
final class Replica implements ReplicatedLog {
    /** Ends a hand-over whose engine has ended meanwhile. */
    private static final int HAND_OVER_TICKS_MAX = 50;

    private final Seat seat;
    private final Caretaker caretaker;
    private final AtomicBoolean isClosed = new AtomicBoolean();

    Replica(Seat seat) {
        this.seat = seat;
        this.caretaker = new Caretaker(seat);
    }

    void open() throws IOException {
        try {
            await(caretaker::open);
        } catch (CompletionException e) {
            close();
            throw new IOException(
                    seat.line("cannot open its log in " + seat.membership.directory() + ": " + e.getCause()), e);
        }
    }

    @Override
    public void propose(long term, byte[] block) {
        Engine engine = caretaker.engine();
        if (engine != null) {
            engine.execute(() -> seat.events.leads(term), () -> engine.succession.propose(term, block));
        }
    }

    @Override
    public CompletableFuture<CommittedBlocks> read(LogMark after, int bytesMax) {
        LogStore store = caretaker.store();
        long committed = store == null ? -1 : Math.min(seat.events.committed(), store.durable());
        if (store == null || after.index() >= committed) {
            return CompletableFuture.completedFuture(new CommittedBlocks(List.of(), after));
        }
        store.release(after.index());
        CompletableFuture<CommittedBlocks> piece = new CompletableFuture<>();
        read(store::recent, after, committed, bytesMax, piece);
        if (!piece.isDone()) {
            seat.background.execute(() -> read(store::read, after, committed, bytesMax, piece));
            if (isClosed.get()) {
                piece.completeExceptionally(new IllegalStateException(seat.line("is closed")));
            }
        }
        return piece;
    }

    private void read(
            Blocks.Source source,
            LogMark after,
            long committed,
            int bytesMax,
            CompletableFuture<CommittedBlocks> piece) {
        Engine engine = caretaker.engine();
        try {
            CommittedBlocks blocks = Blocks.read(source, after, committed, bytesMax);
            if (blocks != null) {
                piece.complete(blocks);
            }
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            if (e instanceof IOException && engine != null) {
                engine.fail(new IOException(e.getMessage(), e)); // the next opening finds out whether it is damage
            }
            piece.completeExceptionally(e);
        }
    }

    @Override
    public void tellCommitted(String server) {
        Engine engine = caretaker.engine();
        if (engine != null) {
            engine.execute(() -> true, () -> engine.leadership.voterOn(server).ifPresent(Feed::hurry));
        }
    }

    @Override
    public void checkpointed(LogMark mark) {
        seat.checkpointed(mark);
        Engine engine = caretaker.engine();
        if (engine != null) {
            seat.background.execute(() -> forget(engine));
        }
    }

    private void forget(Engine engine) {
        try {
            engine.store.forget(seat.dispensable(), engine.tuning().tailBytes());
            // The tail is for members that lack it, and for a repair from an older checkpoint than this one.
            // If neither can occur, its files are the cheapest place for the next entries.
            engine.store.forget(Math.min(seat.dispensable(), engine.oldestCheckpoint), 0);
        } catch (IOException | RuntimeException e) {
            engine.fail(e);
        }
    }

    @Override
    public void eligible(boolean isEligible) {
        seat.isEligible = isEligible;
        Engine engine = caretaker.engine();
        if (engine != null) {
            engine.execute(() -> engine.elections.review(isEligible));
        }
    }

    @Override
    public CompletableFuture<Void> handOver(String server) {
        Engine engine = caretaker.engine();
        if (engine == null) {
            return CompletableFuture.failedFuture(new IllegalStateException(seat.line("is not led by this server")));
        }
        CompletableFuture<Void> done = new CompletableFuture<>();
        engine.execute(() -> engine.succession.handOver(server, done));
        return done.orTimeout(engine.tuning().nanos(HAND_OVER_TICKS_MAX), TimeUnit.NANOSECONDS);
    }

    @Override
    public void members(Set<String> servers, Set<String> removed) {
        seat.roster = new Seat.Roster(Set.copyOf(servers), Set.copyOf(removed));
    }

    @Override
    public GroupStatus status() {
        return isClosed.get() ? GroupStatus.UNKNOWN : caretaker.status();
    }

    @Override
    public void close() {
        if (isClosed.compareAndSet(false, true)) {
            await(caretaker::close);
            seat.worker.shutdown();
            seat.background.shutdown();
        }
    }

    private void await(Engine.Task task) {
        Runnable unchecked = () -> {
            try {
                task.run();
            } catch (IOException e) {
                throw new CompletionException(e);
            }
        };
        CompletableFuture.runAsync(unchecked, seat.worker).join();
    }
}
