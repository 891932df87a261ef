package dev.natsbroker.broker.transport;

import dev.natsbroker.broker.connection.ClientConnection;
import dev.natsbroker.broker.connection.WebRequest;
import dev.natsbroker.broker.link.LoopContext;
import java.net.InetSocketAddress;
import org.jspecify.annotations.Nullable;

/** Creates the client connections of one protocol. */
@FunctionalInterface
public interface ClientFactory {
    /** Creates a connection, on its event loop; {@code web} is the upgrade request of a WebSocket client, or null. */
    ClientConnection newConnection(LoopContext loop, InetSocketAddress address, @Nullable WebRequest web);
}
