package dev.natsbroker.broker.jetstream.journal;

import dev.natsbroker.broker.runtime.ThreadEnd;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * The thread that performs a store's blocking disk I/O. Shared by all lanes: fsyncs of several threads on one disk would only queue up in the
 * kernel. It sleeps when there is nothing to do.
 *
 * <p>Thread-safe. A task reports its own failures to its lane; an exception that still escapes goes to the thread's uncaught exception
 * handler, and the thread continues.
 */
public final class SyncThread implements SyncExecutor, AutoCloseable {
    private final Queue<Runnable> forces = new ConcurrentLinkedQueue<>();
    private final Queue<Runnable> works = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean asleep = new AtomicBoolean();
    private final Thread thread;
    private final @Nullable Executor helpers;
    private volatile boolean closing;

    /** Starts the thread, without helpers. */
    public SyncThread(String name) {
        this(name, null);
    }

    /** Starts the thread; {@code helpers} take part in checkpoints of many streams. */
    public SyncThread(String name, @Nullable Executor helpers) {
        this.helpers = helpers;
        thread = new Thread(this::run, name);
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    public void execute(Runnable force) {
        forces.add(force);
        wake();
    }

    @Override
    public void executeLater(Runnable work) {
        works.add(work);
        wake();
    }

    @Override
    public @Nullable Executor helpers() {
        return helpers;
    }

    private void wake() {
        if (asleep.compareAndSet(true, false)) {
            LockSupport.unpark(thread);
        }
    }

    private void run() {
        while (true) {
            boolean worked = runAll(forces);
            worked |= runOne(works);
            if (!worked && !sleep()) {
                return;
            }
        }
    }

    private boolean runAll(Queue<Runnable> queue) {
        boolean any = false;
        while (runOne(queue)) {
            any = true;
        }
        return any;
    }

    private boolean runOne(Queue<Runnable> queue) {
        Runnable task = queue.poll();
        if (task == null) {
            return false;
        }
        try {
            task.run();
        } catch (Throwable e) {
            thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
        }
        return true;
    }

    /** Waits for a task; false if the thread has to terminate. */
    private boolean sleep() {
        asleep.set(true);
        // Checked after the flag is set, so that a task added in between is either seen here or wakes the thread.
        while (asleep.get() && forces.isEmpty() && works.isEmpty()) {
            if (closing) {
                return false;
            }
            LockSupport.park(this);
            // An interrupt closes a FileChannel, so the flag must be cleared; nothing here is stopped by interruption.
            Thread.interrupted();
        }
        asleep.set(false);
        return true;
    }

    /** Stops the thread after it has run all submitted tasks, and waits for that. */
    @Override
    public void close() {
        closing = true;
        LockSupport.unpark(thread);
        ThreadEnd.await(thread);
    }
}
