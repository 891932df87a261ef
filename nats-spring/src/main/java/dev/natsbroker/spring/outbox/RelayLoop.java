package dev.natsbroker.spring.outbox;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.client.producer.Producer;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.outbox.table.OutboxRow;
import dev.natsbroker.spring.outbox.table.RelayLease;
import dev.natsbroker.spring.outbox.table.Scope;
import io.nats.client.Connection;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;

/** The work of a relay from one start to its stop. Owned by the relay's thread; {@link #stop} is called by another. */
final class RelayLoop implements Runnable {
    private static final Logger log = OneLineLogger.of(OutboxRelay.class);

    /** Keeps an instance with many commits from polling after each of them. */
    private static final Duration AFTER_REFUSAL = Duration.ofMillis(3);

    /** Lets instances finish that began to send their own rows before the lease was taken, so that few rows are sent twice. */
    private static final Duration AFTER_TAKEOVER = Duration.ofMillis(20);

    private static final Duration LAST_RESPONSES = Duration.ofSeconds(2);

    private final OutboxTable table;
    private final RelayLease lease;
    private final NatsConnectionFactory connections;
    private final NatsClock clock;
    private final Wakeup wakeup;
    private final RelaySettings settings;
    private final TraceScope traces;
    private final Outcomes outcomes;
    private final Poller poller;
    private final Planner planner;
    private final Backlogs backlogs;
    private volatile boolean isStopped;
    private boolean isFailing;

    RelayLoop(
            OutboxTable table,
            RelayLease lease,
            NatsConnectionFactory connections,
            Wakeup wakeup,
            RelaySettings settings,
            TraceScope traces) {
        this.table = table;
        this.lease = lease;
        this.connections = connections;
        this.clock = connections.getClock();
        this.wakeup = wakeup;
        this.settings = settings;
        this.traces = traces;
        this.outcomes = new Outcomes(table, wakeup, clock);
        this.poller = new Poller(table.tables(), lease, settings.pollInterval(), clock::nanoTime);
        this.planner = new Planner(settings.pollInterval(), clock::nanoTime);
        this.backlogs = new Backlogs(table, poller::scopeOfBatches, key -> outcomes.isLate(key) || poller.isHeld(key));
    }

    @Override
    public void run() {
        try {
            while (!isStopped) {
                relay();
                if (!isStopped) {
                    wakeup.await(clock, planner.untilNextPoll());
                }
            }
            finish();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            table.tables().narrowTo(Scope.WHOLE_TABLE);
        }
    }

    void stop() {
        isStopped = true;
        wakeup.signal();
    }

    private void relay() throws InterruptedException {
        try {
            boolean hasMore = true;
            while (hasMore && !isStopped) {
                hasMore = step();
            }
            if (isFailing) {
                isFailing = false;
                log.info("The outbox's relay works again");
            }
        } catch (RuntimeException | OutOfMemoryError e) {
            postpone();
            if (!isFailing) {
                isFailing = true;
                log.warn("The outbox's relay has failed, and keeps trying; no row is lost", e);
            }
        }
    }

    /** Polls, and acts on the result; returns whether to poll again at once. */
    private boolean step() throws InterruptedException {
        Collection<Wakeup.OwnRow> own = planner.prepare(wakeup);
        outcomes.write();
        long polledAt = clock.nanoTime();
        Poll poll = poller.poll(own);
        return switch (planner.plan(poll)) {
            case Planner.SendAll all -> sendAll(all.mayOverlap());
            case Planner.SendOwn _, Planner.Leave _ when lease.isHeld() -> sendAll(false); // since a failure
            case Planner.SendOwn send -> !send.rows().isEmpty() && sendOwn(send.rows(), polledAt);
            case Planner.Leave _ -> {
                leaveToHolder();
                yield false;
            }
        };
    }

    /** The rows count as current for as long as they would under the lease. */
    private boolean sendOwn(List<OutboxRow> rows, long polledAt) throws InterruptedException {
        if (!isConnected()) {
            return false;
        }
        BooleanSupplier areCurrent =
                () -> clock.nanoTime() - polledAt < settings.lease().toNanos();
        boolean isFinished = publish(rows, areCurrent).isEmpty();
        if (!isFinished) {
            planner.wantAnyRow();
        }
        outcomes.write();
        return !isFinished;
    }

    /** A poll follows each release, for the rows of instances that have left them to this one. */
    private boolean sendAll(boolean mayOverlap) throws InterruptedException {
        if (!isConnected()) {
            return lease.release();
        }
        if (mayOverlap) {
            if (!acquireLease()) {
                return false;
            }
            clock.sleep(AFTER_TAKEOVER);
        }
        Pass pass = pass();
        while (pass == Pass.WORKED && !isStopped) {
            if (poller.isOutdated()) {
                poller.poll(List.of());
            }
            pass = pass();
        }
        if (pass != Pass.REFUSED) {
            planner.forgetRows();
        }
        return !isStopped && lease.release();
    }

    private enum Pass {
        WORKED,
        NOTHING_DUE,
        /** For lack of the connection or the lease. */
        REFUSED
    }

    /** Gives each key a turn. */
    private Pass pass() throws InterruptedException {
        outcomes.write();
        Pass result = Pass.NOTHING_DUE;
        OptionalLong next = OptionalLong.of(Long.MIN_VALUE);
        while (next.isPresent()) {
            Batch batch = backlogs.from(next.getAsLong());
            if (!batch.ids().isEmpty()) {
                if (!isConnected() || !acquireLease()) {
                    return Pass.REFUSED;
                }
                backlogs.noteUnfinished(batch, publish(table.load(batch.ids()), lease::isValid));
                outcomes.write();
                result = Pass.WORKED;
            }
            next = isStopped && result == Pass.WORKED ? OptionalLong.empty() : batch.nextKeyHash();
        }
        return result;
    }

    private boolean isConnected() {
        if (connections.getStatus() != Connection.Status.CONNECTED) {
            if (connections.isUnused()) {
                connections.whenConnected().thenRun(wakeup::signal);
            }
            postpone();
            return false;
        }
        connections.getConnection(); // waits for the declared streams, which must not use up the lease
        return true;
    }

    /** Leaves all rows to the next poll or signal. */
    private void postpone() {
        planner.forgetRows();
        planner.wantAnyRow();
    }

    private boolean acquireLease() throws InterruptedException {
        boolean isAcquired = lease.acquire();
        if (!isAcquired) {
            leaveToHolder();
        }
        return isAcquired;
    }

    private void leaveToHolder() throws InterruptedException {
        planner.leaveToHolder();
        clock.sleep(AFTER_REFUSAL);
    }

    private List<Round.Unfinished> publish(List<OutboxRow> rows, BooleanSupplier areCurrent)
            throws InterruptedException {
        Producer producer = connections.producerOf(connections.getConnection());
        RowPublisher publisher = new RowPublisher(producer, settings.publishTimeout(), traces);
        return new Round(rows, publisher, outcomes, areCurrent).run(clock);
    }

    /** Publishes one more batch, for the application's last commits, and leaves the rest to another instance or the next start. */
    private void finish() throws InterruptedException {
        try {
            planner.wantAnyRow();
            step();
            outcomes.awaitLate(LAST_RESPONSES);
            outcomes.write();
            lease.release();
        } catch (RuntimeException e) {
            log.warn("The outbox's relay has failed while it stopped; no row is lost", e);
        }
    }
}
