package dev.natsbroker.broker.replication.ratis;

import dev.natsbroker.broker.replication.LogPosition;
import dev.natsbroker.broker.replication.ReplicatedLog;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Tells the owner what happens, one event at a time, on the thread that has found it out. Thread-safe. */
final class Events {
    private static final long NO_TERM = -1;

    private final ReplicatedLog.Listener listener;
    private final Consumer<RuntimeException> failures;
    private final ReentrantLock lock = new ReentrantLock();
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

    /** Whether the owner was told that it leads {@code term}, and not yet that this is over. */
    boolean leads(long term) {
        return ledTerm == term;
    }

    /** A block ends at {@code mark}. Called under the lock of Ratis, so that the term cannot end meanwhile. */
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

    /** The log was set aside, and its successor has nothing yet. */
    void logLost() {
        committed = LogPosition.START.index();
    }

    /**
     * Tells the owner that it leads, unless the term is over.
     *
     * @param stillLeads asked while no other event can come between: Ratis changes its role before it calls {@link #deposed}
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
        lock.lock();
        try {
            event.run();
        } catch (RuntimeException e) { // it would end a thread of Ratis without a word
            failures.accept(e);
        } finally {
            lock.unlock();
        }
    }
}
