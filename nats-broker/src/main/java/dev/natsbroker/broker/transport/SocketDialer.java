package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.link.LoopContext;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOption;
import java.time.Duration;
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

    /** Connects to {@code host}, a name or an address, within {@code timeout}; {@code loop} serves the connection. */
    void dial(LoopContext loop, String host, int port, Duration timeout, Network.Caller caller) {
        // A connection belongs to the loop on which it was asked for.
        loop.tryExecute(() -> connect(host, port, timeout, caller));
    }

    private void connect(String host, int port, Duration timeout, Network.Caller caller) {
        if (loops.resources().isDisposed()) {
            return; // the broker stops, and some loops have ended already
        }
        TcpClient.create(ConnectionProvider.newConnection())
                .doOnChannelInit(loops.sockets().tracker())
                .runOn(loops.resources(), loops.preferNative())
                .host(host)
                .port(port)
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
                .subscribe(connection -> {}, failure -> caller.failed(String.valueOf(failure.getMessage())));
    }
}
