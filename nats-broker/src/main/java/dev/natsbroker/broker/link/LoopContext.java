package dev.natsbroker.broker.link;

import dev.natsbroker.broker.lane.LaneHost;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.routing.Router;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ProcessMemory;
import dev.natsbroker.broker.runtime.Timers;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * What the connections of one event loop share: router, read buffer, pools, timers, counters. Everything here is
 * owned by that loop's thread.
 */
@SuppressWarnings("deprecation") // the superclass is its name in version 0.1.0
public final class LoopContext extends dev.natsbroker.broker.connection.LoopContext implements LaneHost {
    /** Bytes that are decoded at a time, and the usual {@linkplain ReadSize size of a read}. */
    public static final int READ_SIZE = 128 << 10;

    /** The part of the memory outside of the heap in which bytes may wait for clients; the rest is for what is on its way. */
    private static final int OUTBOUND_SHARE = 2;

    /** The part of it that all loops together may keep as spare chunks. */
    private static final int SPARE_SHARE = 64;

    private final EventLoop eventLoop;
    private final LoopContext[] siblings;
    private final CurrentRead currentRead = new CurrentRead();
    private final GatheringWrites gatheringWrites = new GatheringWrites();
    private final ByteBufAllocator allocator = ByteBufAllocator.DEFAULT;
    private final SpareChunks spareChunks;
    private final LoopCounters counters = new LoopCounters();
    private final PublishingThreads publishingThreads;
    private final CrossLoopDelivery crossLoop;
    private final Router router;
    private final Timers timers;
    private final OutboundMemory outboundMemory;
    private volatile RevocationWatcher revocations = RevocationWatcher.NONE;

    /**
     * The context of {@code eventLoop}.
     *
     * @param siblings the contexts of all loops of the broker by number, this one included once it is made
     * @param publishingThreads the loop becomes one of them, with its own number
     */
    private LoopContext(
            EventLoop eventLoop,
            LoopContext[] siblings,
            PublishingThreads publishingThreads,
            OutboundMemory outboundMemory,
            BrokerClock clock,
            RandomGenerator random) {
        this.eventLoop = eventLoop;
        this.siblings = siblings;
        this.spareChunks = new SpareChunks(allocator, ProcessMemory.directMax() / SPARE_SHARE / siblings.length);
        this.publishingThreads = publishingThreads;
        this.outboundMemory = outboundMemory;
        this.crossLoop = publishingThreads.add();
        this.router = new Router(new DeliveryBatch(crossLoop.number(), crossLoop::send), random);
        this.timers = new Timers(clock, new Timers.Wakeup() {
            @Override
            public void execute(Runnable task) {
                if (!eventLoop.isShuttingDown()) {
                    eventLoop.execute(task);
                }
            }

            @Override
            public Future<?> schedule(Runnable task, long delay, TimeUnit unit) {
                return eventLoop.schedule(task, delay, unit);
            }
        });
    }

    /**
     * The contexts of the loops of one broker.
     *
     * @param random a source that is asked for one seed for each loop
     */
    public static List<LoopContext> ofLoops(
            List<EventLoop> loops, BrokerClock clock, Supplier<RandomGenerator> random) {
        LoopContext[] contexts = new LoopContext[loops.size()];
        PublishingThreads threads = new PublishingThreads(contexts);
        OutboundMemory memory = new OutboundMemory(contexts.length, ProcessMemory.directMax() / OUTBOUND_SHARE);
        for (int i = 0; i < contexts.length; i++) {
            contexts[i] = new LoopContext(loops.get(i), contexts, threads, memory, clock, random.get());
        }
        return List.of(contexts);
    }

    @Override
    public boolean isCurrent() {
        return eventLoop.inEventLoop();
    }

    @Override
    public Future<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return eventLoop.schedule(task, delay, unit);
    }

    /** Runs {@code task} on the loop's thread. */
    @Override
    public void execute(Runnable task) {
        eventLoop.execute(task);
    }

    /** Runs {@code task} on the loop's thread, at once if this is it. Dropped if the broker stops, where one loop may end before another. */
    public void run(Runnable task) {
        if (isCurrent()) {
            task.run();
        } else {
            tryExecute(task);
        }
    }

    /** Runs {@code task} once the loop has handled its sockets: for long work that is done in steps. Dropped if the broker stops. */
    public void executeNext(Runnable task) {
        try {
            eventLoop.schedule(task, 0, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException stopping) {
            // nobody is served any more
        }
    }

    /** The same as {@link #execute}, unless the loop takes no tasks any more because the broker stops; returns whether it took it. */
    public boolean tryExecute(Runnable task) {
        try {
            eventLoop.execute(task);
            return true;
        } catch (RejectedExecutionException stopping) {
            return false;
        }
    }

    /**
     * Runs {@code task} on this loop once every other loop has finished the read that it is in, if any: what they had staged by
     * then has reached its receivers on this loop.
     */
    public void afterReadsOfOthers(Runnable task) {
        AtomicInteger missing = new AtomicInteger(siblings.length - 1);
        for (LoopContext sibling : siblings) {
            if (sibling != this) {
                sibling.tryExecute(() -> {
                    if (missing.decrementAndGet() == 0) {
                        tryExecute(() -> {
                            crossLoop.receive();
                            task.run();
                        });
                    }
                });
            }
        }
    }

    /** Frees what the loop still holds after its thread has ended. */
    public void discard() {
        crossLoop.discard();
        spareChunks.discard();
        gatheringWrites.discard();
    }

    /** The loop itself. */
    @Override
    public EventLoop eventLoop() {
        return eventLoop;
    }

    /** The loop's number, from 0. */
    @Override
    public int index() {
        return router.batch().index();
    }

    /** The loop's traffic. */
    @Override
    public LoopCounters counters() {
        return counters;
    }

    /** Who is notified of revoked certificates of the loop's connections. */
    public RevocationWatcher revocations() {
        return revocations;
    }

    /** Sets who that is. Any thread. */
    public void watchRevocations(RevocationWatcher watcher) {
        revocations = watcher;
    }

    /** The loop's timers. */
    public Timers timers() {
        return timers;
    }

    /** The loop's way to the receivers. */
    public Router router() {
        return router;
    }

    /** The source of randomness of this loop. */
    public RandomGenerator random() {
        return router().random();
    }

    SpareChunks spareChunks() {
        return spareChunks;
    }

    OutboundMemory outboundMemory() {
        return outboundMemory;
    }

    /** Whether other loops serve connections, too. */
    public boolean hasSiblings() {
        return siblings.length > 1;
    }

    CurrentRead currentRead() {
        return currentRead;
    }

    GatheringWrites gatheringWrites() {
        return gatheringWrites;
    }

    /** For what one thread has for one peer of this loop. */
    Staging newStaging() {
        return new Staging(allocator);
    }

    /** The way from this loop to the others. */
    public CrossLoopDelivery crossLoop() {
        return crossLoop;
    }

    /** All threads that publish. */
    public PublishingThreads publishingThreads() {
        return publishingThreads;
    }

    /** What this loop has staged for receivers. */
    public DeliveryBatch batch() {
        return router.batch();
    }

    /** Sends off what was staged for receivers, on this loop at once and on others with one task each. */
    public void flush() {
        batch().flush();
    }
}
