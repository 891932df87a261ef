package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.config.EngineOptions;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ProcessMemory;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.socket.ServerSocketChannel;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.Future;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import reactor.netty.resources.LoopResources;

/**
 * The event loops of a broker, each with the state that its connections share. Threads are daemons named {@code nats-...} and terminate on
 * {@link #close()}.
 */
public final class EventLoops implements Network {
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(10);

    private final LoopResources resources;
    private final boolean preferNative;
    private final List<LoopContext> contexts;
    private final Map<EventLoop, LoopContext> byLoop = new IdentityHashMap<>();
    private final Map<EventLoop, LoopReadBuffer> readBuffers = new IdentityHashMap<>();
    private final boolean sharesReadBuffers;
    private final OpenSockets sockets = new OpenSockets();

    /**
     * Starts {@code count} loops.
     *
     * @param preferNative whether to use the native transport (epoll) if it is available
     * @param random a thread-safe random generator, from which each loop's own generator is seeded
     */
    public EventLoops(String name, int count, boolean preferNative, BrokerClock clock, RandomGenerator random) {
        this(name, count, preferNative, clock, random, ProcessMemory.directMax());
    }

    /** The same with outbound buffers that are sized for {@code directMax} bytes of direct memory. */
    public EventLoops(
            String name, int count, boolean preferNative, BrokerClock clock, RandomGenerator random, long directMax) {
        this.preferNative = preferNative;
        resources = LoopResources.create(name, count, true);
        List<EventLoop> loops = loopsOf(resources.onServer(preferNative));
        sharesReadBuffers = readsOneByOne(transport());
        contexts = LoopContext.ofLoops(loops, clock, () -> new LoopRandom(random.nextLong()), directMax);
        for (LoopContext context : contexts) {
            byLoop.put(context.eventLoop(), context);
            readBuffers.put(context.eventLoop(), new LoopReadBuffer(context));
        }
    }

    private static List<EventLoop> loopsOf(EventLoopGroup group) {
        List<EventLoop> loops = new ArrayList<>();
        for (EventExecutor executor : group) {
            loops.add((EventLoop) executor);
        }
        return loops;
    }

    /**
     * Fails unless the transport is available; {@code AUTO} always is.
     *
     * @throws IllegalArgumentException with the reason
     */
    public static void requireAvailable(EngineOptions.Transport wanted) {
        if (wanted == EngineOptions.Transport.EPOLL) {
            requireEpoll(Epoll.unavailabilityCause());
        }
    }

    /** @param problem why epoll is unavailable; null if it is available */
    static void requireEpoll(@Nullable Throwable problem) {
        if (problem != null) {
            Throwable cause = problem.getCause() == null ? problem : problem.getCause();
            throw new IllegalArgumentException(
                    "the transport EPOLL cannot be used on this machine (" + cause + "): use AUTO or NIO", problem);
        }
    }

    /** The transport that the loops run on: {@code epoll}, {@code kqueue} or {@code nio}. */
    @Override
    public String transport() {
        String channel = resources
                .onChannelClass(ServerSocketChannel.class, resources.onServer(preferNative))
                .getSimpleName();
        return channel.substring(0, channel.indexOf("ServerSocket")).toLowerCase(Locale.ROOT);
    }

    /**
     * Whether this transport completes one read before it starts the next, so that all connections of a loop can share one read buffer. With
     * io_uring, which Reactor Netty selects if its library is on the class path, the kernel fills the buffers of many connections
     * concurrently.
     */
    static boolean readsOneByOne(String transport) {
        return !transport.equals("iouring");
    }

    /** The number of loops for a machine with {@code processors}, up to what its heap allows: fewer loops mean fewer handoffs between threads. */
    public static int automaticCount(int processors, int loopsMax) {
        return Math.max(1, Math.min(processors / 2, loopsMax));
    }

    LoopResources resources() {
        return resources;
    }

    OpenSockets sockets() {
        return sockets;
    }

    boolean preferNative() {
        return preferNative;
    }

    LoopContext contextOf(EventLoop loop) {
        LoopContext context = byLoop.get(loop);
        if (context == null) {
            throw new IllegalStateException("Not a loop of this broker: " + loop);
        }
        return context;
    }

    @Override
    public Channel listen(String host, int port, SocketListener.Acceptor acceptor) {
        return SocketListener.open(host, port, this, acceptor);
    }

    @Override
    public void dial(LoopContext loop, String host, int port, Duration timeout, Caller caller) {
        new SocketDialer(this).dial(loop, host, port, timeout, caller);
    }

    @Override
    public CompletableFuture<List<InetAddress>> addressesOf(LoopContext loop, String host) {
        return new NameLookup(this).addressesOf(host, loop);
    }

    @Override
    public void shareReadBuffer(Channel channel) {
        if (sharesReadBuffers) {
            readBufferOf(channel.eventLoop()).shareWith(channel);
        } else {
            SocketListener.keepReadBuffers(channel);
        }
    }

    private LoopReadBuffer readBufferOf(EventLoop loop) {
        LoopReadBuffer buffer = readBuffers.get(loop);
        if (buffer == null) {
            throw new IllegalStateException("Not a loop of this broker: " + loop);
        }
        return buffer;
    }

    @Override
    public List<LoopContext> contexts() {
        return contexts;
    }

    /** Lets the loops finish their queued tasks, stops them, and waits for their threads. */
    @Override
    public void close() {
        sockets.closeAll();
        long deadline = BrokerClock.system().nanoTime() + CLOSE_TIMEOUT.toNanos();
        // A loop that stops closes its sockets first, and only then runs the tasks that would write their last bytes.
        List<Future<?>> lastTasks = contexts.stream()
                .<Future<?>>map(context -> context.eventLoop().submit(context.timers()::close))
                .toList();
        lastTasks.forEach(task -> task.awaitUninterruptibly(timeUntil(deadline).toMillis()));
        resources
                .disposeLater(Duration.ZERO, CLOSE_TIMEOUT)
                .block(timeUntil(deadline).plusSeconds(1));
        contexts.forEach(LoopContext::discard);
        readBuffers.values().forEach(LoopReadBuffer::release);
    }

    private static Duration timeUntil(long deadlineNanos) {
        return Duration.ofNanos(Math.max(0, deadlineNanos - BrokerClock.system().nanoTime()));
    }

    /** A small random source (xorshift64*) for one thread: queue members are picked with it for each message. */
    private static final class LoopRandom implements RandomGenerator {
        private long state;

        LoopRandom(long seed) {
            state = seed == 0 ? 0x9E3779B97F4A7C15L : seed;
        }

        @Override
        public long nextLong() {
            long x = state;
            x ^= x >>> 12;
            x ^= x << 25;
            x ^= x >>> 27;
            state = x;
            return x * 0x2545F4914F6CDD1DL;
        }
    }
}
