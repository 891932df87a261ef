package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.auth.ConnectionAdmission;
import dev.natsbroker.broker.auth.CredentialsFile;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerHost;
import dev.natsbroker.broker.cluster.PeerLimits;
import dev.natsbroker.broker.cluster.PeerPort;
import dev.natsbroker.broker.config.AccountLimits;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.LeafNodeOptions;
import dev.natsbroker.broker.config.LeafRemoteOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.link.LinkLimits;
import dev.natsbroker.broker.transport.BindFailedException;
import dev.natsbroker.broker.transport.Network;
import dev.natsbroker.broker.transport.TlsDialer;
import dev.natsbroker.broker.transport.TlsSetup;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The leaf node listener and the connections to the configured remotes. */
public final class LeafService implements AutoCloseable {
    private static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(2);

    private final @Nullable PeerPort port;
    private final PeerHost host;
    private final LeafNodes nodes;
    private final List<LeafRemote> remotes;

    private LeafService(@Nullable PeerPort port, PeerHost host, LeafNodes nodes, List<LeafRemote> remotes) {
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
        return new LeafService(
                port,
                host,
                nodes,
                leafs.remotes().stream()
                        .map(remote -> remote(nodes, remote, accounts, host))
                        .toList());
    }

    private static @Nullable TlsSetup tlsOfPort(BrokerOptions options, PeerHost host) {
        TlsOptions tls = options.leafNodes().tls();
        return tls == null ? null : new TlsSetup(tls, false, host.clock(), host.log());
    }

    private static TlsDialer tlsOf(LeafRemoteOptions remote, PeerHost host) {
        return new TlsDialer(Objects.requireNonNullElseGet(remote.tls(), TlsOptions::defaults), host.clock());
    }

    /**
     * Loads the reloadable settings: certificates and compression.
     *
     * @return the action that applies them
     */
    public Runnable prepare(BrokerOptions options) {
        TlsSetup ofPort = tlsOfPort(options, host);
        Map<LeafRemote, TlsDialer> ofRemotes = new HashMap<>();
        // A reload that adds, removes or moves a remote has already been rejected.
        for (int i = 0; i < remotes.size(); i++) {
            ofRemotes.put(remotes.get(i), tlsOf(options.leafNodes().remotes().get(i), host));
        }
        return () -> {
            nodes.use(ofPort);
            nodes.refresh();
            ofRemotes.forEach(LeafRemote::use);
            nodes.reloadCompression(options.leafNodes(), remotes);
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

    private static LeafRemote remote(LeafNodes nodes, LeafRemoteOptions options, Accounts accounts, PeerHost host) {
        String name = Objects.requireNonNullElse(options.account(), Account.DEFAULT_NAME);
        Account account = accounts.find(name);
        if (account == null) {
            throw new IllegalArgumentException("leafnodes remote " + options.urls() + ": there is no account \"" + name
                    + "\"; define it in accounts");
        }
        return new LeafRemote(nodes, options, account, credentials(options.credentials()), tlsOf(options, host));
    }

    private static @Nullable CredentialsFile credentials(@Nullable Path file) {
        if (file == null) {
            return null;
        }
        try {
            return CredentialsFile.parse(Files.readString(file));
        } catch (IOException | IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "leafnodes credentials " + file + " cannot be used: " + e.getMessage(), e);
        }
    }

    /**
     * Starts accepting leaf nodes, and connects to the configured remotes.
     *
     * @param addresses where leaf nodes reach this server
     */
    public void start(List<String> addresses) {
        nodes.start(remotes, addresses);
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
        nodes.stop();
    }
}
