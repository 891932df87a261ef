package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.NatsClock;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps one relay loop running for each of an outbox's databases, from one start to its stop. Thread-safe. */
final class RelayThreads {

    private static final Logger log = LoggerFactory.getLogger(OutboxRelay.class);
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(10);

    private record Running(String name, RelayLoop loop, Thread thread) {
        boolean awaitEnd(long time, TimeUnit unit) throws InterruptedException {
            unit.timedJoin(thread, time);
            return !thread.isAlive();
        }
    }

    private final JdbcOutbox outbox;
    private final NatsClock clock;
    private final Function<OutboxRows, RelayLoop> loops;
    private final Duration interval;
    private final Map<OutboxRows, Running> running = new ConcurrentHashMap<>();
    private final Object changing = new Object();
    private final CountDownLatch stopped = new CountDownLatch(1);

    RelayThreads(JdbcOutbox outbox, Function<OutboxRows, RelayLoop> loops, Duration interval) {
        this.outbox = outbox;
        this.clock = outbox.connections().getClock();
        this.loops = loops;
        this.interval = interval;
    }

    void start() {
        matchDatabases();
        if (outbox.database().databases().hasTenants()) {
            NatsClock.startFreshThread("nats-outbox-tenants", this::followTenants);
        }
    }

    private void followTenants() {
        try {
            boolean isFailing = false;
            do {
                try {
                    outbox.database().databases().refresh();
                    isFailing = false;
                } catch (RuntimeException e) {
                    if (!isFailing) {
                        log.warn("The outbox's tenants cannot be listed; those that are known are still relayed", e);
                    }
                    isFailing = true;
                }
                matchDatabases();
            } while (!clock.awaitUntil(clock.deadlineAfter(interval), stopped::await));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void matchDatabases() {
        synchronized (changing) {
            if (stopped.getCount() > 0) {
                Map<String, OutboxRows> databases = outbox.databases();
                stopAllBut(Set.copyOf(databases.values()));
                databases.forEach((name, rows) -> running.computeIfAbsent(rows, absent -> started(name, rows)));
            }
        }
    }

    private Running started(String name, OutboxRows rows) {
        RelayLoop loop = loops.apply(rows);
        String thread = name.equals(Databases.DEFAULT) ? "nats-outbox-relay" : "nats-outbox-relay-" + name;
        return new Running(name, loop, NatsClock.startFreshThread(thread, loop));
    }

    private void stopAllBut(Set<OutboxRows> kept) {
        running.forEach((rows, relay) -> {
            if (!kept.contains(rows)) {
                log.info(
                        "The relay of the tenant '{}' stops, since its DataSource is no longer named; rows that are left wait until it is",
                        relay.name());
                relay.loop().stop();
                running.remove(rows);
                outbox.forget(rows);
            }
        });
    }

    boolean isAlive() {
        return running.values().stream().anyMatch(relay -> relay.thread().isAlive());
    }

    void stop() {
        synchronized (changing) {
            stopped.countDown();
        }
        try {
            awaitLateRows();
            running.values().forEach(relay -> relay.loop().stop());
            long deadline = clock.deadlineAfter(STOP_TIMEOUT);
            for (Running relay : running.values()) {
                clock.awaitUntil(deadline, relay::awaitEnd);
            }
        } catch (InterruptedException e) {
            running.values().forEach(relay -> relay.loop().stop());
            Thread.currentThread().interrupt();
        }
        if (isAlive()) {
            log.warn("The outbox's relay has not stopped within {} s; no row is lost", STOP_TIMEOUT.toSeconds());
        }
    }

    private void awaitLateRows() throws InterruptedException {
        long deadline = clock.deadlineAfter(STOP_TIMEOUT);
        for (OutboxRows rows : outbox.databases().values()) {
            rows.late().awaitWritten(deadline);
        }
    }
}
