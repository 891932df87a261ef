package dev.natsbroker.broker.server.cluster;

import dev.natsbroker.broker.auth.ConnectionAdmission;
import dev.natsbroker.broker.auth.PasswordChecks;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerHost;
import dev.natsbroker.broker.cluster.PeerStatistics;
import dev.natsbroker.broker.cluster.PeerTraffic;
import dev.natsbroker.broker.cluster.gateway.GatewayEvents;
import dev.natsbroker.broker.cluster.gateway.GatewayFigures;
import dev.natsbroker.broker.cluster.gateway.Gateways;
import dev.natsbroker.broker.cluster.leaf.ClosedLeafNode;
import dev.natsbroker.broker.cluster.leaf.JetStreamExtension;
import dev.natsbroker.broker.cluster.leaf.JetStreamExtension.Eligibility;
import dev.natsbroker.broker.cluster.leaf.LeafFigures;
import dev.natsbroker.broker.cluster.leaf.LeafNodes;
import dev.natsbroker.broker.cluster.leaf.LeafWatcher;
import dev.natsbroker.broker.cluster.route.PeerConfigurations;
import dev.natsbroker.broker.cluster.route.RouteEvents;
import dev.natsbroker.broker.cluster.route.RouteFigures;
import dev.natsbroker.broker.cluster.route.Routes;
import dev.natsbroker.broker.cluster.route.SharedConfiguration;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.config.ClusterOptions;
import dev.natsbroker.broker.config.GatewayOptions;
import dev.natsbroker.broker.config.LeafNodeOptions;
import dev.natsbroker.broker.config.LeafRemoteOptions;
import dev.natsbroker.broker.config.TlsOptions;
import dev.natsbroker.broker.jetstream.cluster.ClusterNode;
import dev.natsbroker.broker.jetstream.peer.LinkRoundTrips;
import dev.natsbroker.broker.jetstream.peer.Topology;
import dev.natsbroker.broker.jwt.AccountChange;
import dev.natsbroker.broker.message.LeafOrigin;
import dev.natsbroker.broker.message.LinkSink;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.monitoring.BrokerView;
import dev.natsbroker.broker.monitoring.JetStreamView;
import dev.natsbroker.broker.monitoring.ServersView;
import dev.natsbroker.broker.monitoring.TlsPort;
import dev.natsbroker.broker.routing.MatchCache;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.ServerLog;
import dev.natsbroker.broker.server.clients.ClientService;
import dev.natsbroker.broker.server.clients.ConnectUrls;
import dev.natsbroker.broker.server.service.ClientAddresses;
import dev.natsbroker.broker.server.service.Environment;
import dev.natsbroker.broker.server.service.ServerConfiguration;
import dev.natsbroker.broker.server.service.ServerContext;
import dev.natsbroker.broker.server.service.Service;
import dev.natsbroker.broker.subject.Subjects;
import dev.natsbroker.broker.transport.TlsSetup;
import dev.natsbroker.broker.websocket.WebSocketListener;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Manages the connections to other servers: routes, gateways and leaf nodes. A standalone server has none until a reload adds a leaf node remote. */
public final class ClusterService implements RouteEvents, GatewayEvents, ServersView, LinkRoundTrips, Service {
    /** In the INFO of routes: the name of a server that has joined the JetStream cluster of its hub, or is about to. */
    private static final String EXTENDS_FIELD = "jvm_extends";

    private final BrokerView broker;
    private final ClientService clients;
    private final PeerHost host;
    private final JetStreamExtension extension;
    private final @Nullable Routes routes;
    private final LeafNodes leafNodes;
    private final @Nullable Gateways gateways;
    /** Where other clusters reach this server. */
    private volatile List<String> ownGatewayUrls = List.of();

    private volatile List<String> othersGatewayUrls = List.of();

    /**
     * Opens the configured ports.
     *
     * @param admission the rules that authenticate leaf nodes
     * @param passwords runs slow checks of passwords
     * @param clients learn the addresses of the other servers
     */
    public ClusterService(
            ServerContext server,
            Supplier<ConnectionAdmission> admission,
            PasswordChecks passwords,
            ClientService clients) {
        Environment environment = server.environment();
        BrokerOptions options = server.options();
        this.broker = server.view();
        this.clients = clients;
        this.host = new PeerHost(
                broker.accounts(),
                server.network(),
                environment.clock(),
                server.log(),
                environment.random(),
                broker.clients()::nextId,
                passwords);
        this.extension = new JetStreamExtension(broker::options, this::eligibility, this::leafOrigin, server.log());
        this.routes = options.cluster().enabled() ? openRoutes() : null;
        this.leafNodes = openLeafNodes(admission);
        this.gateways = options.gateway().enabled() ? openGateways() : null;
        if (gateways != null && routes != null) {
            routes.gatewayReplies(gateways.replies());
        }
    }

    /**
     * Loads the certificates and credentials of the connections to other servers, as a start does.
     *
     * @throws IllegalArgumentException if one cannot be used
     */
    public static void check(BrokerOptions options, BrokerClock clock, ServerLog log) {
        for (TlsPort port : List.of(TlsPort.CLUSTER, TlsPort.GATEWAY, TlsPort.LEAFNODE)) {
            TlsOptions tls = port.tlsIn(options);
            if (tls != null) {
                TlsSetup.withoutInfo(tls, clock, log);
            }
        }
        for (GatewayOptions.Remote remote : options.gateway().remotes()) {
            TlsOptions tls = remote.tls();
            if (tls != null) {
                TlsSetup.withoutInfo(tls, clock, log);
            }
        }
        LeafNodes.checkRemotes(options, clock);
    }

    /** Reports the leaf nodes that connect and disconnect. */
    public void watchLeafNodes(LeafWatcher watcher) {
        leafNodes.watch(watcher);
    }

    /** Accepts leaf nodes at the WebSocket port, too, if this server accepts any. */
    public void acceptLeafNodesAt(WebSocketListener webSocket) {
        if (leafNodes.address() != null) {
            webSocket.acceptLeafNodes(leafNodes::accept);
        }
    }

    private Routes openRoutes() {
        ClusterOptions cluster = broker.options().cluster();
        Routes opened = new Routes(broker.options(), self(), host, this);
        broker.accounts().watch(opened::accountAdded);
        broker.accounts().watchRemovals(opened::accountRemoved);
        ServerLog log = host.log();
        log.info("Listening for route connections on "
                + ClientAddresses.withPort(cluster.host(), opened.address().getPort()));
        log.info("Cluster name is " + opened.clusterName());
        return opened;
    }

    private LeafNodes openLeafNodes(Supplier<ConnectionAdmission> admission) {
        LeafNodeOptions options = broker.options().leafNodes();
        LeafNodes opened =
                new LeafNodes(broker.options(), self(), host, admission, this::clusterName, this::clusterId, extension);
        InetSocketAddress address = opened.address();
        if (address != null) {
            host.log()
                    .info("Listening for leafnode connections on "
                            + ClientAddresses.withPort(options.host(), address.getPort()));
        }
        return opened;
    }

    private Gateways openGateways() {
        GatewayOptions options = broker.options().gateway();
        Gateways opened = new Gateways(broker.options(), self(), host, this);
        broker.accounts().watch(opened::accountAdded);
        broker.accounts().watchRemovals(opened::accountRemoved);
        host.log().info("Gateway name is " + options.name());
        host.log()
                .info("Listening for gateways connections on "
                        + ClientAddresses.withPort(
                                options.host(), opened.address().getPort()));
        return opened;
    }

    /** The handshake data that this server sends to all other servers. */
    private PeerHandshake self() {
        BrokerOptions options = broker.options();
        return PeerHandshake.empty()
                .with("server_id", broker.serverId())
                .with("server_name", broker.serverName())
                .with("version", broker.compatibleVersion())
                .withTraces()
                .with("go", "java" + Runtime.version().feature())
                .with(PeerHandshake.VERIFIES_SENDERS, true)
                .with(PeerHandshake.TAKES_PACKS, true)
                .with(PeerHandshake.COUNTS_RETRIES, true)
                .withAlways("headers", !options.limits().noHeaderSupport())
                .with("max_payload", options.limits().maxPayloadBytes());
    }

    @Override
    public void start() {
        BrokerOptions options = broker.options();
        if (routes != null) {
            advertise(routes);
            routes.inform(info -> info.with(PeerConfigurations.RELEASE_FIELD, broker.productVersion()));
            routes.share(SharedConfiguration.digestsOf(options));
            if (!options.leafNodes().noAdvertise()) { // nats-server accepts exactly one
                routes.inform(info -> info.with(
                        "leafnode_urls", ownLeafNodeUrls().stream().limit(1).toList()));
            }
            if (options.extendsJetStream() && eligibility() != Eligibility.OTHER_CLUSTER) {
                routes.inform(info -> info.with(EXTENDS_FIELD, broker.serverName()));
            }
            routes.start();
        }
        if (gateways != null) {
            ownGatewayUrls = ClientAddresses.of(
                    options.gateway().advertise(),
                    options.gateway().host(),
                    gateways.address().getPort());
            if (routes != null) {
                routes.inform(info -> info.with("gateway_url", ownGatewayUrls.get(0)));
            }
            gateways.start();
        }
        leafNodes.start(ownLeafNodeUrls());
    }

    /** Tells clients and other servers where clients reach this server, or withdraws that. */
    private void advertise(Routes opened) {
        ConnectUrls urls = clients.urls();
        ConnectUrls.Addresses own = broker.options().cluster().noAdvertise() || broker.isLameDuck()
                ? urls.withdrawOwn()
                : urls.advertiseOwn(broker);
        opened.inform(info -> info.with("connect_urls", own.standard()).with("ws_connect_urls", own.webSocket()));
    }

    private List<String> ownLeafNodeUrls() {
        LeafNodeOptions options = broker.options().leafNodes();
        InetSocketAddress address = leafNodeAddress();
        return address == null ? List.of() : ClientAddresses.of(options.advertise(), options.host(), address.getPort());
    }

    @Override
    public Runnable prepareReload(ServerConfiguration next) {
        BrokerOptions options = next.options();
        List<Runnable> changes = new ArrayList<>();
        if (routes != null) {
            BrokerOptions before = broker.options();
            if (options.cluster().noAdvertise() != before.cluster().noAdvertise()
                    || !Objects.equals(
                            options.identity().clientAdvertise(),
                            before.identity().clientAdvertise())) {
                Routes opened = routes;
                changes.add(() -> advertise(opened));
                changes.add(clients::announce);
            }
            changes.add(routes.prepare(options));
        }
        if (gateways != null) {
            changes.add(gateways.prepare(options));
        }
        changes.add(leafNodes.prepare(options));
        return () -> changes.forEach(Runnable::run);
    }

    @Override
    public Runnable prepareAccounts(ServerConfiguration next, AccountChange change) {
        return () -> leafNodes.accountsChanged(change.accounts());
    }

    /** Called after a reload of the configuration, but not after an update of an account. */
    public void reloaded() {
        leafNodes.forgetLearnedLimits();
        if (routes != null) {
            routes.share(SharedConfiguration.digestsOf(broker.options()));
            routes.forgetLostServers(); // an operator has no other way to say that a server is gone
        }
    }

    /** A server with an empty store follows its neighbors: its disk may have been replaced. */
    private Eligibility eligibility() {
        ClusterNode node = jetStreamCluster();
        if (node != null && node.hasCluster()) {
            return node.isExtension() ? Eligibility.MAY_JOIN : Eligibility.OTHER_CLUSTER;
        }
        if (routes == null) {
            return Eligibility.MAY_JOIN;
        }
        if (!routes.said(EXTENDS_FIELD).containsAll(routedServers(true))) {
            return Eligibility.OTHER_CLUSTER;
        }
        return 1 + routedServers(false).size() > configuredServers() / 2 ? Eligibility.MAY_JOIN : Eligibility.UNKNOWN;
    }

    private @Nullable ClusterNode jetStreamCluster() {
        JetStreamView jetStream = broker.jetStream();
        return jetStream == null ? null : jetStream.cluster();
    }

    /** What a JetStream cluster has to know of the other servers in order to bootstrap. */
    public Topology topology() {
        BrokerOptions options = broker.options();
        boolean hasGateways = options.gateway().enabled();
        String name = placementName(options);
        return new Topology(
                name,
                Math.max(serversMin(options), configuredServers()),
                1 + routedServers(false).size(),
                routedServers(true),
                hasGateways ? gatewayState(name) : Topology.Gateways.NONE,
                extension.awaitsHub());
    }

    /** A leaf node without a cluster is known by its own name, as on its connection to the hub. */
    private String placementName(BrokerOptions options) {
        return Objects.requireNonNullElse(
                options.gateway().enabled() ? options.gateway().name() : clusterName(), broker.serverName());
    }

    private LeafOrigin leafOrigin() {
        int connected = 1 + routedServers(true).size();
        int configured = routes == null ? 1 : Math.max(2, configuredServers());
        return new LeafOrigin(placementName(broker.options()), connected, Math.max(connected, configured));
    }

    /** The topology before the ports for other servers are open. */
    public static Topology topologyOf(BrokerOptions options) {
        return new Topology("", serversMin(options), 0, Set.of(), Topology.Gateways.NONE, options.extendsJetStream());
    }

    /** A seed without routes of its own waits for another server: it may have lost its disk, and must not bootstrap a second cluster. */
    private static int serversMin(BrokerOptions options) {
        return options.gateway().enabled() ? 1 : 2;
    }

    private Topology.Gateways gatewayState(String own) {
        Set<String> connected = gateways(false).outbound().keySet();
        boolean areAll = broker.options().gateway().remotes().stream()
                .allMatch(remote -> remote.name().equals(own) || connected.contains(remote.name()));
        boolean isAlone = connected.isEmpty() && routedServers(false).isEmpty();
        return areAll && !isAlone ? Topology.Gateways.ALL_CONNECTED : Topology.Gateways.SOME_MISSING;
    }

    /** How many servers the configured routes lead to, as far as that is known. */
    private int configuredServers() {
        return routes == null ? 0 : routes.configuredServers();
    }

    /** See {@link Routes#servers}. */
    private Set<String> routedServers(boolean withReplicas) {
        return routes == null ? Set.of() : routes.servers(withReplicas);
    }

    @Override
    public CompletableFuture<Void> roundTripOnRoutes() {
        return routes == null ? CompletableFuture.completedFuture(null) : routes.roundTrip();
    }

    @Override
    public CompletableFuture<Void> roundTripOnGateways() {
        return gateways == null ? CompletableFuture.completedFuture(null) : gateways.roundTrip();
    }

    @Override
    public CompletableFuture<Void> finishReads() {
        return CompletableFuture.allOf(broker.loops().stream()
                .map(loop -> CompletableFuture.runAsync(() -> {}, loop::tryExecute))
                .toArray(CompletableFuture[]::new));
    }

    /** Notifies the other servers that this one is shutting down, so that they send no clients here. */
    @Override
    public void enterLameDuckMode() {
        clients.urls().withdrawOwn();
        if (routes != null) {
            routes.inform(info -> info.with("ldm", true));
        }
    }

    @Override
    public void clientUrlsChanged(List<String> urls, List<String> webSocketUrls) {
        ConnectUrls.Addresses others = broker.options().cluster().noAdvertise()
                ? ConnectUrls.Addresses.NONE
                : new ConnectUrls.Addresses(urls, webSocketUrls);
        if (clients.urls().advertiseOthers(others)) {
            clients.announce();
        }
        if (!broker.options().leafNodes().noAdvertise()) {
            leafNodes.advertiseWebSockets(webSocketUrls);
        }
    }

    @Override
    public void leafNodeUrlsChanged(List<String> urls) {
        if (!broker.options().leafNodes().noAdvertise()) {
            leafNodes.advertise(urls);
        }
    }

    @Override
    public void gatewayUrlsChanged(List<String> urls) {
        othersGatewayUrls = urls;
        if (gateways != null) {
            gateways.urlsChanged();
        }
    }

    @Override
    public void clusterHeard(String name, List<String> urls) {
        if (gateways != null) {
            gateways.heard(name, urls);
        } else {
            host.log()
                    .error("Received information about gateway " + Subjects.quote(name)
                            + ", but gateway is not configured: what clients publish here does not reach that cluster."
                            + " Give all servers of a cluster a gateway block");
        }
    }

    @Override
    public List<String> gatewayUrls() {
        return Stream.concat(ownGatewayUrls.stream(), othersGatewayUrls.stream())
                .distinct()
                .toList();
    }

    @Override
    public boolean isTaken(String serverName) {
        return broker.options().hasJetStreamCluster()
                && (serverName.equals(broker.serverName())
                        || routedServers(false).contains(serverName));
    }

    @Override
    public void clusterFound(String name, List<String> urls) {
        if (routes != null) {
            routes.sendInfo(newsOf(name, urls));
        }
    }

    @Override
    public List<PeerHandshake> otherClusters() {
        List<PeerHandshake> news = new ArrayList<>();
        if (gateways != null) {
            gateways.known().forEach((name, urls) -> news.add(newsOf(name, urls)));
        }
        return news;
    }

    private PeerHandshake newsOf(String cluster, List<String> urls) {
        return PeerHandshake.empty()
                .with("server_id", "GW" + broker.serverId())
                .with("server_name", broker.serverName())
                .with("gateway", cluster)
                .with("gateway_urls", urls)
                .with("gateway_cmd", 1);
    }

    @Override
    public @Nullable LinkSink linkForReply(Message reply, MatchCache receivers) {
        return routes == null ? null : routes.linkForReply(reply, receivers);
    }

    @Override
    public void clusterNamed(String name) {
        clients.announce();
        leafNodes.refresh();
    }

    @Override
    public void clusterIdChanged() {
        leafNodes.refresh();
    }

    private @Nullable String clusterId() {
        return routes == null ? "" : routes.clusterId();
    }

    @Override
    public @Nullable InetSocketAddress clusterAddress() {
        return routes == null ? null : routes.address();
    }

    @Override
    public @Nullable InetSocketAddress leafNodeAddress() {
        return leafNodes.address();
    }

    @Override
    public @Nullable String clusterName() {
        return routes == null ? broker.options().cluster().name() : routes.clusterName();
    }

    @Override
    public List<RouteFigures> routes(boolean withSubscriptions) {
        return routes == null ? List.of() : routes.figures(withSubscriptions);
    }

    @Override
    public List<String> missingServers() {
        return routes == null ? List.of() : routes.missingServers();
    }

    @Override
    public List<PeerConfigurations.Difference> configurationDifferences() {
        return routes == null ? List.of() : routes.configurationDifferences();
    }

    @Override
    public void connectRoutesNow() {
        if (routes != null) {
            routes.connectNow();
        }
    }

    @Override
    public List<LeafFigures> leafNodes(boolean withSubscriptions) {
        return leafNodes.figures(withSubscriptions);
    }

    @Override
    public List<LeafRemoteOptions> unconnectedRemotes() {
        return leafNodes.unconnectedRemotes();
    }

    @Override
    public GatewayFigures gateways(boolean withSubscriptions) {
        return gateways == null ? GatewayFigures.NONE : gateways.figures(withSubscriptions);
    }

    @Override
    public @Nullable InetSocketAddress gatewayAddress() {
        return gateways == null ? null : gateways.address();
    }

    @Override
    public PeerTraffic traffic() {
        return host.statistics().traffic();
    }

    @Override
    public PeerStatistics statistics() {
        return host.statistics();
    }

    @Override
    public List<ClosedLeafNode> closedLeafNodes() {
        return leafNodes.closed();
    }

    @Override
    public long slowPeers() {
        return host.statistics().slow().total();
    }

    @Override
    public long stalePeers() {
        return host.statistics().stale().total();
    }

    @Override
    public void close() {
        if (gateways != null) {
            gateways.close();
        }
        leafNodes.close();
        if (routes != null) {
            routes.close();
        }
    }
}
