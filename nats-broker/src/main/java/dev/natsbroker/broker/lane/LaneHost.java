package dev.natsbroker.broker.lane;

import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/** A thread that runs a lane along with other work: an event loop. */
public interface LaneHost extends Executor {
    /** Whether the caller is this thread. */
    boolean isCurrent();

    /** Runs {@code task} on the thread after {@code delay}. */
    Future<?> schedule(Runnable task, long delay, TimeUnit unit);

    /** Whether the lane runs beside other work now, and could leave it. */
    default boolean canRelocate() {
        return false;
    }

    /** Continues on a thread that does no other work, if this host can. Any thread may call it. */
    default void relocate() {}

    /** Undoes {@link #relocate} after the present task, if {@code isWanted} holds then. */
    default void returnIf(BooleanSupplier isWanted) {}

    /** Called by the lane's last task. */
    default void laneClosed() {}
}
