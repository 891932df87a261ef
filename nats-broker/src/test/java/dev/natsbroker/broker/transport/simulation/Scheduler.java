package dev.natsbroker.broker.transport.simulation;

import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ManualClock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Picks by chance who acts next, of all who could. Time passes only when nobody can. */
public final class Scheduler {
    static final long NEVER = Long.MAX_VALUE;

    /** More steps at one moment are taken for an endless loop. */
    private static final int STEPS_AT_ONCE_MAX = 1_000_000;

    /** An event loop, or one direction of a connection. */
    interface Actor {
        /** When it has something to do. After {@link #NEVER} it is not asked again until it is woken. */
        long dueNanos();

        /** Whether it waits for more than a timer. */
        boolean isBusy();

        /** Takes one step. */
        void act();
    }

    private final ManualClock time = new ManualClock(Instant.parse("2026-01-01T00:00:00Z"));
    private final History history = new History(time);
    private final Set<Actor> awake = new LinkedHashSet<>();
    private final List<Actor> ready = new ArrayList<>();
    private final RandomGenerator random;
    private @Nullable SimulatedLoop current;
    private @Nullable AssertionError failure;
    private int stepsAtOnce;

    public Scheduler(RandomGenerator random) {
        this.random = random;
    }

    /** A clock that does not tell when it moves, so that timers have to wake their loops as they do on real time. */
    public BrokerClock clock() {
        return new BrokerClock() {
            @Override
            public long nanoTime() {
                return time.nanoTime();
            }

            @Override
            public Instant now() {
                return time.now();
            }
        };
    }

    public long nanoTime() {
        return time.nanoTime();
    }

    public RandomGenerator random() {
        return random;
    }

    public History history() {
        return history;
    }

    /** Fails the run after this step: for places where Netty or the server would catch what is thrown. */
    public void fail(String why) {
        if (failure == null) {
            failure = new AssertionError(why);
        }
    }

    void wake(Actor actor) {
        awake.add(actor);
    }

    boolean isOn(SimulatedLoop loop) {
        return current == loop;
    }

    void runOn(SimulatedLoop loop, Runnable task) {
        current = loop;
        try {
            task.run();
        } finally {
            current = null;
        }
    }

    /** Whether no task waits and no byte is on its way, but for those that are held up. */
    public boolean isQuiet() {
        for (Actor actor : awake) {
            if (actor.isBusy()) {
                return false;
            }
        }
        return true;
    }

    /** Runs until {@code condition} holds or {@code patience} is over; returns whether it holds. */
    public boolean runUntil(BooleanSupplier condition, Duration timeout) {
        long end = nanoTime() + timeout.toNanos();
        while (!condition.getAsBoolean()) {
            if (!step(end)) {
                return false;
            }
        }
        return true;
    }

    public void pass(Duration duration) {
        runUntil(() -> false, duration);
    }

    /** Takes up to {@code count} steps within two seconds, so that what comes next finds the servers in the middle of something. */
    public void takeSteps(int count) {
        long end = nanoTime() + TimeUnit.SECONDS.toNanos(2);
        int left = count;
        while (left > 0 && step(end)) {
            left--;
        }
    }

    /** Returns false if there is nothing to do up to {@code endNanos}, which is the time then. */
    private boolean step(long endNanos) {
        long next = findReady();
        if (ready.isEmpty()) {
            time.advance(Duration.ofNanos(Math.min(next, endNanos) - nanoTime()));
            stepsAtOnce = 0;
            return next <= endNanos;
        }
        ready.get(random.nextInt(ready.size())).act();
        if (++stepsAtOnce == STEPS_AT_ONCE_MAX) {
            fail("These never come to rest: " + ready);
        }
        AssertionError found = failure;
        if (found != null) {
            failure = null;
            throw found;
        }
        return true;
    }

    /** Returns when the first one is due. */
    private long findReady() {
        long now = nanoTime();
        long next = NEVER;
        ready.clear();
        for (var actors = awake.iterator(); actors.hasNext(); ) {
            Actor actor = actors.next();
            long due = actor.dueNanos();
            next = Math.min(next, due);
            if (due <= now) {
                ready.add(actor);
            } else if (due == NEVER) {
                actors.remove();
            }
        }
        return next;
    }
}
