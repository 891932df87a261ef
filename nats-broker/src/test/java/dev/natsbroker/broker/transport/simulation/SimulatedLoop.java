package dev.natsbroker.broker.transport.simulation;

import dev.natsbroker.broker.lane.LaneHost;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelPromise;
import io.netty.channel.DefaultChannelPromise;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.util.concurrent.AbstractScheduledEventExecutor;
import io.netty.util.concurrent.Future;
import io.netty.util.concurrent.Promise;
import io.netty.util.concurrent.Ticker;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;

/** Stands for a thread: runs its tasks in order, one each time that the {@link Scheduler} picks it. */
public final class SimulatedLoop extends AbstractScheduledEventExecutor
        implements EventLoop, LaneHost, Scheduler.Actor {
    private final String name;
    private final Scheduler scheduler;
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final Promise<Boolean> ended = newPromise();
    private final Ticker ticker = new VirtualTicker();
    private long timerNanos = Scheduler.NEVER;

    SimulatedLoop(String name, Scheduler scheduler) {
        this.name = name;
        this.scheduler = scheduler;
    }

    @Override
    public void execute(Runnable task) {
        if (isShutdown()) {
            throw new RejectedExecutionException(name + " has ended");
        }
        tasks.add(task);
        scheduler.wake(this);
    }

    @Override
    public long dueNanos() {
        return isBusy() ? 0 : timerNanos;
    }

    @Override
    public boolean isBusy() {
        return !tasks.isEmpty();
    }

    @Override
    public void act() {
        runNow(() -> {
            for (Runnable due = pollScheduledTask(); due != null; due = pollScheduledTask()) {
                tasks.add(due);
            }
            Runnable task = tasks.remove();
            task.run();
            // Netty keeps what a timer throws in its future, where nobody looks.
            if (task instanceof Future<?> timer && !timer.isCancelled() && timer.cause() != null) {
                throw new AssertionError("A timer of " + name + " failed", timer.cause());
            }
        });
    }

    /** Runs {@code event} ahead of the tasks that wait, as a loop does with its sockets. */
    void runNow(Runnable event) {
        scheduler.runOn(this, event);
        long delay = nextScheduledTaskNano();
        timerNanos = delay < 0 ? Scheduler.NEVER : scheduler.nanoTime() + delay;
        scheduler.wake(this);
    }

    /** Drops the timers, and takes no more tasks. */
    void end() {
        runNow(this::cancelScheduledTasks);
        ended.trySuccess(true);
    }

    @Override
    public Ticker ticker() {
        return ticker;
    }

    @Override
    public boolean isCurrent() {
        return scheduler.isOn(this);
    }

    @Override
    public boolean inEventLoop(Thread thread) {
        return isCurrent();
    }

    @Override
    public EventLoopGroup parent() {
        return this;
    }

    @Override
    public EventLoop next() {
        return this;
    }

    @Override
    public ChannelFuture register(Channel channel) {
        return register(new DefaultChannelPromise(channel, this));
    }

    @Override
    public ChannelFuture register(ChannelPromise promise) {
        promise.channel().unsafe().register(this, promise);
        return promise;
    }

    @Override
    @SuppressWarnings("deprecation") // the interface asks for it
    public ChannelFuture register(Channel channel, ChannelPromise promise) {
        return register(promise);
    }

    @Override
    @SuppressWarnings("deprecation") // the interface asks for it
    public void shutdown() {
        // It ends with its host: nobody can wait for it in the one thread that there is.
    }

    @Override
    public Future<?> shutdownGracefully(long quietPeriod, long timeout, TimeUnit unit) {
        return ended;
    }

    @Override
    public Future<?> terminationFuture() {
        return ended;
    }

    @Override
    public boolean isShuttingDown() {
        return isShutdown();
    }

    @Override
    public boolean isShutdown() {
        return ended.isDone();
    }

    @Override
    public boolean isTerminated() {
        return isShutdown();
    }

    @Override
    public boolean awaitTermination(long timeout, TimeUnit unit) {
        return isShutdown();
    }

    @Override
    public String toString() {
        return name;
    }

    private final class VirtualTicker implements Ticker {
        @Override
        public long initialNanoTime() {
            return 0;
        }

        @Override
        public long nanoTime() {
            return scheduler.nanoTime();
        }

        @Override
        public void sleep(long delay, TimeUnit unit) {
            throw new UnsupportedOperationException("Nobody sleeps in a simulation");
        }
    }
}
