package dev.natsbroker.broker.cluster.gateway;

import dev.natsbroker.broker.cluster.Dialer;
import dev.natsbroker.broker.cluster.GatewayReplies;
import dev.natsbroker.broker.cluster.Hashes;
import dev.natsbroker.broker.cluster.PeerSocket;
import dev.natsbroker.broker.config.ServerLogin;
import dev.natsbroker.broker.config.ServerUrl;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Another cluster, and the connection by which messages go there. Owned by the loop of {@link Gateways}, but for what says otherwise. */
final class RemoteCluster implements Dialer.Target {
    /** So often a cluster is tried that nobody has configured; as long as a server of the own one. */
    private static final int IMPLICIT_ATTEMPTS = 3600;

    private final Gateways gateways;
    private final String name;
    private final String shortName;
    private final boolean isConfigured;
    private final List<ServerUrl> configured;
    private final Dialer dialer;
    private volatile List<ServerUrl> urls;
    private volatile ServerUrl current;
    private volatile @Nullable OutboundGateway connection;
    private boolean isConnected;

    /**
     * Another cluster.
     *
     * @param urls some of its servers
     * @param isConfigured whether the configuration names it; if not, another cluster has told of it, or it has connected
     */
    RemoteCluster(Gateways gateways, String name, List<ServerUrl> urls, boolean isConfigured) {
        this.gateways = gateways;
        this.name = name;
        this.shortName = Hashes.shortName(name, GatewayReplies.NAME_LENGTH);
        this.isConfigured = isConfigured;
        this.configured = List.copyOf(urls);
        this.urls = configured;
        this.current = urls.get(0);
        this.dialer = gateways.dialer(this);
    }

    Dialer dialer() {
        return dialer;
    }

    // ---- any thread ----

    String name() {
        return name;
    }

    /** The name of the cluster within reply subjects. */
    String shortName() {
        return shortName;
    }

    boolean isConfigured() {
        return isConfigured;
    }

    /** The server that was connected to last. */
    ServerUrl url() {
        return current;
    }

    /** Its servers, as {@code host:port}. */
    List<String> addresses() {
        return urls.stream().map(url -> url.host() + ":" + url.port()).toList();
    }

    /** The connection; null before both servers know each other. */
    @Nullable
    OutboundGateway connection() {
        return connection;
    }

    void connection(@Nullable OutboundGateway established) {
        connection = established;
    }

    /** Others have told of its servers. They may know fewer, and while there is a connection the cluster tells of them itself. */
    void hearOf(List<String> told) {
        if (connection == null) {
            learn(Stream.concat(addresses().stream(), told.stream()).toList());
        }
    }

    /** These are its servers, beside the configured ones. */
    void learn(List<String> addresses) {
        List<ServerUrl> all = new ArrayList<>(configured);
        ServerLogin login = current.login();
        for (String address :
                addresses.stream().filter(RemoteCluster::isAddress).toList()) {
            ServerUrl url = ServerUrl.parse(address).withLogin(login);
            if (all.stream().noneMatch(known -> known.isAt(url))) {
                all.add(url);
            }
        }
        urls = List.copyOf(all);
    }

    /** Whether what another server has told is of use; one bad entry must not cost the connection. */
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
    public String host() {
        return current.host();
    }

    @Override
    public int port() {
        return current.port();
    }

    @Override
    public boolean isConnected() {
        return isConnected;
    }

    @Override
    public void connected(PeerSocket socket) {
        gateways.opened(socket, this);
    }

    /** There is a socket, or there is none any more. */
    void connected(boolean nowConnected) {
        isConnected = nowConnected;
        if (!nowConnected) {
            next();
            dialer.restart();
        }
    }

    @Override
    public boolean failed(int attempts, String why) {
        String text = "Error connecting to " + (isConfigured ? "explicit" : "implicit") + " gateway \"" + name + "\" ("
                + current + ") at attempt " + attempts + ": " + why;
        if (isConfigured || attempts == 1) {
            gateways.log().error(text);
        } else {
            gateways.log().debug(text);
        }
        next();
        boolean goesOn = isConfigured || attempts < IMPLICIT_ATTEMPTS;
        if (!goesOn) {
            gateways.gaveUp(this);
        }
        return goesOn;
    }

    /** The other servers have their turn, too. */
    private void next() {
        List<ServerUrl> all = urls;
        current = all.get((all.indexOf(current) + 1) % all.size());
    }
}
