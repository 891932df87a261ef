package dev.natsbroker.broker.server.clients;

import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.server.service.ClientAddresses;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.stream.Stream;

/** The addresses of a cluster's servers that clients learn from INFO. Thread-safe. */
public final class ConnectUrls {

    /**
     * Addresses as {@code host:port}.
     *
     * @param standard of the TCP ports
     * @param webSocket of the WebSocket ports
     */
    public record Addresses(List<String> standard, List<String> webSocket) {
        public static final Addresses NONE = new Addresses(List.of(), List.of());

        private List<String> of(ConnectionType type) {
            return type == ConnectionType.WEBSOCKET ? webSocket : standard;
        }
    }

    private volatile Addresses own = Addresses.NONE;
    private volatile Addresses others = Addresses.NONE;
    private volatile boolean hasListedOthers;

    /** Lists this server under the addresses of its open ports, and returns them. */
    public Addresses advertiseOwn(BrokerView view) {
        BrokerOptions options = view.options();
        InetSocketAddress webSocket = view.webSocketAddress();
        own = new Addresses(
                ClientAddresses.of(
                        options.identity().clientAdvertise(),
                        options.listen().host(),
                        view.clientAddress().getPort()),
                webSocket == null
                        ? List.of()
                        : ClientAddresses.of(
                                options.webSocket().advertise(),
                                options.webSocket().host(),
                                webSocket.getPort()));
        return own;
    }

    /** Stops listing this server, and returns no addresses. */
    public Addresses withdrawOwn() {
        own = Addresses.NONE;
        return own;
    }

    /** Lists the other servers; returns whether that is a change. */
    public boolean advertiseOthers(Addresses addresses) {
        if (addresses.equals(others)) {
            return false;
        }
        others = addresses;
        hasListedOthers = true;
        return true;
    }

    /** Addresses are listed once another server has joined, even after the last one has left: clients keep their old list if INFO has none. */
    List<String> of(ConnectionType type) {
        List<String> ofOthers = others.of(type);
        return ofOthers.isEmpty() && !hasListedOthers
                ? List.of()
                : Stream.concat(own.of(type).stream(), ofOthers.stream())
                        .distinct()
                        .toList();
    }
}
