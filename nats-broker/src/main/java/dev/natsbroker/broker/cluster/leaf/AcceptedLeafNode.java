package dev.natsbroker.broker.cluster.leaf;

import static dev.natsbroker.broker.auth.UserLimits.smaller;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.IndirectPublishing;
import dev.natsbroker.broker.auth.AuthResult;
import dev.natsbroker.broker.auth.AuthResult.Rejection;
import dev.natsbroker.broker.auth.Authentication;
import dev.natsbroker.broker.auth.ClientDetails;
import dev.natsbroker.broker.auth.Credentials;
import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.auth.PermissionsHeader;
import dev.natsbroker.broker.auth.ResponsePermits;
import dev.natsbroker.broker.auth.UserIdentity;
import dev.natsbroker.broker.cluster.PeerConnection;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.config.AccountLimits;
import dev.natsbroker.broker.config.CompressionOptions;
import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.link.TlsInfo;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.ProtocolError;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.routing.Router;
import dev.natsbroker.broker.routing.VerifiedSender;
import dev.natsbroker.broker.runtime.HeapBudget;
import dev.natsbroker.broker.runtime.HeapPlan;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** An inbound leaf node connection. It authenticates like a client, and gets the account, permissions and limits of its user. */
final class AcceptedLeafNode extends LeafNode implements Authentication.Peer {
    private static final int NONCE_LENGTH = 15;
    private static final Pattern VERSION = Pattern.compile("v?(\\d{1,6})\\.(\\d{1,6})\\.(\\d{1,6}).*");

    private final String nonce;
    private final ConnectionType type;
    private final Authentication authentication;
    private final LeafEvents events;
    /** The leaf node's CONNECT; empty until it has arrived. */
    private PeerHandshake said = PeerHandshake.empty();
    /** The permissions that were sent to the leaf node, which enforces them itself. */
    private @Nullable Permissions announced;

    private @Nullable VerifiedSender sender;
    private int maxSubscriptions = AccountLimits.UNLIMITED;

    AcceptedLeafNode(PeerConnection connection, LeafNodes nodes, ConnectionType type) {
        super(connection, nodes);
        this.type = type;
        this.nonce = nodes.host().randomName(NONCE_LENGTH);
        this.authentication = new Authentication(
                this,
                nodes.admission(),
                connection.loop().timers(),
                nodes.host().clock());
        this.events = new LeafEvents(connection, nodes);
    }

    @Override
    boolean isSolicited() {
        return false;
    }

    @Override
    boolean isWebSocket() {
        return type == ConnectionType.LEAFNODE_WS;
    }

    @Override
    public void opened() {
        connection.send(greeting().line("INFO"));
    }

    private PeerHandshake greeting() {
        return connection.compression().addToInfo(introduction().with("nonce", nonce));
    }

    @Override
    public CompressionOptions compressionOptions() {
        return nodes.compression();
    }

    @Override
    public boolean allowsInfoFirst() {
        return connection.compression().isNegotiable();
    }

    /** Sends this server's INFO after it has changed. */
    void sendInfo() {
        if (!isClosing()) {
            connection.send(introduction().line("INFO"));
            connection.flush();
        }
    }

    @Override
    PeerHandshake introduction() {
        return withLimits(nodes.introduction()).with("client_id", (int) connection.id());
    }

    @Override
    public boolean connectRequired() {
        return peer() == null;
    }

    @Override
    public boolean isDecoding() {
        return super.isDecoding() && !authentication.isLoggingIn();
    }

    @Override
    @Nullable
    UserIdentity user() {
        return authentication.identity();
    }

    @Override
    int maxSubscriptions() {
        return maxSubscriptions;
    }

    @Override
    public void onInfo(byte[] bytes, int offset, int length) {
        if (!connectRequired()) {
            limitAnnounced(
                    Objects.requireNonNullElse(PeerHandshake.read(bytes, offset, length), PeerHandshake.empty()));
            return;
        }
        PeerHandshake info = read("INFO", bytes, offset, length);
        if (info != null) {
            connection.compression().negotiate(info, greeting(), false);
        }
    }

    @Override
    public void onConnect(byte[] bytes, int offset, int length) {
        if (!connectRequired()) {
            onMalformed("CONNECT from a leaf node that is already authenticated");
            return;
        }
        PeerHandshake read = read("CONNECT", bytes, offset, length);
        if (read != null) {
            said = read;
            connection.compression().connected(read);
            authentication.logIn();
        }
    }

    private @Nullable String rejection() {
        if (!said.text("lang").isEmpty()) {
            return "attempted to connect to leaf node port";
        }
        String origin = LeafPeer.clusterIn(said);
        String ofOrigin = LeafPeer.rejectionOfCluster(origin);
        if (ofOrigin != null) {
            return ofOrigin;
        }
        if (nodes.isOwnCluster(origin)) {
            return "remote leafnode has same cluster name";
        }
        String minimum = nodes.options().minVersion();
        return minimum != null && compareVersions(said.text("version"), minimum) < 0
                ? "connection rejected since minimum version required is \"" + minimum + "\""
                : null;
    }

    /** Compares two versions such as {@code 2.15.1}; an invalid version counts as the oldest. */
    private static int compareVersions(String one, String other) {
        Matcher a = VERSION.matcher(one);
        Matcher b = VERSION.matcher(other);
        if (!a.matches() || !b.matches()) {
            return Boolean.compare(a.matches(), b.matches());
        }
        for (int i = 1; i <= 3; i++) {
            int difference = Integer.compare(Integer.parseInt(a.group(i)), Integer.parseInt(b.group(i)));
            if (difference != 0) {
                return difference;
            }
        }
        return 0;
    }

    @Override
    public Credentials credentials() {
        TlsInfo tls = connection.tls();
        return new Credentials(
                said.text("user"),
                said.text("pass"),
                said.text("auth_token"),
                said.text("nkey"),
                said.text("sig"),
                said.text("jwt"),
                said.text("proxy_sig"),
                nonce,
                type,
                tls == null ? List.of() : tls.peerCertificates(),
                new ClientDetails(
                        connection.id(),
                        connection.address().getAddress().getHostAddress(),
                        said.text("name"),
                        null,
                        said.text("version"),
                        said.number("protocol"),
                        tls == null ? null : tls.details()));
    }

    @Override
    public void admitted(UserIdentity user) {
        String rejection = rejection();
        Account account = nodes.host().accounts().find(user.accountName());
        if (rejection != null) {
            connection.fail(rejection, CloseReason.WRONG_PORT);
        } else if (account == null) {
            connection.fail(ProtocolError.FAILED_ACCOUNT_REGISTRATION);
        } else if (!nodes.tryCount(account, account.limits().maxLeafNodes())) {
            connection.fail(
                    "maximum account active leafnode connections exceeded",
                    CloseReason.MAX_ACCOUNT_CONNECTIONS_EXCEEDED);
        } else {
            bind(user, account);
        }
    }

    private void bind(UserIdentity user, Account account) {
        Permissions granted = user.permissions();
        announced = granted == null ? null : granted.in(account.aliases());
        useLimits(user, account);
        useIdentity(user, account);
        PermissionOptions allowed = announced == null ? PermissionOptions.allowAll() : announced.options();
        // Such a leaf node is not told that it may not publish, so it must not be invited to return messages.
        boolean mayOnlyRespond = announced != null
                && announced.responses() != null
                && allowed.publish().allow() == null;
        boolean isExtended = nodes.extension().agrees(said, account);
        connection.send(JetStreamExtension.addTo(introduction(), isExtended)
                .with("connect_info", true)
                .with("remote_account", account.name())
                .with("acc_is_sys", account.isSystem())
                .with("import", allowed.subscribe())
                .with("export", allowed.publish())
                .with(PeerHandshake.COUNTS_RETRIES, !mayOnlyRespond)
                .line("INFO"));
        establish(new LeafPeer(
                said,
                LeafPeer.clusterIn(said),
                account,
                said.text("remote_account"),
                said.is("is_hub"),
                nodes.options().isolates() || said.is("isolate"),
                false,
                LeafRules.ofAccepted(
                        said,
                        announced,
                        ResponsePermits.of(announced, nodes.host().clock(), budgetOfPermits()),
                        nodes.extension().keptApart(account, isExtended),
                        account)));
        events.loggedIn(said, user);
        refresh(); // it missed any change made before it was registered as established
    }

    private void useLimits(UserIdentity user, Account account) {
        AccountLimits ofAccount = account.limits();
        limitPayload(smaller(ofAccount.maxPayload(), user.limits().maxPayload()));
        maxSubscriptions = smaller(
                nodes.maxSubscriptions(),
                smaller(ofAccount.maxSubscriptions(), user.limits().maxSubscriptions()));
    }

    private void useIdentity(UserIdentity user, Account account) {
        connection.throttle().limit(account, user);
        sender = VerifiedSender.ofLeafNode(account, user.verified());
    }

    /** Drops only the message: closing the connection would cut off all clients of the leaf node for what one of them did. */
    @Override
    @Nullable
    Message admit(Message message, Account account) {
        Permissions permissions = announced;
        if (permissions == null) {
            return message;
        }
        byte[] denied = IndirectPublishing.deniedForLeafNode(permissions, account, message);
        if (denied != null) {
            String text = "Publish Violation - the reply subject or schedule subject " + Subjects.quote(denied)
                    + " of a message needs the permission to publish there";
            connection.refused(Level.ERROR, RefusalCause.PUBLISH_DENIED.of(text).in(account.name()));
            return null;
        }
        Message restricted = PermissionsHeader.LEAF_NODE.addTo(message, permissions, nodes.maxPayload());
        if (restricted != message && !hasSpace(restricted)) {
            String text = "Dropped the request " + Subjects.quote(message.subjectText())
                    + ": with the permissions of the leaf node it exceeds max_payload";
            connection.refused(
                    Level.ERROR, RefusalCause.MESSAGE_TOO_LARGE.of(text).in(account.name()));
            return null;
        }
        return restricted;
    }

    /** A message without space for the header gets none: rejecting it would disconnect all clients of the leaf node. */
    @Override
    Message withSender(Message message, Router router) {
        Message verified = Objects.requireNonNull(sender).applyTo(message, router);
        return hasSpace(verified) ? verified : super.withSender(message, router);
    }

    /** A nats-server behind a route or gateway would pass a larger message on to a leaf node, which closes its connection for it. */
    private boolean hasSpace(Message enlarged) {
        return enlarged.bodyLength() <= nodes.maxPayload() || !nodes.hasRoutesOrGateways();
    }

    @Override
    void refresh() {
        authentication.refresh();
        UserIdentity user = user();
        LeafPeer peer = peer();
        if (user != null && peer != null) {
            useLimits(user, peer.account());
        }
        super.refresh();
    }

    /** A leaf node receives its permissions only when it authenticates, so it must reconnect to get new ones. */
    @Override
    public void readmitted(UserIdentity user) {
        Account account = Objects.requireNonNull(peer()).account();
        useLimits(user, account);
        useIdentity(user, account);
        if (!Permissions.areSame(announced, user.permissions())) {
            connection.logInfo("The permissions of " + user.logName() + " have changed: the leaf node must reconnect");
            connection.close(CloseReason.AUTHENTICATION_FAILURE);
        } else if (maxSubscriptions >= 0 && subscriptionCount() > maxSubscriptions) {
            connection.fail(ProtocolError.MAX_SUBSCRIPTIONS.text(), CloseReason.MAX_SUBSCRIPTIONS_EXCEEDED);
        }
    }

    @Override
    public void rejected(AuthResult.Rejected result) {
        Rejection rejection = result.rejection();
        events.rejected(said, credentials().displayName(), result);
        connection.fail(rejection.error().text(), rejection.closeReason(), result.refusal());
    }

    @Override
    public void resume() {
        connection.resumeDecoding();
    }

    @Override
    public void caught(Throwable failure) {
        connection.caught(failure);
    }

    @Override
    public void onLoop(Runnable task) {
        connection.loop().tryExecute(task);
    }

    @Override
    public void ended(CloseReason reason) {
        authentication.end();
        events.ended(reason);
        super.ended(reason);
    }

    /** They are replaced with the rules and never closed, so they have a small budget of their own. */
    private static HeapBudget budgetOfPermits() {
        return new HeapBudget(HeapPlan.leafNodePermits());
    }
}
