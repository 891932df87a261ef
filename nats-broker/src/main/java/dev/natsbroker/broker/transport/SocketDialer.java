package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.disk.DescriptorReserve;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.text.Hosts;
import dev.natsbroker.broker.text.UrlAuthority;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import io.netty.resolver.NoopAddressResolverGroup;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import reactor.core.publisher.Mono;
import reactor.netty.resources.ConnectionProvider;
import reactor.netty.tcp.TcpClient;

/** Connects to other servers. Thread-safe. */
final class SocketDialer {
    private final EventLoops loops;

    /** @param loops serve the connections */
    SocketDialer(EventLoops loops) {
        this.loops = loops;
    }

    /**
     * Connects to {@code host}, a name or an address; {@code loop} serves the connection. The addresses of a name are tried in random order,
     * each for {@code timeout}, so that connections are spread over the servers behind it.
     */
    void dial(LoopContext loop, String host, int port, Duration timeout, Network.Caller caller) {
        if (port == 0) {
            caller.failed("address " + host + ": missing port in address: write the URL as nats://host:port");
            return;
        }
        DescriptorReserve.ofProcess().releaseIfLast();
        new NameLookup(loops).addressesOf(host, loop).whenComplete((addresses, failure) -> {
            if (failure == null) {
                // A connection is bound to the loop on which it was initiated.
                loop.tryExecute(
                        () -> connect(loop, new ArrayList<>(addresses), new ArrayList<>(), port, timeout, caller));
            } else {
                Throwable cause = failure.getCause() == null ? failure : failure.getCause();
                caller.failed("lookup " + host + ": " + cause.getMessage());
            }
        });
    }

    private void connect(
            LoopContext loop,
            List<InetAddress> untried,
            List<String> failures,
            int port,
            Duration timeout,
            Network.Caller caller) {
        if (loops.resources().isDisposed()) {
            return; // the broker is stopping, and some loops have already terminated
        }
        InetAddress address = untried.remove(loop.random().nextInt(untried.size()));
        TcpClient.create(ConnectionProvider.newConnection())
                .doOnChannelInit(loops.sockets().tracker())
                // Before runOn, which would otherwise put a resolver for these loops into a static cache.
                .resolver(NoopAddressResolverGroup.INSTANCE)
                .runOn(loops.resources(), loops.preferNative())
                .remoteAddress(() -> new InetSocketAddress(address, port))
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) timeout.toMillis())
                .option(ChannelOption.TCP_NODELAY, true)
                .option(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .option(ChannelOption.WRITE_BUFFER_WATER_MARK, SocketListener.WATER_MARK)
                .doOnConnected(connected -> {
                    Channel channel = connected.channel();
                    caller.connected(channel, loops.contextOf(channel.eventLoop()));
                    channel.config().setAutoRead(true);
                })
                .handle((in, out) -> Mono.never())
                .connect()
                .subscribe(connection -> {}, failure -> {
                    failures.add(reasonOf(failure, address, port));
                    if (untried.isEmpty()) {
                        caller.failed(String.join("; ", failures));
                    } else {
                        loop.tryExecute(() -> connect(loop, untried, failures, port, timeout, caller));
                    }
                });
    }

    /** The JDK prints an address with a slash before it, and IPv6 in its long form. */
    private static String reasonOf(Throwable failure, InetAddress address, int port) {
        return String.valueOf(failure.getMessage())
                .replace(new InetSocketAddress(address, port).toString(), UrlAuthority.join(Hosts.text(address), port));
    }
}
