package dev.natsbroker.broker.lane;

import dev.natsbroker.broker.runtime.BrokerClock;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * A lane on an event loop. Its tasks run between the loop's own. Messages that the loop itself has read are processed immediately, so that a
 * request gets its response in the iteration that read it.
 */
final class HostedLane extends Lane {
    /** After this much work, the host polls its sockets before the next batch. */
    private static final long TURN_NANOS = TimeUnit.MILLISECONDS.toNanos(2);

    private final LaneHost host;
    private final BrokerClock clock;
    private final Relocation relocation;
    private final AtomicBoolean awake = new AtomicBoolean();
    private final GuardedTask batch = this::runBatch;
    /** Whether the host's thread is in a task of this lane; accessed by that thread only. */
    private boolean running;
    /** The time of the batches since the lane last yielded; accessed by the host's thread only. */
    private long busyNanos;

    private long batchStartNanos;
    private volatile boolean closed;

    HostedLane(LaneHost host, String name, BrokerClock clock, Consumer<Throwable> onFailure) {
        super(name, clock, onFailure);
        this.host = host;
        this.clock = clock;
        this.relocation = new Relocation(host, timers());
    }

    @Override
    void wake() {
        if (!awake.getAndSet(true)) {
            try {
                host.execute(batch);
            } catch (RejectedExecutionException e) {
                closed = true; // the host has shut down: the mailbox will never be drained
            }
        }
    }

    private void runBatch() {
        if (busyNanos >= TURN_NANOS) {
            scheduleBatch();
            return;
        }
        awake.set(false);
        batchStartNanos = clock.nanoTime();
        run(this::runTasks);
        busyNanos += clock.nanoTime() - batchStartNanos;
        if (!hasNextTask()) {
            return;
        }
        if (hasSteps()) {
            wakeLater();
        } else {
            wake();
        }
    }

    @Override
    boolean hasTimeLeft() {
        return clock.nanoTime() - batchStartNanos < TURN_NANOS;
    }

    /** A loop runs its tasks for up to a second before it polls its sockets; a scheduled task runs only after that poll. */
    @Override
    void wakeLater() {
        if (!awake.getAndSet(true)) {
            scheduleBatch();
        }
    }

    private void scheduleBatch() {
        busyNanos = 0;
        try {
            host.schedule(batch, 0, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException e) {
            closed = true; // the host has shut down: the mailbox will never be drained
        }
    }

    private void run(Runnable tasks) {
        running = true;
        try {
            tasks.run();
            endBatch();
        } finally {
            running = false;
        }
    }

    @Override
    void resume(MessageBatch messages) {
        if (host.isCurrent() && !running && !closed && takeIfFirst(messages)) {
            run(() -> runSafely(messages));
            if (!hasNextTask()) {
                return;
            }
        }
        wake();
    }

    @Override
    boolean sharesCurrentThread() {
        return host.isCurrent();
    }

    @Override
    Future<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return host.schedule(() -> run(() -> runSafely(task)), delay, unit);
    }

    @Override
    public boolean isCurrent() {
        return host.isCurrent() && running;
    }

    @Override
    public void leaveEventLoop() {
        relocation.leaveForGood();
    }

    @Override
    public boolean prepareToBlock() {
        relocation.leaveForAWhile();
        return !host.canRelocate();
    }

    @Override
    public void waitedForDisk(long nanos) {
        relocation.waited(nanos);
    }

    @Override
    boolean isClosed() {
        return closed;
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        CompletableFuture<Void> ended = new CompletableFuture<>();
        execute(() -> {
            closed = true;
            timers().close();
            host.laneClosed();
            ended.complete(null);
        });
        if (!host.isCurrent() && !closed) {
            ended.join();
        }
    }
}
