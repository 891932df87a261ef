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
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * The state that the connections of one event loop share: router, read buffer, pools, timers, counters. Everything here is owned by that
 * loop's thread.
 */
public final class LoopContext implements LaneHost {
    /** Bytes that are decoded at a time, and the usual {@linkplain ReadSize size of a read}. */
    public static final int READ_SIZE = 128 << 10;

    /** Each publisher adds one more read to a full link before it pauses, and there can be thousands. */
    private static final int SCARCE_READ_SIZE = 16 << 10;

    /** The fraction (1/n) of direct memory that may hold pending bytes for clients; the rest is for data in transit. */
    private static final int OUTBOUND_SHARE = 2;

    /** The fraction (1/n) of direct memory that all loops together may retain as spare chunks. */
    private static final int SPARE_SHARE = 64;

    private final EventLoop eventLoop;
    private final LoopContext[] siblings;
    private final CurrentRead currentRead = new CurrentRead();
    private final GatheringWrites gatheringWrites = new GatheringWrites();
    private final ByteBufAllocator allocator = ByteBufAllocator.DEFAULT;
    private final SpareChunks spareChunks;
    private final LoopCounters counters = new LoopCounters();
    private final LongAdder throttledNanos = new LongAdder();
    private final PublishingThreads publishingThreads;
    private final CrossLoopDelivery crossLoop;
    private final TaskGuard guard = new TaskGuard();
    private final Runnable receive;
    private final Router router;
    private final Timers timers;
    private final OutboundMemory outboundMemory;
    private volatile RevocationWatcher revocations = RevocationWatcher.NONE;

    /**
     * The context of {@code eventLoop}.
     *
     * @param siblings the contexts of all loops of the broker by index, including this one once it is created
     * @param publishingThreads the registry to which the loop is added under its index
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
        this.receive = guard.around(crossLoop::receive);
        this.router =
                new Router(new DeliveryBatch(crossLoop.number(), crossLoop::wakeLoops), random, this::publishLater);
        this.timers = new Timers(clock, new Timers.Wakeup() {
            @Override
            public void execute(Runnable task) {
                if (!eventLoop.isShuttingDown()) {
                    eventLoop.execute(guard.around(task));
                }
            }

            @Override
            public Future<?> schedule(Runnable task, long delay, TimeUnit unit) {
                return eventLoop.schedule(guard.around(task), delay, unit);
            }
        });
    }

    /**
     * The contexts of the loops of one broker.
     *
     * @param random the source of one seed for each loop
     */
    public static List<LoopContext> ofLoops(
            List<EventLoop> loops, BrokerClock clock, Supplier<RandomGenerator> random) {
        return ofLoops(loops, clock, random, ProcessMemory.directMax());
    }

    /** The same with outbound buffers that are sized for {@code directMax} bytes of direct memory. */
    public static List<LoopContext> ofLoops(
            List<EventLoop> loops, BrokerClock clock, Supplier<RandomGenerator> random, long directMax) {
        LoopContext[] contexts = new LoopContext[loops.size()];
        PublishingThreads threads = new PublishingThreads(contexts);
        OutboundMemory memory = new OutboundMemory(contexts.length, directMax / OUTBOUND_SHARE);
        for (int i = 0; i < contexts.length; i++) {
            contexts[i] = new LoopContext(loops.get(i), contexts, threads, memory, clock, random.get());
        }
        for (LoopContext context : contexts) {
            context.execute(() -> context.router.keepSweeping(context.timers));
        }
        return List.of(contexts);
    }

    @Override
    public boolean isCurrent() {
        return eventLoop.inEventLoop();
    }

    @Override
    public Future<?> schedule(Runnable task, long delay, TimeUnit unit) {
        return eventLoop.schedule(guard.around(task), delay, unit);
    }

    /** Runs {@code task} on the loop's thread. */
    @Override
    public void execute(Runnable task) {
        eventLoop.execute(guard.around(task));
    }

    /** Runs {@code task} on the loop's thread, immediately if called there. Dropped during shutdown, when one loop may terminate before another. */
    public void run(Runnable task) {
        if (isCurrent()) {
            task.run();
        } else {
            tryExecute(task);
        }
    }

    /** Runs {@code task} once the loop has handled its sockets: for long work that is split into steps. Dropped during shutdown. */
    public void executeNext(Runnable task) {
        try {
            eventLoop.schedule(guard.around(task), 0, TimeUnit.NANOSECONDS);
        } catch (RejectedExecutionException stopping) {
            // the broker is stopping
        }
    }

    /** Runs {@code publishing} as a task of this loop, and flushes what it has published. Dropped during shutdown. */
    public void publishLater(Runnable publishing) {
        tryExecute(() -> {
            publishing.run();
            flush();
            batch().takeStallNanos(); // the stall must not be charged to the next client of this loop
        });
    }

    /** Like {@link #execute}, but returns false if the loop rejects the task because the broker is stopping. */
    public boolean tryExecute(Runnable task) {
        try {
            eventLoop.execute(guard.around(task));
            return true;
        } catch (RejectedExecutionException stopping) {
            return false;
        }
    }

    /** Has the loop take the deliveries of other threads; returns false if the broker is stopping. */
    boolean wakeToReceive() {
        return tryExecute(receive);
    }

    /** Sets who learns of the failures of the loop's tasks. Any thread. */
    public void reportFailuresTo(Consumer<Throwable> listener) {
        guard.reportTo(listener);
    }

    /**
     * Runs {@code task} on this loop once every other loop has finished its current read, if any, so that everything they had staged has
     * reached its receivers on this loop.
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

    /** Frees the loop's remaining memory after its thread has terminated. */
    public void discard() {
        crossLoop.discard();
        spareChunks.discard();
        gatheringWrites.discard();
    }

    /** The Netty event loop. */
    public EventLoop eventLoop() {
        return eventLoop;
    }

    /** The loop's index, from 0. */
    public int index() {
        return router.batch().index();
    }

    /** The loop's traffic counters. */
    public LoopCounters counters() {
        return counters;
    }

    /** The watcher that is notified of revoked certificates on the loop's connections. */
    public RevocationWatcher revocations() {
        return revocations;
    }

    /** Sets the revocation watcher. Any thread. */
    public void watchRevocations(RevocationWatcher watcher) {
        revocations = watcher;
    }

    /** The time that the loop's connections have waited for rate limits. Any thread. */
    public LongAdder throttledNanos() {
        return throttledNanos;
    }

    /** The loop's timers. */
    public Timers timers() {
        return timers;
    }

    /** The loop's router. */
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

    /** The size for a read that would have {@code bytes}: less while links to other servers have used up their memory. */
    public int limitRead(int bytes) {
        return outboundMemory.roomForServers() < 0 ? Math.min(bytes, SCARCE_READ_SIZE) : bytes;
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

    /** Creates a staging buffer for one thread's output to one peer of this loop. */
    Staging newStaging() {
        return new Staging(spareChunks::take, null);
    }

    /** The transfer of deliveries from this loop to other loops. */
    public CrossLoopDelivery crossLoop() {
        return crossLoop;
    }

    /** All threads that publish. */
    public PublishingThreads publishingThreads() {
        return publishingThreads;
    }

    /** The loop's delivery batch. */
    public DeliveryBatch batch() {
        return router.batch();
    }

    /** Sends the staged deliveries: directly to receivers on this loop, and with one task to each other loop. */
    public void flush() {
        batch().flush();
    }
}
