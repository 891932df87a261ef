package dev.natsbroker.broker.jetstream.simulation;

import dev.natsbroker.broker.lane.LaneHost;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/** A thread that other work may keep from its tasks, while the rest of its server runs. */
final class BusyThread implements LaneHost {
    private final LaneHost thread;
    private final List<Runnable> held = new ArrayList<>();
    private final List<BusyThread> companions = new ArrayList<>();
    private boolean isBusy;

    BusyThread(LaneHost thread) {
        this.thread = thread;
    }

    /** Runs the tasks that are given to it during {@code meanwhile} only afterwards. */
    void busyDuring(Runnable meanwhile) {
        isBusy = true;
        companions.forEach(each -> each.isBusy = true);
        meanwhile.run();
        resume();
        companions.forEach(BusyThread::resume);
    }

    /** Wraps another thread, which is busy whenever this one is. */
    BusyThread companion(LaneHost other) {
        BusyThread companion = new BusyThread(other);
        companions.add(companion);
        return companion;
    }

    private void resume() {
        isBusy = false;
        held.forEach(thread::execute);
        held.clear();
    }

    @Override
    public void execute(Runnable task) {
        if (isBusy) {
            held.add(task);
        } else {
            thread.execute(task);
        }
    }

    @Override
    public boolean isCurrent() {
        return thread.isCurrent();
    }

    @Override
    public Future<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return thread.schedule(task, delay, unit);
    }
}
