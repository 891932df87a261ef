package dev.natsbroker.broker.server.auth;

import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.runtime.Timers;
import dev.natsbroker.broker.server.service.ControlLane;
import dev.natsbroker.broker.server.service.Environment;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** Reloads the accounts of operator mode when the passing of time changes their imports and exports. The timer is owned by the control lane. */
final class AccountRenewal {
    private static final int RETRY_SECONDS = 10;

    private final ControlLane control;
    private final BrokerClock clock;
    private final ServerLog log;
    private final Runnable renew;
    private final LongSupplier changesAt;
    private final ExecutorService worker;
    private Timers.@Nullable Timer timer;

    /**
     * @param renew reads the accounts again; takes too long for the lane
     * @param changesAt when that is due next, in seconds since 1970; 0 for never
     */
    AccountRenewal(Environment environment, ControlLane control, Runnable renew, LongSupplier changesAt) {
        this.control = control;
        this.worker = environment.machine().occasionalThread("nats-accounts");
        this.clock = environment.clock();
        this.log = environment.log();
        this.renew = renew;
        this.changesAt = changesAt;
    }

    /** Runs work that is too slow for the lane. */
    Executor worker() {
        return worker;
    }

    /** Schedules the next renewal in place of any other. */
    void schedule() {
        expectAt(changesAt);
    }

    private void expectAt(LongSupplier time) {
        control.lane().execute(() -> {
            control.lane().timers().cancel(timer);
            timer = null;
            long seconds = time.getAsLong();
            if (seconds != 0) {
                waitFor(seconds);
            }
        });
    }

    private void waitFor(long seconds) {
        timer = control.lane().timers().towards(TimeUnit.SECONDS.toNanos(seconds), () -> {
            if (clock.now().getEpochSecond() < seconds) {
                waitFor(seconds);
            } else {
                worker.execute(this::renewOrRetry);
            }
        });
    }

    private void renewOrRetry() {
        try {
            renew.run();
            schedule(); // nothing has changed if the clock was set back meanwhile
        } catch (IllegalArgumentException e) {
            log.warn("Imports whose activation has expired stay until the server can read its accounts again: "
                    + e.getMessage());
            long retry = clock.now().getEpochSecond() + RETRY_SECONDS;
            expectAt(() -> retry);
        }
    }

    void close() {
        worker.shutdownNow();
    }
}
