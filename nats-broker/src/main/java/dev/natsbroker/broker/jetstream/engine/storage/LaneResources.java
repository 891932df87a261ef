package dev.natsbroker.broker.jetstream.engine.storage;

import dev.natsbroker.broker.account.AccountPublishers;
import dev.natsbroker.broker.jetstream.engine.log.LaneLog;
import dev.natsbroker.broker.jetstream.journal.JournalExecutor;
import dev.natsbroker.broker.jetstream.stream.core.StreamServices;
import dev.natsbroker.broker.lane.Lane;
import dev.natsbroker.broker.lane.LaneIntake;
import dev.natsbroker.broker.message.OutboundMessage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The resources that the streams of a lane share: the intake, the publishers and the logs. Memory streams need no log, and a server without
 * file streams never opens one. Owned by the lane, except for {@link #streams}.
 */
public final class LaneResources implements JournalExecutor {
    private final int number;
    private final StreamServices shared;
    private final AccountPublishers publishers;
    private final OutboundMessage outbound = new OutboundMessage();
    private final AtomicInteger streams = new AtomicInteger();
    private final LaneLog local;
    private final List<LaneLog> logs = new ArrayList<>();

    /**
     * Starts with the local journal.
     *
     * @param shared the services for memory streams
     * @param local the log of file streams that are stored on this server only
     */
    public LaneResources(int number, StreamServices shared, LaneLog local, AccountPublishers publishers) {
        this.number = number;
        this.shared = shared;
        this.local = local;
        this.publishers = publishers;
        lane().execute(() -> lane().atBatchEnd(this::endBatch));
        logs.add(local);
    }

    /** Lets consumers deliver what has become durable, writes what the batch has changed, sends what was published. */
    private void endBatch() {
        settle();
        commit();
        if (settle()) { // with a sync interval, changes are durable as soon as they are written
            commit();
        }
        publishers.flush();
    }

    private boolean settle() {
        boolean any = shared.commits().settle();
        for (int i = 0; i < logs.size(); i++) {
            any |= logs.get(i).commits().settle();
        }
        return any;
    }

    private void commit() {
        boolean overloaded = false;
        for (int i = 0; i < logs.size(); i++) {
            overloaded |= logs.get(i).commit();
        }
        shared.intake().slowDown(overloaded);
    }

    public int number() {
        return number;
    }

    public Lane lane() {
        return shared.lane();
    }

    public LaneIntake intake() {
        return shared.intake();
    }

    /** The services for streams without a log. */
    public StreamServices shared() {
        return shared;
    }

    /** The log of file streams that are stored on this server only. */
    public LaneLog local() {
        return local;
    }

    /** Adds the log of further streams. */
    public void add(LaneLog log) {
        lane().requireCurrent();
        logs.add(log);
    }

    /** Removes an added log, after sending the responses that wait for it. */
    public void remove(LaneLog log) {
        log.commits().settle();
        logs.remove(log);
    }

    public AccountPublishers publishers() {
        return publishers;
    }

    public OutboundMessage outbound() {
        return outbound;
    }

    /** The number of streams on this lane, for placing new ones. Thread-safe. */
    public AtomicInteger streams() {
        return streams;
    }

    /** How many responses and deliveries wait for a commit. */
    public int waitingForCommit() {
        return logs.stream().mapToInt(log -> log.commits().size()).sum();
    }

    @Override
    public void execute(Runnable task) {
        lane().execute(task);
    }

    @Override
    public void schedule(Duration delay, Runnable task) {
        lane().timers().after(delay.toNanos(), task);
    }
}
