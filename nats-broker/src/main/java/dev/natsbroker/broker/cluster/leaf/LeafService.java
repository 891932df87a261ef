package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.auth.ConnectionAdmission;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerHost;
import dev.natsbroker.broker.cluster.PeerLimits;
import dev.natsbroker.broker.cluster.PeerPort;
import dev.natsbroker.broker.config.AccountLimits;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.LeafNodeOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.link.LinkLimits;
import dev.natsbroker.broker.transport.BindFailedException;
import dev.natsbroker.broker.transport.Network;
import dev.natsbroker.broker.transport.TlsSetup;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The leaf node listener and the connections to the configured remotes. */
public final class LeafService implements AutoCloseable {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(2);

    private final @Nullable PeerPort port;
    private final PeerHost host;
    private final LeafNodes nodes;
    private final LeafRemotes remotes;

    private LeafService(@Nullable PeerPort port, PeerHost host, LeafNodes nodes, LeafRemotes remotes) {
        this.port = port;
        this.host = host;
        this.nodes = nodes;
        this.remotes = remotes;
    }

    /**
     * Binds the listener, if one is configured; connections are accepted and solicited once {@link #start} is called.
     *
     * @param self the INFO fields that this server sends to all other servers
     * @param admission supplies the current admission, which is replaced on each change
     * @param cluster the name of this server's cluster; null for a standalone server
     * @throws BindFailedException if the address cannot be listened on
     * @throws IllegalArgumentException if a configured file or key is invalid
     */
    public static LeafService open(
            BrokerOptions options,
            PeerHandshake self,
            Accounts accounts,
            Network network,
            PeerHost host,
            Supplier<ConnectionAdmission> admission,
            Supplier<@Nullable String> cluster,
            JetStreamExtension extension) {
        LeafNodeOptions leafs = options.leafNodes();
        PeerPort port = leafs.port() == 0 ? null : PeerPort.open(leafs.host(), leafs.port(), network);
        String domain = options.jetStream().domain();
        PeerHandshake info = self.with("host", leafs.host())
                .with("port", port == null ? 0 : port.address().getPort())
                .with("jetstream", options.jetStream().enabled())
                .with("domain", domain == null ? "" : domain);
        int maxSubscriptions = options.limits().maxSubscriptions();
        LeafNodes nodes = new LeafNodes(
                host,
                accounts,
                network.contexts(),
                network,
                new LeafSettings(
                        leafs,
                        info,
                        admission,
                        cluster,
                        options.cluster().enabled(),
                        extension,
                        limits(options),
                        options.limits().maxControlLineBytes(),
                        options.limits().maxPayloadBytes(),
                        maxSubscriptions > 0 ? maxSubscriptions : AccountLimits.UNLIMITED),
                tlsOfPort(options, host));
        return new LeafService(port, host, nodes, new LeafRemotes(options, nodes, accounts));
    }

    private static @Nullable TlsSetup tlsOfPort(BrokerOptions options, PeerHost host) {
        TlsOptions tls = options.leafNodes().tls();
        return tls == null ? null : new TlsSetup(tls, false, host.clock(), host.log());
    }

    /**
     * Loads the reloadable settings: certificates, compression and remotes.
     *
     * @return the action that applies them
     */
    public Runnable prepare(BrokerOptions options) {
        TlsSetup ofPort = tlsOfPort(options, host);
        List<RemoteSetup> wanted = remotes.load(options);
        return () -> {
            nodes.use(ofPort);
            nodes.refresh();
            remotes.apply(wanted);
            nodes.reloadCompression(options.leafNodes().compression());
            nodes.followExtension();
        };
    }

    private static PeerLimits limits(BrokerOptions options) {
        Duration timeout = Objects.requireNonNullElse(options.leafNodes().authTimeout(), DEFAULT_TIMEOUT);
        return new PeerLimits(
                new LinkLimits(
                        options.limits().maxPendingBytes(),
                        Objects.requireNonNullElse(
                                        options.leafNodes().writeDeadline(),
                                        options.timing().writeDeadline())
                                .toNanos(),
                        true,
                        true),
                options.timing().pingInterval().toNanos(),
                options.timing().pingMax(),
                timeout.toNanos());
    }

    /**
     * Starts accepting leaf nodes, and connects to the configured remotes.
     *
     * @param addresses where leaf nodes reach this server
     */
    public void start(List<String> addresses) {
        nodes.start(addresses);
        remotes.start();
        nodes.followExtension();
        if (port != null) {
            port.accept(socket -> nodes.opened(socket, null));
        }
    }

    /** The connections. */
    public LeafNodes nodes() {
        return nodes;
    }

    /** The listen address; null without a listener. */
    public @Nullable InetSocketAddress address() {
        return port == null ? null : port.address();
    }

    /** Closes the port and all connections. */
    @Override
    public void close() {
        if (port != null) {
            port.close();
        }
        remotes.stop();
        nodes.stop();
    }
}
