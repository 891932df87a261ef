package dev.natsbroker.broker.jetstream.simulation;

import dev.natsbroker.broker.lane.LaneHost;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;

/** A thread of a server: runs its tasks in order, each a little later, unless the server is paused or gone. */
final class SimulatedThread implements LaneHost {

    private final World world;
    private final SimulatedServer server;
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private boolean isRunning;

    SimulatedThread(World world, SimulatedServer server) {
        this.world = world;
        this.server = server;
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
        world.at(world.soon(1), this::runNext);
    }

    private void runNext() {
        if (server.isPaused()) {
            world.at(server.pausedUntil, this::runNext);
        } else if (server.isAlive()) {
            isRunning = true;
            tasks.remove().run();
            isRunning = false;
        }
    }

    @Override
    public boolean isCurrent() {
        return isRunning;
    }

    @Override
    public Future<?> schedule(Runnable task, long delay, TimeUnit unit) {
        FutureTask<Boolean> scheduled = new FutureTask<>(task, true);
        world.after(Duration.ofNanos(unit.toNanos(delay)), this, scheduled);
        return scheduled;
    }
}
