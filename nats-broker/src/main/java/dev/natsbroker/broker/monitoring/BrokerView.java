package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.connection.Clients;
import dev.natsbroker.broker.link.LoopContext;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/** What monitoring reads of a running broker. Thread-safe; reading changes nothing. */
@API(status = API.Status.STABLE)
public interface BrokerView {
    /** The nats-server version that the broker is compatible with. */
    String compatibleVersion();

    /** This product's name and version. */
    String productVersion();

    /** The server's public key. */
    String serverId();

    /** The server's name. */
    String serverName();

    /** The options in force. */
    BrokerOptions options();

    /** When the options in force were loaded, as the wall clock counts now. */
    Instant optionsLoadedAt();

    /** When the broker started, as the wall clock counts now: ages stay right when it is set. */
    Instant startedAt();

    /** The time now, by the broker's clock. */
    Instant now();

    /** The address that clients connect to. */
    InetSocketAddress clientAddress();

    /** The address that WebSocket clients connect to, or null without. */
    default @Nullable InetSocketAddress webSocketAddress() {
        return null;
    }

    /** The address that the monitoring pages are served at, or null without. */
    @Nullable
    InetSocketAddress monitorAddress();

    /**
     * The clients.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    Clients clients();

    /**
     * The accounts.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    Accounts accounts();

    /** The JWT of an operator's account, whose signature was found right; empty for other accounts. */
    default String accountToken(String account) {
        return "";
    }

    /**
     * The event loops.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    List<LoopContext> loops();

    /** JetStream, or null on a server without. */
    @Nullable
    JetStreamView jetStream();

    /** The other servers, or null on a server that stands alone. */
    default @Nullable ServersView servers() {
        return null;
    }

    /** What operators have to know if memory ran out recently, else null. */
    default @Nullable String memoryTrouble() {
        return null;
    }

    /** Whether clients are accepted. */
    boolean isRunning();

    /** Whether the broker is on its way out. */
    boolean isLameDuck();
}
