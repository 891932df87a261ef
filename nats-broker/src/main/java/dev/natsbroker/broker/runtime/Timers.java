package dev.natsbroker.broker.runtime;

import java.util.PriorityQueue;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The timers of one thread, in a heap ordered by deadline and driven by the broker's {@link BrokerClock}.
 *
 * <p>Owned by one thread (an event loop): every method but {@link #runDue()}'s trigger is called there. The thread is woken once, for the
 * earliest deadline; advancing a manual clock also wakes it.
 */
public final class Timers {
    /** Runs a task on the owner thread, immediately or after a delay of real time. */
    public interface Wakeup {
        /** Runs {@code task} on the owner thread as soon as it can. */
        void execute(Runnable task);

        /** Runs {@code task} on the owner thread after {@code delay}. */
        Future<?> schedule(Runnable task, long delay, TimeUnit unit);
    }

    /** One task with a deadline. Owned by the thread of its {@link Timers}. */
    public static final class Timer implements Comparable<Timer> {
        private final long deadlineNanos;
        private final long order;
        private @Nullable Runnable task;

        private Timer(long deadlineNanos, long order, Runnable task) {
            this.deadlineNanos = deadlineNanos;
            this.order = order;
            this.task = task;
        }

        @Override
        public int compareTo(Timer other) {
            int byDeadline = Long.signum(deadlineNanos - other.deadlineNanos);
            return byDeadline != 0 ? byDeadline : Long.compare(order, other.order);
        }
    }

    /** Below this number of canceled timers, purging the heap is not worthwhile. */
    private static final int CANCELLED_MIN = 256;

    /** After this many timers, the thread handles its other work before the next ones. */
    private static final int TURN = 256;

    private static final long DATE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final BrokerClock clock;
    private final Wakeup wakeup;
    private final PriorityQueue<Timer> queue = new PriorityQueue<>();
    private final AutoCloseable registration;
    private final Runnable runDue = this::runDue;
    private long orders;
    private int cancelled;
    private @Nullable Future<?> pendingWakeup;
    private long pendingWakeupNanos;

    /** Timers that read {@code clock} and run on the thread behind {@code wakeup}. */
    public Timers(BrokerClock clock, Wakeup wakeup) {
        this.clock = clock;
        this.wakeup = wakeup;
        this.registration = clock.onAdvance(() -> wakeup.execute(this::clockMoved));
    }

    /** Runs {@code task} on the owner thread once {@code delayNanos} have passed. */
    public Timer after(long delayNanos, Runnable task) {
        Timer timer = new Timer(clock.nanoTime() + Math.max(0, delayNanos), orders++, task);
        queue.add(timer);
        wakeForEarliest();
        return timer;
    }

    /**
     * Runs {@code task} when the wall clock reaches {@code epochNanos}, or earlier: the task must check the clock and reschedule itself. The
     * wall clock can jump without notification, so it is polled every second.
     */
    public Timer towards(long epochNanos, Runnable task) {
        long now = clock.epochNanos();
        return after(epochNanos <= now ? 0 : Math.min(epochNanos - now, DATE_NANOS), task);
    }

    /** Cancels {@code timer}, so that its task does not run. */
    public void cancel(@Nullable Timer timer) {
        if (timer != null && timer.task != null) {
            timer.task = null; // stays in the heap until a bulk purge, which is cheaper than searching for each timer
            cancelled++;
            if (cancelled > CANCELLED_MIN && cancelled > queue.size() / 2) {
                queue.removeIf(each -> each.task == null);
                cancelled = 0;
            }
        }
    }

    /** The number of timers in the heap, including canceled ones. */
    int size() {
        return queue.size();
    }

    /** A wakeup that stayed scheduled would schedule its successor, so each clock advance would leak one wakeup. */
    private void clockMoved() {
        if (pendingWakeup != null) {
            pendingWakeup.cancel(false);
        }
        runDue();
    }

    /** Runs one turn of the tasks that are due. A task that throws ends the turn, and the others get the next. */
    private void runDue() {
        pendingWakeup = null;
        try {
            runTurn();
        } finally {
            wakeForEarliest();
        }
    }

    private void runTurn() {
        for (int done = 0; done < TURN; done++) {
            Timer next = queue.peek();
            if (next == null || next.deadlineNanos - clock.nanoTime() > 0) {
                break;
            }
            queue.poll();
            Runnable task = next.task;
            next.task = null;
            if (task == null) {
                cancelled--;
            } else {
                task.run();
            }
        }
    }

    private void wakeForEarliest() {
        Timer next = queue.peek();
        if (next == null) {
            return;
        }
        Future<?> pending = pendingWakeup;
        if (pending != null) {
            if (pendingWakeupNanos - next.deadlineNanos <= 0) {
                return;
            }
            pending.cancel(false);
        }
        pendingWakeupNanos = next.deadlineNanos;
        long delay = Math.max(0, next.deadlineNanos - clock.nanoTime());
        pendingWakeup = wakeup.schedule(runDue, delay, TimeUnit.NANOSECONDS);
    }

    /** Nanoseconds until the next task is due, 0 if one is, {@link Long#MAX_VALUE} if there is none. Called on the owner thread. */
    public long nextDelayNanos() {
        Timer next = queue.peek();
        while (next != null && next.task == null) {
            queue.poll();
            cancelled--;
            next = queue.peek();
        }
        return next == null ? Long.MAX_VALUE : Math.max(0, next.deadlineNanos - clock.nanoTime());
    }

    /** Discards all timers; the owner thread is about to terminate. */
    public void close() {
        queue.clear();
        Future<?> pending = pendingWakeup;
        if (pending != null) {
            pending.cancel(false);
        }
        try {
            registration.close();
        } catch (Exception e) {
            throw new IllegalStateException("Could not unregister from the clock", e);
        }
    }
}
