package dev.natsbroker.broker.monitoring;

import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.auth.JwtValidity;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.connection.Clients;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.monitoring.refusals.Refusals;
import dev.natsbroker.broker.vitals.HeapUse;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/** The read-only view of a running broker, for monitoring. Thread-safe. */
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

    /** The current options. */
    BrokerOptions options();

    /** When the current options were loaded, in terms of the current wall clock. */
    Instant optionsLoadedAt();

    /** When the broker started, in terms of the current wall clock, so that ages stay correct when the clock is set. */
    Instant startedAt();

    /** The time now, by the broker's clock. */
    Instant now();

    /** The address that clients connect to. */
    InetSocketAddress clientAddress();

    /** The address of the web console, or null without. */
    default @Nullable InetSocketAddress consoleAddress() {
        return addressOf("console");
    }

    /** The address that WebSocket clients connect to, or null without. */
    default @Nullable InetSocketAddress webSocketAddress() {
        return null;
    }

    /** The address that MQTT clients connect to, or null without. */
    default @Nullable InetSocketAddress mqttAddress() {
        return addressOf("mqtt");
    }

    private @Nullable InetSocketAddress addressOf(String name) {
        PartView part = parts().get(name);
        return part == null ? null : part.address();
    }

    /**
     * The optional parts that are running, by their names.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default Map<String, PartView> parts() {
        return Map.of();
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

    /** The JWT of an operator's account, whose signature was verified; empty for other accounts. */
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

    /** The other servers, or null on a standalone server. */
    default @Nullable ServersView servers() {
        return null;
    }

    /** A warning for operators if the JVM ran out of memory recently; otherwise null. */
    default @Nullable String memoryTrouble() {
        return null;
    }

    /**
     * What garbage collections leave in the heap.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default HeapUse heapUse() {
        return HeapUse.ofProcess();
    }

    /**
     * What earlier checks for findings have seen.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default FindingHistory findingHistory() {
        return new FindingHistory();
    }

    /**
     * The counts of what the server has refused.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default Refusals refusals() {
        return new Refusals(clients().log(), clients().clock());
    }

    /**
     * The certificates and credentials in use.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default LoadedCredentials credentials() {
        return LoadedCredentials.NONE;
    }

    /**
     * The JWTs in use that expire, apart from those of clients.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default List<JwtValidity> expiringJwts() {
        return List.of();
    }

    /**
     * Why no trusted operator is valid; null if one is, and outside of operator mode.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default @Nullable String operatorProblem() {
        return null;
    }

    /**
     * How the wanted configuration differs from the one in effect; null if it does not. Reads the configuration file.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    default @Nullable UnappliedConfiguration unappliedConfiguration() {
        return null;
    }

    /** Whether clients are accepted. */
    boolean isRunning();

    /** Whether the broker is in lame duck mode. */
    boolean isLameDuck();
}
