package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.ReplicatedLog;
import dev.natsbroker.broker.replication.log.LogStore;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Notifies the owner of events, one at a time, on the thread that detects them. Thread-safe. */
final class Events {
    private static final long NO_TERM = -1;

    private final ReplicatedLog.Listener listener;
    private final Consumer<RuntimeException> failures;
    private final Object lock = new Object();
    private final Queue<LogPosition> unconfirmed = new ConcurrentLinkedQueue<>();
    private volatile long ledTerm = NO_TERM;
    private volatile long committed = LogPosition.START.index();

    Events(ReplicatedLog.Listener listener, Consumer<RuntimeException> failures) {
        this.failures = failures;
        this.listener = listener;
    }

    long committed() {
        return committed;
    }

    /** The commit index as far as {@code store} reaches: a leader whose disk has failed may have lost entries that it had committed. */
    long committedIn(LogStore store) {
        return Math.min(committed, store.logIndex().last().index());
    }

    /** Whether the owner was notified that it leads {@code term}, and has not been deposed since. */
    boolean leads(long term) {
        return ledTerm == term;
    }

    /** Records that a proposed block ends at {@code mark}. Called under Ratis's lock, so that the term cannot end meanwhile. */
    void proposed(LogPosition mark) {
        unconfirmed.add(mark);
    }

    void committed(long index) {
        tell(() -> {
            if (index > committed) {
                committed = index;
                while (!unconfirmed.isEmpty() && unconfirmed.element().index() <= index) {
                    listener.confirmed(unconfirmed.remove());
                }
                listener.committed(index);
            }
        });
    }

    /** The log was set aside, and its replacement is still empty. */
    void logLost() {
        committed = LogPosition.START.index();
    }

    /**
     * Notifies the owner that it leads, unless the term is over.
     *
     * @param stillLeads evaluated while no other event can intervene: Ratis changes its role before it calls {@link #deposed}
     */
    void leading(long term, BooleanSupplier stillLeads) {
        tell(() -> {
            if (stillLeads.getAsBoolean()) {
                unconfirmed.clear();
                ledTerm = term;
                listener.leading(term, committed);
            }
        });
    }

    void deposed() {
        tell(() -> {
            unconfirmed.clear();
            if (ledTerm != NO_TERM) {
                ledTerm = NO_TERM;
                listener.deposed();
            }
        });
    }

    void needsCheckpoint(long index) {
        tell(() -> listener.needsCheckpoint(index));
    }

    private void tell(Runnable event) {
        synchronized (lock) {
            try {
                event.run();
            } catch (RuntimeException e) { // it would silently terminate a Ratis thread
                failures.accept(e);
            }
        }
    }
}
