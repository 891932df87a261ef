package dev.natsbroker.broker.cluster.leaf;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.auth.AuthResult;
import dev.natsbroker.broker.auth.ClientDetails;
import dev.natsbroker.broker.auth.Credentials;
import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.auth.ResponsePermits;
import dev.natsbroker.broker.auth.UserIdentity;
import dev.natsbroker.broker.cluster.PeerConnection;
import dev.natsbroker.broker.cluster.PeerInfo;
import dev.natsbroker.broker.config.ConnectionType;
import dev.natsbroker.broker.config.PermissionOptions;
import dev.natsbroker.broker.config.ResponseOptions;
import dev.natsbroker.broker.config.SubjectRules;
import dev.natsbroker.broker.link.TlsInfo;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.ProtocolError;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A server that has connected to this one. It signs in as a client does, and gets the account of its user. */
final class AcceptedLeafNode extends LeafNode {
    private final String nonce;
    private final ConnectionType type;
    private boolean hasConnected;
    private @Nullable LeafLogin login;

    AcceptedLeafNode(PeerConnection connection, LeafNodes nodes, ConnectionType type) {
        super(connection, nodes);
        this.type = type;
        this.nonce = nodes.newNonce();
    }

    @Override
    boolean isSolicited() {
        return false;
    }

    @Override
    public void opened() {
        connection().send(introduction().with("nonce", nonce).line("INFO"));
    }

    /** What this server says of itself has changed. */
    void sendInfo() {
        if (!isClosing()) {
            connection().send(introduction().line("INFO"));
            connection().flush();
        }
    }

    private PeerInfo introduction() {
        return nodes().introduction().with("client_id", (int) connection().id());
    }

    @Override
    public boolean connectRequired() {
        return !hasConnected;
    }

    @Override
    public void onInfo(byte[] bytes, int offset, int length) {
        // A leaf node has nothing to tell that matters here.
    }

    @Override
    public void onConnect(byte[] bytes, int offset, int length) {
        if (hasConnected) {
            onMalformed("CONNECT from a leaf node that has signed in already");
            return;
        }
        PeerInfo said = read("CONNECT", bytes, offset, length);
        if (said == null) {
            return;
        }
        hasConnected = true;
        decide();
        nodes().authenticator()
                .authenticate(credentials(said))
                .whenComplete((result, failure) -> connection().loop().run(() -> signedIn(said, result, failure)));
    }

    private @Nullable String refusalOf(PeerInfo said) {
        if (!said.text("lang").isEmpty()) {
            return "attempted to connect to leaf node port";
        }
        String origin = Origins.of(said);
        String ofOrigin = Origins.refusalOf(origin);
        if (ofOrigin != null) {
            return ofOrigin;
        }
        if (nodes().isOwnCluster(origin)) {
            return "remote leafnode has same cluster name";
        }
        String minimum = nodes().options().minVersion();
        return minimum != null && Versions.compare(said.text("version"), minimum) < 0
                ? "connection rejected since minimum version required is \"" + minimum + "\""
                : null;
    }

    private Credentials credentials(PeerInfo said) {
        TlsInfo tls = connection().tls();
        return new Credentials(
                said.text("user"),
                said.text("pass"),
                said.text("auth_token"),
                said.text("nkey"),
                said.text("sig"),
                said.text("jwt"),
                null,
                nonce,
                type,
                tls == null ? List.of() : tls.peerCertificates(),
                new ClientDetails(
                        connection().id(),
                        connection().address().getAddress().getHostAddress(),
                        said.text("name"),
                        null,
                        said.text("version"),
                        0));
    }

    private void signedIn(PeerInfo said, @Nullable AuthResult result, @Nullable Throwable failure) {
        decided();
        if (isClosing()) {
            return;
        }
        if (result instanceof AuthResult.Accepted accepted) {
            String refusal = refusalOf(said);
            if (refusal == null) {
                bind(said, accepted.identity());
            } else {
                connection().fail(refusal, CloseReason.WRONG_PORT);
                connection().flush();
            }
        } else {
            String why = result instanceof AuthResult.Rejected rejected ? rejected.reason() : String.valueOf(failure);
            nodes().log().error(connection().label() + "authentication error: " + why);
            connection().fail(ProtocolError.AUTHORIZATION_VIOLATION);
            connection().flush();
        }
    }

    private void bind(PeerInfo said, UserIdentity user) {
        Account account = nodes().account(user.accountName());
        if (account == null) {
            connection().fail(ProtocolError.FAILED_ACCOUNT_REGISTRATION);
            connection().flush();
            return;
        }
        if (!nodes().tryCount(account, account.limits().maxLeafNodes())) {
            connection()
                    .fail(
                            "maximum account active leafnode connections exceeded",
                            CloseReason.MAX_ACCOUNT_CONNECTIONS_EXCEEDED);
            connection().flush();
            return;
        }
        Permissions granted = user.permissions();
        PermissionOptions allowed = granted == null ? PermissionOptions.allowAll() : granted.options();
        SubjectRules wanted = LeafRules.with(allowed.subscribe(), said.texts("deny_pub"));
        connection()
                .send(introduction()
                        .with("connect_info", true)
                        .with("remote_account", account.name())
                        .with("acc_is_sys", account.isSystem())
                        .with("import", allowed.subscribe())
                        .with("export", allowed.publish())
                        .line("INFO"));
        establish(new LeafPeer(
                said,
                Origins.of(said),
                account,
                said.text("remote_account"),
                said.is("is_hub"),
                nodes().options().isolates() || said.is("isolate"),
                new LeafRules(wanted, allowed.publish(), permitsOf(granted), account.isSystem(), said.is("is_hub"))));
        login = new LeafLogin(connection(), nodes(), user);
        checkLogin();
        connection().resumeDecoding();
    }

    private @Nullable ResponsePermits permitsOf(@Nullable Permissions granted) {
        ResponseOptions responses = granted == null ? null : granted.responses();
        return responses == null ? null : new ResponsePermits(responses, nodes().clock()::nanoTime);
    }

    /** Ends the connection unless its user may still be in. */
    void checkLogin() {
        if (login != null && !isClosing()) {
            login.check();
        }
    }

    @Override
    public void ended(CloseReason reason) {
        if (login != null) {
            login.end();
        }
        super.ended(reason);
    }
}
