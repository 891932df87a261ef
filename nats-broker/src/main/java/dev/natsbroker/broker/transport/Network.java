package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.link.LoopContext;
import io.netty.channel.Channel;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * The network of a broker: listening, dialing, and the event loops that serve its connections. {@link EventLoops} implements it with sockets.
 * Thread-safe.
 */
public interface Network extends AutoCloseable {
    /** Receives the result of a connection attempt. */
    interface Caller {
        /** Receives {@code channel}, on its event loop. Nothing is read before this returns. */
        void connected(Channel channel, LoopContext loop);

        /** The attempt failed for the reason {@code why}. Called on any thread. */
        void failed(String why);
    }

    /** All loops, ordered by index. */
    List<LoopContext> contexts();

    /**
     * Binds {@code port} on {@code host}, or a random free port for 0.
     *
     * @return the server channel, whose connections are served after {@link SocketListener#accept}
     * @throws RuntimeException if the address cannot be listened on, see {@link BindFailedException}
     */
    Channel listen(String host, int port, SocketListener.Acceptor acceptor);

    /** Connects to {@code host}, a name or an address, within {@code timeout}; {@code loop} serves the connection. */
    void dial(LoopContext loop, String host, int port, Duration timeout, Caller caller);

    /** Resolves {@code host} to its current addresses; fails if it has none. Completes on any thread. */
    CompletableFuture<List<InetAddress>> addressesOf(LoopContext loop, String host);

    /** Declares that no handler retains the reads of {@code channel}, so it may use its loop's shared buffer if the transport allows that. */
    void shareReadBuffer(Channel channel);

    /** The name of the transport, for the log. */
    String transport();

    /** Closes all connections, and stops the loops. */
    @Override
    void close();
}
