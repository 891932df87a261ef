package dev.natsbroker.broker.transport.simulation;

import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.transport.Network;
import dev.natsbroker.broker.transport.SocketListener;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The threads and ports of one process. */
public final class SimulatedHost implements Network {
    private final Wires wires;
    private final Scheduler scheduler;
    private final String name;
    private final String address;
    private final List<SimulatedLoop> threads = new ArrayList<>();
    private final List<LoopContext> contexts;
    private final Map<Integer, Port> ports = new HashMap<>();
    private Runnable onAccepting = () -> {};
    private boolean isClosed;

    private record Port(Channel channel, SocketListener.Acceptor acceptor) {}

    SimulatedHost(Wires wires, String name, String address, int loopCount) {
        this.wires = wires;
        this.scheduler = wires.scheduler();
        this.name = name;
        this.address = address;
        List<EventLoop> loops = IntStream.range(0, loopCount)
                .<EventLoop>mapToObj(i -> thread("loop-" + i))
                .toList();
        this.contexts = LoopContext.ofLoops(loops, scheduler.clock(), scheduler::random);
    }

    String address() {
        return address;
    }

    /** Runs {@code task} on the thread that has a port begin to accept connections. */
    public void whenAccepting(Runnable task) {
        onAccepting = task;
    }

    /** One more thread, which ends with the process. */
    public SimulatedLoop thread(String purpose) {
        SimulatedLoop added = new SimulatedLoop(name + "/" + purpose, scheduler);
        threads.add(added);
        return added;
    }

    @Override
    public List<LoopContext> contexts() {
        return contexts;
    }

    LoopContext anyLoop() {
        return contexts.get(scheduler.random().nextInt(contexts.size()));
    }

    @Override
    public Channel listen(String host, int port, SocketListener.Acceptor acceptor) {
        InetSocketAddress bound = new InetSocketAddress(address, port == 0 ? wires.freePort() : port);
        Channel channel = new EmbeddedChannel() {
            @Override
            public SocketAddress localAddress() {
                return bound;
            }

            @Override
            public Channel read() {
                onAccepting.run();
                return super.read();
            }
        };
        channel.config().setAutoRead(false);
        ports.put(bound.getPort(), new Port(channel, acceptor));
        return channel;
    }

    SocketListener.@Nullable Acceptor acceptorAt(int number) {
        Port port = ports.get(number);
        return port != null
                        && port.channel().isOpen()
                        && port.channel().config().isAutoRead()
                ? port.acceptor()
                : null;
    }

    @Override
    public CompletableFuture<List<InetAddress>> addressesOf(LoopContext loop, String host) {
        return CompletableFuture.completedFuture(wires.addressesOf(host).stream()
                .map(NetUtil::createInetAddressFromIpAddressString)
                .toList());
    }

    @Override
    public void dial(LoopContext loop, String host, int port, Duration timeout, Caller caller) {
        Runnable arrival = () -> {
            if (!isClosed) {
                wires.connect(this, loop, wires.addressesOf(host).get(0), port, timeout, caller);
            }
        };
        loop.schedule(arrival, wires.delayNanos(), TimeUnit.NANOSECONDS);
    }

    @Override
    public void shareReadBuffer(Channel channel) {
        // Each read comes in a buffer of its own.
    }

    @Override
    public String transport() {
        return "simulated";
    }

    /** Only begins the end, because a task cannot wait for others here: see {@link #awaitEnd}. */
    @Override
    public void close() {
        isClosed = true;
        wires.lines().stream()
                .flatMap(Line::ends)
                .filter(end -> end.host() == this)
                .forEach(end -> end.loop().execute(end::close));
    }

    /** Runs the tasks that are left, of which one may be the call of {@link #close}, and ends the threads. */
    public void awaitEnd() {
        if (!scheduler.runUntil(() -> isClosed && threads.stream().noneMatch(SimulatedLoop::isBusy), Duration.ZERO)) {
            throw new AssertionError(name + " does not end");
        }
        threads.forEach(SimulatedLoop::end);
        contexts.forEach(LoopContext::discard);
    }

    @Override
    public String toString() {
        return name;
    }
}
