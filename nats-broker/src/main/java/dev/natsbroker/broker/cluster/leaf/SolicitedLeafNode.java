package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.auth.NKey;
import dev.natsbroker.broker.cluster.PeerConnection;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.config.AccountLimits;
import dev.natsbroker.broker.config.CompressionOptions;
import dev.natsbroker.broker.config.LeafRemoteOptions;
import dev.natsbroker.broker.config.ServerLogin;
import dev.natsbroker.broker.protocol.CloseReason;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** An outbound leaf node connection, on which this server authenticates with the remote server. */
final class SolicitedLeafNode extends LeafNode {
    private static final long OLD_VERSION_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(5);
    /** The account's limit applies to inbound leaf nodes, not to the remotes in this server's own configuration. */
    private static final int NO_LIMIT = -1;

    private final LeafRemote remote;
    private final boolean isWebSocket;
    private final LeafEvents events;
    /** The first INFO of the other server; null before it has arrived. */
    private @Nullable PeerHandshake first;

    /** Whether this server's CONNECT requested to extend the remote server's JetStream. */
    private boolean asksToExtend;
    /** Whether compression has begun, and the other server has yet to repeat its INFO. */
    private boolean awaitsRepeatedInfo;

    SolicitedLeafNode(PeerConnection connection, LeafNodes nodes, LeafRemote remote) {
        super(connection, nodes);
        this.remote = remote;
        this.isWebSocket = remote.url().isWebSocket();
        this.events = new LeafEvents(connection, nodes);
    }

    LeafRemote remote() {
        return remote;
    }

    @Override
    boolean isSolicited() {
        return true;
    }

    @Override
    boolean isWebSocket() {
        return isWebSocket;
    }

    @Override
    public void opened() {
        URI webSocket = remote.webSocket();
        if (remote.beginsWithTls()) {
            remote.startTls(connection);
        } else if (webSocket != null) {
            connection.startWebSocket(webSocket);
        }
    }

    @Override
    public CompressionOptions compressionOptions() {
        return remote.options().compression();
    }

    @Override
    public boolean connectRequired() {
        return false;
    }

    @Override
    public void onConnect(byte[] bytes, int offset, int length) {
        onMalformed("unexpected CONNECT on a solicited leaf node connection");
    }

    @Override
    public void onInfo(byte[] bytes, int offset, int length) {
        PeerHandshake said = read("INFO", bytes, offset, length);
        if (said == null) {
            return;
        }
        if (first == null) {
            first = said;
            introduced(said);
        } else if (awaitsRepeatedInfo) {
            awaitsRepeatedInfo = false;
            signIn(said);
        } else if (peer() == null && said.is("connect_info")) {
            bound(said);
        } else {
            limitAnnounced(said);
        }
        // Listeners of other types advertise addresses, too. An INFO that TLS follows may be forged, and the hub
        // repeats its addresses.
        if (isDecoding() || peer() != null) {
            remote.discovered(said.texts(remote.url().isWebSocket() ? "ws_connect_urls" : "leafnode_urls"));
        }
    }

    private void introduced(PeerHandshake said) {
        // A hub with no_advertise may list no URLs, and an old one promises no second INFO.
        boolean isForLeafNodes =
                said.is("info_on_connect") || !said.texts("leafnode_urls").isEmpty();
        if (said.number("client_id") == 0 || !isForLeafNodes) {
            onMalformed(
                    "This is not a leaf node port: use the port of the remote server's leafnodes block, usually 7422");
        } else if (remote.webSocket() == null
                && connection.tls() == null
                && (said.is("tls_required") || remote.wantsTls())) {
            decide(); // what follows is encrypted
            remote.startTls(connection);
        } else {
            negotiate(said);
        }
    }

    @Override
    public void secured() {
        decided();
        PeerHandshake said = first;
        URI webSocket = remote.webSocket();
        if (said != null) {
            negotiate(said);
        } else if (webSocket != null) {
            connection.startWebSocket(webSocket);
        }
    }

    private void negotiate(PeerHandshake said) {
        awaitsRepeatedInfo = connection.compression().negotiate(said, PeerHandshake.empty(), true);
        if (!awaitsRepeatedInfo) {
            signIn(said);
        }
    }

    private void signIn(PeerHandshake said) {
        LeafRemoteOptions options = remote.options();
        ServerLogin login = remote.url().login();
        asksToExtend = nodes.extension().asks(remote);
        PeerHandshake self = asksToExtend ? JetStreamExtension.ask(nodes.self(), remote.account()) : nodes.self();
        PeerHandshake connect = withLimits(self)
                .withLogin(login)
                .with("auth_token", login == null || login.password() != null ? "" : login.user())
                .with("remote_account", remote.account().name())
                .with("is_hub", options.hub())
                .with("isolate", options.requestsIsolation())
                .with("deny_pub", options.denyImports());
        NKey key = remote.key();
        if (key != null) {
            byte[] signature = key.sign(said.text("nonce").getBytes(StandardCharsets.US_ASCII));
            connect = connect.with(
                            "sig", Base64.getUrlEncoder().withoutPadding().encodeToString(signature))
                    .with("jwt", remote.jwt())
                    .with("nkey", remote.jwt().isEmpty() ? key.publicKey() : "");
        }
        connection.send(connection.compression().addToConnect(connect).line("CONNECT"));
        connection.flush();
        if (!said.is("info_on_connect") && !isClosing()) {
            bound(said);
        }
    }

    private void bound(PeerHandshake said) {
        String origin = LeafPeer.clusterIn(said);
        String rejection = LeafPeer.rejectionOfCluster(origin);
        if (rejection != null) {
            connection.fail(rejection, CloseReason.PROTOCOL_VIOLATION);
            return;
        }
        LeafRemoteOptions options = remote.options();
        JetStreamExtension extension = nodes.extension();
        boolean isExtended = extension.answered(said, remote.account(), asksToExtend);
        List<String> apart = extension.keptApart(remote.account(), isExtended);
        nodes.tryCount(remote.account(), NO_LIMIT);
        events.bound(remote.account());
        establish(new LeafPeer(
                said,
                origin,
                remote.account(),
                said.text("remote_account"),
                !options.hub(),
                options.isolates() || nodes.options().isolates(),
                isExtended,
                LeafRules.ofSolicited(said, options, apart, remote.account())));
        refresh(); // it missed any change made before it was registered as established
    }

    @Override
    void refresh() {
        limitPayload(AccountLimits.UNLIMITED);
        super.refresh();
    }

    /** The subjects that cross are fixed at authentication, so a change of the extension request requires a new connection. */
    void reviewExtension() {
        if (!isClosing() && asksToExtend != nodes.extension().asks(remote)) {
            connection.logInfo("Connecting again " + (asksToExtend ? "without extending" : "to extend") + " JetStream");
            connection.requestClose(CloseReason.AUTHENTICATION_EXPIRED);
        }
    }

    @Override
    public void handshakeTimedOut() {
        String problem = "Stale Leaf Node Connection - Closing";
        if (awaitsRepeatedInfo) { // before CONNECT, the hub would log an -ERR as a failed login
            connection.closeFor(CloseReason.STALE_CONNECTION, problem);
        } else {
            connection.fail(problem, CloseReason.STALE_CONNECTION);
        }
    }

    @Override
    public void onError(byte[] bytes, int offset, int length) {
        super.onError(bytes, offset, length);
        String text = new String(bytes, offset, length, StandardCharsets.UTF_8);
        if (text.contains("remote leafnode has same cluster name")) {
            postpone(LeafNodes.LONG_PAUSE_NANOS);
        } else if (text.contains("minimum version required")) {
            postpone(OLD_VERSION_PAUSE_NANOS);
        } else if (text.contains("Loop detected")) {
            postpone(LeafNodes.LONG_PAUSE_NANOS);
            connection.close(CloseReason.DUPLICATE_ROUTE);
        }
    }

    @Override
    public void ended(CloseReason reason) {
        events.ended(reason);
        super.ended(reason);
    }

    @Override
    void postpone(long nanos) {
        remote.postpone(nanos);
    }
}
