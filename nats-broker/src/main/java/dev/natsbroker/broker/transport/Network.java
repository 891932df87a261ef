package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.link.LoopContext;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** How a broker listens and dials, and the event loops that serve its connections. {@link EventLoops} does it with sockets. Thread-safe. */
public interface Network extends AutoCloseable {
    /** Takes over what comes of an attempt to connect. */
    interface Caller {
        /** Takes over {@code channel}, on its event loop. Nothing is read before this returns. */
        void connected(Channel channel, LoopContext loop);

        /** There is no connection; {@code why} says the reason. On any thread. */
        void failed(String why);
    }

    /** All loops, in the order of their numbers. */
    List<LoopContext> contexts();

    /**
     * Opens {@code port} of {@code host}, 0 for a free one.
     *
     * @return the port, which accepts connections once its reading is turned on
     * @throws RuntimeException if the address cannot be listened on, see {@link BindFailedException}
     */
    Channel listen(String host, int port, SocketListener.Acceptor acceptor);

    /** Connects to {@code host}, a name or an address, within {@code timeout}; {@code loop} serves the connection. */
    void dial(LoopContext loop, String host, int port, Duration timeout, Caller caller);

    /** The addresses that the name {@code host} has now; fails if it has none. Completes on any thread. */
    CompletableFuture<List<InetAddress>> addressesOf(LoopContext loop, String host);

    /** Nobody keeps what {@code channel} reads, so it may read into the buffer of its loop if the transport allows that. */
    void shareReadBuffer(Channel channel);

    /** The name of the transport, for the log. */
    String transport();

    /** Ends all connections, and the loops. */
    @Override
    void close();
}
