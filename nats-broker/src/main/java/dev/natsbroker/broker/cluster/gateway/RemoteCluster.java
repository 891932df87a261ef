package dev.natsbroker.broker.cluster.gateway;

import dev.natsbroker.broker.cluster.DialerFactory;
import dev.natsbroker.broker.cluster.GatewayReplies;
import dev.natsbroker.broker.cluster.Hashes;
import dev.natsbroker.broker.cluster.PeerSocket;
import dev.natsbroker.broker.cluster.ServerPool;
import dev.natsbroker.broker.config.ServerLogin;
import dev.natsbroker.broker.config.ServerUrl;
import dev.natsbroker.broker.text.UrlAuthority;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A remote cluster and the outbound connection to it. Owned by the loop of {@link Gateways}, unless a method says otherwise. */
final class RemoteCluster extends ServerPool {
    /** The number of attempts to reach a cluster that is not configured; the same as for a discovered route. */
    private static final int IMPLICIT_ATTEMPTS = 3600;

    private static final long RECONNECT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Gateways gateways;
    private final String name;
    private final String shortName;
    private final boolean isConfigured;
    private volatile @Nullable OutboundGateway connection;

    /**
     * Creates a remote cluster.
     *
     * @param urls some of its servers
     * @param isConfigured whether it is in the configuration; if not, it was discovered by gossip or by an inbound connection
     */
    RemoteCluster(Gateways gateways, DialerFactory dialers, String name, List<ServerUrl> urls, boolean isConfigured) {
        super(urls, dialers, RECONNECT_NANOS, gateways.options().connectBackoff());
        this.gateways = gateways;
        this.name = name;
        this.shortName = Hashes.shortName(name, GatewayReplies.NAME_LENGTH);
        this.isConfigured = isConfigured;
    }

    // ---- any thread ----

    String name() {
        return name;
    }

    /** The short name of the cluster in reply subjects. */
    String shortName() {
        return shortName;
    }

    boolean isConfigured() {
        return isConfigured;
    }

    /** Its servers, as {@code host:port}. */
    List<String> addresses() {
        return urls().stream()
                .map(url -> UrlAuthority.join(url.host(), url.port()))
                .toList();
    }

    /** The connection; null before the handshake is complete. */
    @Nullable
    OutboundGateway connection() {
        return connection;
    }

    void connection(@Nullable OutboundGateway established) {
        connection = established;
    }

    /** Adds servers from gossip, which may be incomplete. While there is a connection, the cluster announces its servers itself. */
    void hearOf(List<String> told) {
        if (connection == null) {
            learn(Stream.concat(addresses().stream(), told.stream()).toList());
        }
    }

    /** Replaces the discovered servers. */
    void learn(List<String> addresses) {
        ServerLogin login = url().login();
        replaceDiscovered(addresses.stream()
                .filter(RemoteCluster::isAddress)
                .map(address -> ServerUrl.parse(address).withLogin(login))
                .toList());
    }

    /** Whether an advertised address is valid; one invalid entry must not close the connection. */
    static boolean isAddress(String text) {
        try {
            ServerUrl.parse(text);
            return true;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    // ---- the dialer ----

    @Override
    public void connected(PeerSocket socket) {
        gateways.opened(socket, this);
    }

    @Override
    protected boolean reportFailure(int attempts, String why) {
        String text = "Error connecting to " + (isConfigured ? "explicit" : "implicit") + " gateway \"" + name + "\" ("
                + url() + ") at attempt " + attempts + ": " + why;
        if (isConfigured || attempts == 1) {
            gateways.log().write(dialer().levelOfFailure(), text);
        } else {
            gateways.log().debug(text);
        }
        boolean goesOn = isConfigured || attempts < IMPLICIT_ATTEMPTS;
        if (!goesOn) {
            gateways.gaveUp(this);
        }
        return goesOn;
    }
}
