package dev.natsbroker.broker.cluster.gateway;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.PeerConnection;
import dev.natsbroker.broker.cluster.PeerFigures;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.RemoteInterest;
import dev.natsbroker.broker.cluster.UnknownAccounts;
import dev.natsbroker.broker.config.ServerLogin;
import dev.natsbroker.broker.link.LinkRole;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.QueueRetry;
import dev.natsbroker.broker.message.TracedConnection;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.PeerInterest;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** An outbound gateway connection, which sends the messages of this server's clients to another cluster. */
final class OutboundGateway extends Gateway {
    private final RemoteCluster cluster;
    private final Map<String, GatewayLink> links = new ConcurrentHashMap<>();
    private final UnknownAccounts unknown = new UnknownAccounts(connection);
    private volatile @Nullable PeerHandshake peer;
    private volatile boolean takesHeaders;
    private volatile QueueRetry queueRetry = QueueRetry.UNKNOWN;
    private volatile int rank;

    OutboundGateway(PeerConnection connection, Gateways gateways, RemoteCluster cluster) {
        super(connection, gateways);
        this.cluster = cluster;
    }

    RemoteCluster cluster() {
        return cluster;
    }

    @Override
    public void opened() {
        // The remote server sends its INFO first.
    }

    @Override
    public boolean connectRequired() {
        return false;
    }

    @Override
    public void onConnect(byte[] bytes, int offset, int length) {
        onMalformed("unexpected CONNECT on an outbound gateway connection");
    }

    @Override
    public void onInfo(byte[] bytes, int offset, int length) {
        PeerHandshake said = read("INFO", bytes, offset, length);
        if (said == null) {
            return;
        }
        if (peer == null) {
            introduced(said);
        } else if (said.number("gateway_cmd") == Gateways.GOSSIP) {
            gateways.heard(said.text("gateway"), said.texts("gateway_urls"));
        } else if (said.number("gateway_cmd") == 0) {
            cluster.learn(said.texts("gateway_urls"));
        }
    }

    private void introduced(PeerHandshake said) {
        connection.named(said.serverName());
        String name = said.text("gateway");
        if (!name.equals(cluster.name())) {
            connection.fail(
                    "Connection from " + Subjects.quote(gateways.name()) + " rejected, wanted to connect to "
                            + Subjects.quote(cluster.name()) + ", this is " + Subjects.quote(name),
                    CloseReason.WRONG_PORT);
            return;
        }
        if (rejectsName(said)) {
            return;
        }
        if (!said.is("gateway_iom")) {
            gateways.log()
                    .warn(
                            connection.label() + "gateway " + Subjects.quote(name)
                                    + " does not offer gateway_iom, and receives only the subjects that it announces: update its servers");
        }
        takesHeaders = said.is("headers");
        queueRetry = said.queueRetry();
        peer = said;
        ServerLogin login = cluster.url().login() == null
                ? gateways.options().login()
                : cluster.url().login();
        connection.send(gateways.credentials(cluster, login).line("CONNECT"));
        connection.send(gateways.introduction().line("INFO"));
        cluster.learn(said.texts("gateway_urls"));
        cluster.connection(this);
        gateways.ranksChanged();
        connection.established(LinkRole.GATEWAY, said.serverId(), said.serverName());
        connection.ping();
        connection.flush();
        connection.logInfo(
                "Outbound gateway connection to " + Subjects.quote(name) + " (" + said.serverId() + ") registered");
    }

    @Override
    public void onPong() {
        super.onPong();
        gateways.ranksChanged();
    }

    // ---- interest of the remote cluster ----

    @Override
    public void onInterest(PeerInterest interest) {
        GatewayLink link = find(interest);
        if (link == null) {
            unknown.set(nameOf(interest), interest);
        } else {
            link.remote().set(interest);
        }
    }

    @Override
    public void onInterestEnded(PeerInterest interest) {
        // It may be in either: this loop learns only later that an account was added or removed.
        String account = nameOf(interest);
        unknown.remove(account, interest);
        GatewayLink link = links.get(account);
        if (link != null) {
            link.remote().remove(interest);
        }
    }

    @Override
    public void onAccountInterest(byte[] account, boolean isWanted) {
        String name = new String(account, StandardCharsets.UTF_8);
        GatewayLink link = links.get(name);
        if (!isWanted) { // queue groups are always announced and withdrawn individually
            unknown.take(name).stream().filter(kept -> kept.queue() != null).forEach(this::onInterest);
            if (link != null) {
                link.remote().clearPlain();
            }
        }
    }

    private @Nullable GatewayLink find(PeerInterest interest) {
        Account account = gateways.accounts().find(nameOf(interest));
        return account == null ? null : linkOf(account);
    }

    private static String nameOf(PeerInterest interest) {
        byte[] name = interest.account();
        return name == null ? "" : new String(name, StandardCharsets.UTF_8);
    }

    /** The outbound link of an account. Any thread. */
    GatewayLink linkOf(Account account) {
        return links.computeIfAbsent(account.name(), missing -> newLink(account));
    }

    private GatewayLink newLink(Account account) {
        return new GatewayLink(
                this, account, gateways.name(), gateways.recentInterest(account), gateways.replyPrefix());
    }

    /** Handles a new account, or one that was removed from the configuration and added again as a new instance. */
    void renew(Account account) {
        GatewayLink known = links.get(account.name());
        if (known != null && known.account() != account && !account.isRemoved()) {
            GatewayLink made = newLink(account);
            links.put(account.name(), made);
            known.remote().moveTo(made.remote());
        }
        unknown.take(account.name()).forEach(this::onInterest);
    }

    /** Lets go of a removed account. The remote cluster's interest is retained, because the account may be added again. */
    void removed(Account account) {
        GatewayLink known = links.get(account.name());
        if (known != null && known.account() == account) {
            links.remove(account.name());
            known.remote().moveTo(unknown);
        }
    }

    @Override
    public void ended(CloseReason reason) {
        links.values().forEach(GatewayLink::end);
        links.clear();
        unknown.clear();
        gateways.ended(this);
    }

    // ---- any thread ----

    /** Whether the remote server supports headers. */
    boolean takesHeaders() {
        return takesHeaders;
    }

    QueueRetry queueRetry() {
        return queueRetry;
    }

    TracedConnection traced() {
        return connection.traced(ConnectionKind.GATEWAY, peer);
    }

    /** The number of remote clusters that are nearer than this one. */
    int rank() {
        return rank;
    }

    void rank(int nearer) {
        rank = nearer;
    }

    /** The statistics for monitoring; null before the handshake is complete. */
    @Nullable
    PeerFigures figures(boolean withSubscriptions) {
        PeerHandshake said = peer;
        List<RemoteInterest> announced =
                links.values().stream().map(GatewayLink::remote).toList();
        return said == null ? null : connection.figures(said, announced, withSubscriptions);
    }
}
