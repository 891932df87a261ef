package dev.natsbroker.broker.cluster.gateway;

import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerHost;
import dev.natsbroker.broker.cluster.PeerLimits;
import dev.natsbroker.broker.cluster.PeerPort;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.GatewayOptions;
import dev.natsbroker.broker.link.LinkLimits;
import dev.natsbroker.broker.transport.BindFailedException;
import dev.natsbroker.broker.transport.Network;
import dev.natsbroker.broker.transport.PeerTls;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;

/** The gateway listener and the connections to other clusters. */
public final class GatewayService implements AutoCloseable {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration PING_INTERVAL_MAX = Duration.ofSeconds(15);

    private final PeerPort port;
    private final PeerHandshake self;
    private final PeerHost host;
    private final Gateways gateways;

    private GatewayService(PeerPort port, PeerHandshake self, PeerHost host, Gateways gateways) {
        this.port = port;
        this.self = self;
        this.host = host;
        this.gateways = gateways;
    }

    /**
     * Binds the listener; connections are accepted and solicited once {@link #start} is called.
     *
     * @param self the INFO fields that this server sends to all other servers
     * @throws BindFailedException if the address cannot be listened on
     */
    public static GatewayService open(
            BrokerOptions options,
            PeerHandshake self,
            Accounts accounts,
            Network network,
            PeerHost host,
            GatewayEvents events) {
        GatewayOptions gateway = options.gateway();
        PeerPort port = PeerPort.open(gateway.host(), gateway.port(), network);
        Gateways gateways = new Gateways(
                host, accounts, network.contexts(), network, settings(options, self, port.address(), host), events);
        return new GatewayService(port, self, host, gateways);
    }

    private static GatewaySettings settings(
            BrokerOptions options, PeerHandshake self, InetSocketAddress address, PeerHost host) {
        GatewayOptions gateway = options.gateway();
        return new GatewaySettings(
                gateway,
                Objects.requireNonNull(gateway.name()),
                self.with("host", gateway.host()).with("port", address.getPort()),
                limits(options),
                options.limits().maxControlLineBytes(),
                gateway.tls() == null ? null : new PeerTls(gateway.tls(), host.clock(), host.log()));
    }

    /**
     * Loads the reloadable settings: the certificates.
     *
     * @return the action that applies them
     */
    public Runnable prepare(BrokerOptions options) {
        GatewaySettings changed = settings(options, self, port.address(), host);
        return () -> gateways.apply(changed);
    }

    private static PeerLimits limits(BrokerOptions options) {
        Duration ping = options.timing().pingInterval();
        return new PeerLimits(
                new LinkLimits(
                        options.limits().maxPendingBytes(),
                        Objects.requireNonNullElse(
                                        options.gateway().writeDeadline(),
                                        options.timing().writeDeadline())
                                .toNanos(),
                        true,
                        true),
                (ping.compareTo(PING_INTERVAL_MAX) > 0 ? PING_INTERVAL_MAX : ping).toNanos(),
                options.timing().pingMax(),
                Objects.requireNonNullElse(options.gateway().timeout(), DEFAULT_TIMEOUT)
                        .toNanos());
    }

    /** Starts accepting gateway connections, and connects to the configured clusters. */
    public void start() {
        port.accept(socket -> gateways.opened(socket, null));
        gateways.start();
    }

    /** The gateways. */
    public Gateways gateways() {
        return gateways;
    }

    /** The listen address. */
    public InetSocketAddress address() {
        return port.address();
    }

    /** Closes the port and all connections. */
    @Override
    public void close() {
        port.close();
        gateways.stop();
    }
}
