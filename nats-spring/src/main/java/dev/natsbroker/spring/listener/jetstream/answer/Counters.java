package dev.natsbroker.spring.listener.jetstream.answer;

import dev.natsbroker.spring.listener.ListenerCounters;
import dev.natsbroker.spring.transaction.AbortedTransactions;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;

/** The counters of a container. Thread-safe. */
public final class Counters {
    /** Handler counters, common to all kinds of listeners. */
    public final ListenerCounters handled;

    public final LongAdder received = new LongAdder();
    public final LongAdder acked = new LongAdder();
    public final LongAdder nacked = new LongAdder();
    public final LongAdder terminated = new LongAdder();
    public final LongAdder deadLettered = new LongAdder();
    public final LongAdder failed = new LongAdder();

    /** Deliveries of messages that belong to another partition, by the partition that has them. */
    public final Map<String, Long> misplaced = new ConcurrentHashMap<>();

    /** Whether the listener has warned of a batch that it repeats after a rollback. */
    public final AtomicBoolean hasWarnedOfRollback = new AtomicBoolean();

    public final AbortedTransactions.History transactions = new AbortedTransactions.History();

    public final FailureLog failureLog = new FailureLog();

    /** Gets the class of the exception before each wait for the end of an outage. */
    public volatile Consumer<Class<?>> onWait = _ -> {};

    public Counters(ListenerCounters handled) {
        this.handled = handled;
    }

    /** Deliveries that are queued or being processed; a source checks this before it requests more. */
    public final AtomicInteger inFlight = new AtomicInteger();

    /** Deliveries that the workers are done with, whatever their outcome; counted before they leave {@link #inFlight}. */
    public final LongAdder finished = new LongAdder();
}
