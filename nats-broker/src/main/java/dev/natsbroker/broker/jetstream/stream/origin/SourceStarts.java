package dev.natsbroker.broker.jetstream.stream.origin;

import dev.natsbroker.broker.runtime.Timers;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Starts the sources of a stream a few at a time, so that their requests do not fill the API queue of their origins. Owned by the lane. */
final class SourceStarts {
    static final int AT_ONCE = 100;
    static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(50);

    private final Timers timers;
    private final Queue<Runnable> waiting = new ArrayDeque<>();
    private Timers.@Nullable Timer interval;
    private int started;

    SourceStarts(Timers timers) {
        this.timers = timers;
    }

    /** Runs {@code start} now, or in a later interval if this one has had its share. */
    void add(Runnable start) {
        waiting.add(start);
        startSome();
    }

    private void startSome() {
        for (; started < AT_ONCE && !waiting.isEmpty(); started++) {
            waiting.remove().run();
        }
        if (interval == null && started > 0) {
            interval = timers.after(INTERVAL_NANOS, this::nextInterval);
        }
    }

    private void nextInterval() {
        interval = null;
        started = 0;
        startSome();
    }

    /** Drops the starts that have not run. */
    void cancel() {
        waiting.clear();
    }
}
