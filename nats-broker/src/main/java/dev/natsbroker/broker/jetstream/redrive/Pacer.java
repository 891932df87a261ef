package dev.natsbroker.broker.jetstream.redrive;

import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.runtime.Timers;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs the next step of an operation after a pause, for as long as its stream runs on this server. Owned by the lane. */
final class Pacer {
    private static final long BACKOFF_MIN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long BACKOFF_MAX_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Stream stream;
    private final Runnable step;
    private Timers.@Nullable Timer timer;

    /** Counts the cancellations, by which a step that is already queued lapses. */
    private long plan;

    private long backoffNanos = BACKOFF_MIN_NANOS;

    Pacer(Stream stream, Runnable step) {
        this.stream = stream;
        this.step = step;
    }

    /** Whether the stream can be changed. If not, its next leader, or the next start, continues from the note. */
    boolean mayWork() {
        return stream.isActive() && !stream.store().hasFailed();
    }

    /** Runs the step after {@code nanos}; in the next batch of the lane if that is not positive, so that other work gets its turn. */
    void after(long nanos) {
        cancel();
        long planned = plan;
        if (nanos > 0) {
            timer = stream.services().lane().timers().after(nanos, () -> run(planned));
        } else {
            stream.services().lane().executeNext(() -> run(planned));
        }
    }

    /** Runs the step after a pause that doubles until there is progress. */
    void backOff(boolean hasProgressed) {
        backoffNanos = hasProgressed ? BACKOFF_MIN_NANOS : Math.min(BACKOFF_MAX_NANOS, 2 * backoffNanos);
        after(backoffNanos);
    }

    void cancel() {
        plan++;
        stream.services().lane().timers().cancel(timer);
        timer = null;
    }

    private void run(long planned) {
        if (planned == plan && mayWork()) {
            step.run();
        }
    }
}
