package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.auth.AuthResult;
import dev.natsbroker.broker.auth.AuthResult.Refusal;
import dev.natsbroker.broker.auth.Authenticator;
import dev.natsbroker.broker.auth.ClientDetails;
import dev.natsbroker.broker.auth.Credentials;
import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.auth.ResponsePermits;
import dev.natsbroker.broker.auth.UserIdentity;
import dev.natsbroker.broker.auth.UserLimits;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.link.TlsInfo;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.SignedUser;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.ConnectOptions;
import dev.natsbroker.broker.protocol.ProtocolError;
import dev.natsbroker.broker.routing.RouteCache;
import dev.natsbroker.broker.runtime.Timers;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Who the client is: credentials, the account that it is bound to, and what it may do there. Owned by the connection's event
 * loop; a password check that takes long runs elsewhere while the connection waits.
 */
final class Login {
    private static final int NONCE_BYTES = 11;

    private final ClientSession session;
    private final ClientConnection connection;
    private final Clients clients;
    private final LoopContext loop;
    private Authenticator authenticator;
    private @Nullable String nonce;
    private Timers.@Nullable Timer timeout;
    private Timers.@Nullable Timer expiry;
    private Account account;
    private RouteCache routes;
    private volatile @Nullable UserIdentity identity;
    /** The name that a client gave which was turned away: monitoring shows who tried. */
    private volatile @Nullable String refusedName;

    /** Read by publishers' threads as well, which have to see what a reload forbids. */
    private volatile @Nullable Permissions permissions;

    private volatile @Nullable ResponsePermits responsePermits;
    private @Nullable PublishPermissionCache publishCache;
    private boolean bound;
    private boolean deciding;
    private boolean counted;

    Login(ClientSession session, ClientConnection connection, Clients clients, LoopContext loop) {
        this.session = session;
        this.connection = connection;
        this.clients = clients;
        this.loop = loop;
        this.authenticator = connection.settings().authenticator();
        this.account = clients.accounts().defaultAccount();
        this.routes = loop.router().cacheOf(account);
    }

    /** Prepares what INFO says: the nonce, and whether the client is in without credentials. */
    void begin() {
        if (authenticator.nonceRequired()) {
            byte[] random = new byte[NONCE_BYTES];
            clients.random().nextBytes(random);
            nonce = Base64.getUrlEncoder().withoutPadding().encodeToString(random);
        }
        UserIdentity anonymous = authenticator.anonymousIdentity();
        if (anonymous != null) {
            bind(anonymous);
        }
    }

    /** Starts the time that the client has to send its credentials. */
    void startTimeout() {
        if (!bound) {
            timeout = loop.timers().after(connection.settings().authTimeoutNanos(), () -> {
                session.fail(ProtocolError.AUTHENTICATION_TIMEOUT);
                connection.flush();
            });
        }
    }

    @Nullable
    String nonce() {
        return nonce;
    }

    /** Whether the client may do more than CONNECT. */
    boolean isBound() {
        return bound;
    }

    /** Whether a check is under way; nothing is decoded meanwhile. */
    boolean isDeciding() {
        return deciding;
    }

    /** Checks the credentials of a CONNECT; the session goes on when the answer is there. */
    void decide(ConnectOptions options) {
        Credentials credentials = credentials(options);
        if (options.accountGiven()) {
            refusedName = credentials.displayName();
            reject("authentication error - " + logUser(), Refusal.CREDENTIALS);
            return;
        }
        CompletableFuture<AuthResult> answer =
                authenticator.authenticate(credentials).toCompletableFuture();
        if (answer.isDone() && !answer.isCompletedExceptionally()) {
            decided(options, credentials, answer.join());
            return;
        }
        deciding = true;
        answer.whenComplete((result, failure) -> loop.tryExecute(() -> {
            deciding = false;
            if (!connection.isClosing()) {
                decided(options, credentials, failure == null ? result : unanswered(failure));
                connection.resumeDecoding();
            }
        }));
    }

    private static AuthResult unanswered(Throwable failure) {
        return new AuthResult.Rejected("authentication error - nobody could decide: " + failure);
    }

    private Credentials credentials(ConnectOptions options) {
        TlsInfo tls = connection.tls();
        return new Credentials(
                options.user(),
                options.pass(),
                options.authToken(),
                options.nkey(),
                options.sig(),
                options.jwt(),
                options.proxySig(),
                nonce,
                connection.type(),
                tls == null ? List.of() : tls.peerCertificates(),
                new ClientDetails(
                        connection.id(),
                        connection.ip(),
                        options.name(),
                        options.lang(),
                        options.version(),
                        options.protocol()));
    }

    private void decided(ConnectOptions options, Credentials credentials, AuthResult result) {
        if (result instanceof AuthResult.Accepted accepted) {
            if (bind(accepted.identity())) {
                session.admitted(options);
            }
        } else if (result instanceof AuthResult.Rejected rejected) {
            refusedName = credentials.displayName();
            tellService(rejected);
            reject(rejected.reason(), rejected.refusal());
        }
    }

    private void tellService(AuthResult.Rejected rejected) {
        String name = rejected.serviceAccount();
        Account asked = name == null ? null : clients.accounts().find(name);
        if (asked != null) {
            ClosedClient client = new ClosedClient(
                    connection.snapshot(false),
                    CloseReason.AUTHENTICATION_FAILURE,
                    clients.clock().now());
            clients.watcher().refusedByService(client, asked, rejected.reason());
        }
    }

    private void reject(String reason, Refusal refusal) {
        switch (refusal) {
            case REVOKED -> session.fail(ProtocolError.AUTHENTICATION_REVOKED);
            case ACCOUNT_ENDED -> session.fail(ProtocolError.ACCOUNT_EXPIRED);
            case CREDENTIALS -> violation(reason, CloseReason.AUTHENTICATION_FAILURE);
            case PROXY_NOT_TRUSTED -> violation(reason, CloseReason.PROXY_NOT_TRUSTED);
            case PROXY_REQUIRED -> violation(reason, CloseReason.PROXY_REQUIRED);
        }
    }

    private void violation(String reason, CloseReason closeReason) {
        clients.log().error(connection.label() + reason);
        session.fail(ProtocolError.AUTHORIZATION_VIOLATION, closeReason);
    }

    private boolean bind(UserIdentity user) {
        release();
        Account target = clients.accounts().require(user.accountName());
        if (!target.tryConnect()) {
            session.fail(ProtocolError.MAX_ACCOUNT_CONNECTIONS);
            return false;
        }
        counted = true;
        account = target;
        routes = loop.router().cacheOf(target);
        identity = user;
        usePermissions(user.permissions());
        bound = true;
        loop.timers().cancel(timeout);
        awaitExpiry();
        return true;
    }

    /** Ends the session on the date that the user's credentials name, if they name one. */
    private void awaitExpiry() {
        loop.timers().cancel(expiry);
        long expires = TimeUnit.SECONDS.toNanos(userLimits().expiresSeconds());
        if (expires != 0 && !connection.isClosing()) {
            expiry = loop.timers().towards(expires, () -> {
                if (clients.clock().epochNanos() < expires) {
                    awaitExpiry();
                } else {
                    session.fail(
                            userLimits().endsWithAccount()
                                    ? ProtocolError.ACCOUNT_EXPIRED
                                    : ProtocolError.AUTHENTICATION_EXPIRED);
                    connection.flush();
                }
            });
        }
    }

    private void usePermissions(@Nullable Permissions ofUser) {
        Permissions granted = account.restrict(ofUser);
        permissions = granted;
        publishCache = granted == null ? null : new PublishPermissionCache(granted);
        responsePermits = granted == null || granted.responses() == null
                ? null
                : new ResponsePermits(granted.responses(), clients.clock()::nanoTime);
    }

    private void release() {
        if (counted) {
            counted = false;
            account.disconnect();
        }
    }

    void end() {
        loop.timers().cancel(timeout);
        loop.timers().cancel(expiry);
        release();
    }

    /** The configuration was reloaded: a user that is gone or changed is turned away, changed permissions are taken over. */
    void settingsChanged() {
        authenticator = connection.settings().authenticator();
        UserIdentity known = identity;
        if (!bound || known == null) {
            return;
        }
        UserIdentity now = authenticator.find(known);
        if (now == null) {
            reject("authentication no longer valid - " + logUser(), authenticator.refusalOf(known));
            connection.flush();
        } else {
            identity = now;
            usePermissions(now.permissions());
            awaitExpiry();
        }
    }

    /** The account that the client is bound to. */
    Account account() {
        return account;
    }

    /** This loop's way to the receivers of the account. */
    RouteCache routes() {
        return routes;
    }

    /** What the client may do, or null if there are no restrictions. */
    @Nullable
    Permissions permissions() {
        return permissions;
    }

    /** The limit for one message under the server's and the account's limits. */
    int maxPayload(int serverMax) {
        int accountMax =
                UserLimits.smaller(account.limits().maxPayload(), userLimits().maxPayload());
        return accountMax < 0 ? serverMax : Math.min(serverMax, accountMax);
    }

    /** The limit for the subscriptions of this connection under those of the account and the user; -1 for none. */
    int maxSubscriptions() {
        return UserLimits.smaller(
                account.limits().maxSubscriptions(), userLimits().maxSubscriptions());
    }

    UserLimits userLimits() {
        UserIdentity known = identity;
        return known == null ? UserLimits.NONE : known.limits();
    }

    boolean mayPublish(Permissions granted, byte[] subject, int offset, int length) {
        PublishPermissionCache cache = publishCache;
        boolean allowed =
                cache != null ? cache.mayPublish(subject, offset, length) : granted.mayPublish(subject, offset, length);
        ResponsePermits permits = responsePermits;
        return allowed || (permits != null && permits.use(subject, offset, length));
    }

    /** Whether {@code message} may be delivered. Called on publishers' threads. */
    boolean mayReceive(Message message, Subscription subscription) {
        Permissions granted = permissions;
        return granted == null
                || !granted.hasSubscribeDeny()
                || granted.mayReceive(
                        message.shownBuffer(), message.shownOffset(), message.shownLength(), subscription.queue());
    }

    /** Remembers a reply subject that the client may now publish to. Called on publishers' threads. */
    void replyReceived(Message message) {
        ResponsePermits permits = responsePermits;
        if (permits != null) {
            permits.allow(message.buffer(), message.replyOffset(), message.replyLength());
        }
    }

    /** The name that monitoring shows, or null. */
    @Nullable
    String userName() {
        UserIdentity known = identity;
        String refused = refusedName;
        return refused != null || known == null ? refused : known.name();
    }

    /** The public key of the proxy that vouched for the client, or null. */
    @Nullable
    String proxy() {
        UserIdentity known = identity;
        return known == null ? null : known.proxy();
    }

    /** What the user's token says; null outside of operator mode. */
    @Nullable
    SignedUser signed() {
        UserIdentity known = identity;
        return known == null ? null : known.signed();
    }

    String accountName() {
        return account.name();
    }

    /** The user as log lines name it. */
    String logUser() {
        UserIdentity known = identity;
        return known == null || known.name() == null ? "User \"N/A\"" : known.logName();
    }
}
