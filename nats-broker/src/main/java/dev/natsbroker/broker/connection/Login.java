package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.IndirectPublishing;
import dev.natsbroker.broker.account.ResponseWatcher;
import dev.natsbroker.broker.auth.AuthResult;
import dev.natsbroker.broker.auth.AuthResult.Rejection;
import dev.natsbroker.broker.auth.Authentication;
import dev.natsbroker.broker.auth.ClientDetails;
import dev.natsbroker.broker.auth.ConnectionAdmission;
import dev.natsbroker.broker.auth.Credentials;
import dev.natsbroker.broker.auth.LoginProof;
import dev.natsbroker.broker.auth.LoginRequirements;
import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.auth.PermissionsHeader;
import dev.natsbroker.broker.auth.ResponsePermits;
import dev.natsbroker.broker.auth.UserIdentity;
import dev.natsbroker.broker.auth.UserLimits;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.link.TlsInfo;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.PartitionGroups;
import dev.natsbroker.broker.message.SignedUser;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.ConnectOptions;
import dev.natsbroker.broker.protocol.ProtocolError;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.routing.MatchCache;
import dev.natsbroker.broker.routing.Router;
import dev.natsbroker.broker.routing.VerifiedSender;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.runtime.Timers;
import dev.natsbroker.broker.subject.RoutedSubjects;
import dev.natsbroker.broker.subject.ServerSubjects;
import dev.natsbroker.broker.subject.Subjects;
import dev.natsbroker.broker.subject.SystemQueue;
import java.util.Base64;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A client's side of its {@link Authentication}: the account that it is bound to, and its permissions there. The client is not counted until
 * it is admitted. Owned by the connection's event loop.
 */
public final class Login implements Authentication.Peer {
    private static final int NONCE_BYTES = 11;

    /** How long a client may wait for the hash of its password beyond the authentication timeout. */
    private static final long PASSWORD_WAIT_NANOS = TimeUnit.SECONDS.toNanos(30);

    private static final long PASSWORD_WAIT_STEP_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final ClientProtocol session;
    private final ClientConnection connection;
    private final Clients clients;
    private final LoopContext loop;
    private final Authentication authentication;
    private @Nullable String nonce;
    private Timers.@Nullable Timer timeout;
    private Account account;
    private MatchCache matchCache;
    /** The user name that a rejected client sent, so that monitoring can show it. */
    private volatile @Nullable String refusedName;
    /** The user whose JWT a client presented before an auth callout rejected it. */
    private volatile @Nullable UserIdentity refusedEntry;

    /** Also read by publishers' threads, which must see the permissions of a reload. */
    private volatile @Nullable Permissions permissions;

    private volatile @Nullable ResponsePermits responsePermits;
    private @Nullable PublishPermissionCache publishCache;
    private @Nullable VerifiedSender sender;
    private boolean bound;

    /** Creates the login of a client that is not authenticated yet. */
    public Login(ClientProtocol session, ClientConnection connection, Clients clients, LoopContext loop) {
        this.session = session;
        this.connection = connection;
        this.clients = clients;
        this.loop = loop;
        this.authentication = new Authentication(this, clients.admission(), loop.timers(), clients.clock());
        this.account = clients.accounts().defaultAccount();
        this.matchCache = loop.router().cacheOf(account);
    }

    /** The current authentication requirements of the client's port. */
    public LoginRequirements requirements() {
        ConnectionAdmission admission = clients.admission().get();
        return connection.isAtConsole()
                ? admission.requirementsOfConsole()
                : admission.requirementsOf(connection.type());
    }

    /** Generates the nonce for INFO, if one is needed. */
    void prepareNonce() {
        if (requirements().nonceRequired()) {
            byte[] random = new byte[NONCE_BYTES];
            clients.random().nextBytes(random);
            nonce = Base64.getUrlEncoder().withoutPadding().encodeToString(random);
        }
    }

    @Nullable
    String nonce() {
        return nonce;
    }

    /** Starts the authentication timeout; on a port without authentication, admits the client immediately. */
    void begin() {
        if (requirements().authRequired()) {
            startTimeout(0);
        } else {
            authentication.logIn();
        }
    }

    private void startTimeout(long delayNanos) {
        loop.timers().cancel(timeout);
        timeout = loop.timers().after(delayNanos + connection.settings().authTimeoutNanos(), this::timeOutAfterReads);
    }

    /** A busy loop reads its sockets first, in which the CONNECT may have waited. */
    private void timeOutAfterReads() {
        Timers.Timer expired = timeout;
        long now = clients.clock().nanoTime();
        loop.executeNext(() -> {
            if (timeout == expired && !connection.isClosing()) {
                timedOut(now);
            }
        });
    }

    /** A client that waits for the server has not been late. One that has closed its output has probably given up. */
    private void timedOut(long sinceNanos) {
        if (awaitsPasswordCheck()
                && !connection.inbound().hasEnded()
                && clients.clock().nanoTime() - sinceNanos < PASSWORD_WAIT_NANOS) {
            timeout = loop.timers().after(PASSWORD_WAIT_STEP_NANOS, () -> timedOut(sinceNanos));
            return;
        }
        ProtocolError error = ProtocolError.AUTHENTICATION_TIMEOUT;
        RefusalCause cause = isDeciding() ? RefusalCause.LOGIN_UNDECIDED : error.cause();
        connection.fail(error, error.closeReason(), cause.of(error.text()));
        connection.flush();
    }

    /** Whether the client is authenticated, and so may send operations other than CONNECT. */
    boolean isBound() {
        return bound;
    }

    /** Whether authentication is in progress; nothing is decoded meanwhile. */
    public boolean isDeciding() {
        return authentication.isLoggingIn();
    }

    /** Whether authentication is in progress, and has had to wait for a password hash. */
    public boolean awaitsPasswordCheck() {
        return authentication.awaitsPasswordCheck();
    }

    /** The account for which {@link #logIn} may have to ask an auth callout or a resolver; null if the server decides alone. */
    public @Nullable String delegatingAccount() {
        return clients.admission().get().delegatingAccount(credentials());
    }

    /** Authenticates with the session's CONNECT options; the session resumes when the result is available. */
    public void logIn() {
        long delayNanos = connection.isAtConsole()
                ? clients.failedSignIns()
                        .delayNanos(connection.ip(), clients.clock().nanoTime())
                : 0;
        if (session.options().accountGiven()) {
            rejected(new AuthResult.Rejected("authentication error - " + logUser()));
        } else if (delayNanos > 0) {
            startTimeout(delayNanos);
            authentication.logInAfter(delayNanos);
        } else {
            authentication.logIn();
        }
    }

    @Override
    public Credentials credentials() {
        ConnectOptions options = session.options();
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
                                options.protocol(),
                                tls == null ? null : tls.details())
                        .withMqttClient(session.mqttClient())
                        .withConsole(connection.isAtConsole()));
    }

    @Override
    public void admitted(UserIdentity user) {
        release();
        Account target = clients.accounts().find(user.accountName());
        if (target == null) {
            connection.fail(ProtocolError.FAILED_ACCOUNT_REGISTRATION);
            return;
        }
        if (!target.tryConnect()) {
            ProtocolError error = ProtocolError.MAX_ACCOUNT_CONNECTIONS;
            connection.fail(
                    error, error.closeReason(), error.cause().of(error.text()).in(target.name()));
            return;
        }
        bound = true;
        account = target;
        matchCache = loop.router().cacheOf(target);
        usePermissions(target.restrict(user.permissions()));
        useIdentity(user);
        loop.timers().cancel(timeout);
        timeout = null;
        session.admitted();
    }

    @Override
    public void readmitted(UserIdentity user) {
        applyRights(user);
    }

    /** The client's response permits are only discarded if its permissions have changed. */
    private void applyRights(UserIdentity user) {
        Permissions granted = account.restrict(user.permissions());
        if (!Permissions.areSame(granted, permissions)) {
            usePermissions(granted);
        }
        useIdentity(user);
        session.rightsChanged();
    }

    private void useIdentity(UserIdentity user) {
        connection.throttle().limit(account, user);
        sender = null;
    }

    /** The name that authentication has established; empty if there is none. */
    public String verifiedName() {
        return Objects.requireNonNull(authentication.identity()).verified().name();
    }

    /** The name in the user's own JWT; empty without one, as for the users of an auth callout. */
    public String jwtName() {
        UserIdentity user = Objects.requireNonNull(authentication.identity());
        SignedUser signed = user.signed();
        return signed != null && user.proof() instanceof LoginProof.Jwt ? signed.name() : "";
    }

    /** The client as a verified sender; created on first use, since few accounts need it. */
    public VerifiedSender sender() {
        if (sender == null) {
            UserIdentity user = Objects.requireNonNull(authentication.identity());
            sender = VerifiedSender.ofClient(account, user.verified());
        }
        return sender;
    }

    private void usePermissions(@Nullable Permissions granted) {
        permissions = granted;
        publishCache = granted == null ? null : new PublishPermissionCache(granted);
        closePermits();
        responsePermits = ResponsePermits.of(granted, clients.clock(), account.heap());
    }

    private void closePermits() {
        ResponsePermits permits = responsePermits;
        if (permits != null) {
            permits.close();
        }
    }

    /** Frees the response permits that have expired. */
    public void expirePermits() {
        ResponsePermits permits = responsePermits;
        if (permits != null) {
            permits.expire();
        }
    }

    /** Any thread. */
    private void allow(ResponsePermits permits, byte[] subject, int offset, int length) {
        if (!permits.allow(subject, offset, length)) {
            String text =
                    "the server is short of heap, so this client may no longer answer its oldest unanswered request";
            clients.log()
                    .refused(
                            Level.WARN,
                            RefusalCause.HEAP_LIMIT
                                    .of(text)
                                    .in(account.name())
                                    .by(connection.party(), connection.id())
                                    .loggedAfter(connection.label()));
        }
    }

    @Override
    public void rejected(AuthResult.Rejected result) {
        if (!bound || session.isConnecting()) {
            refusedName = credentials().displayName();
            if (connection.isAtConsole()) {
                clients.failedSignIns().add(connection.ip(), clients.clock().nanoTime());
            }
        }
        if (result.callout() != null) {
            reportToCallout(result.callout());
        }
        Rejection rejection = result.rejection();
        connection.fail(rejection.error(), rejection.closeReason(), result.refusal());
    }

    private void reportToCallout(AuthResult.ByCallout callout) {
        refusedEntry = bound ? null : callout.entry();
        Account asked = clients.accounts().find(callout.account());
        if (asked != null) {
            ClosedClient client = new ClosedClient(
                    connection.snapshot(false),
                    CloseReason.AUTHENTICATION_FAILURE,
                    clients.clock().now());
            clients.watcher().rejectedByService(client, asked, callout.reason());
        }
    }

    @Override
    public void resume() {
        if (session.isDecoding()) {
            connection.resumeDecoding();
        }
        connection.flush();
    }

    @Override
    public void caught(Throwable failure) {
        connection.caught(failure);
    }

    @Override
    public void onLoop(Runnable task) {
        loop.tryExecute(task);
    }

    private void release() {
        if (bound) {
            bound = false;
            account.disconnect();
        }
    }

    /** Called when the connection closes. */
    public void end() {
        loop.timers().cancel(timeout);
        authentication.end();
        closePermits();
        release();
    }

    /** Applies a change of the configuration or of an account: a removed user is rejected, and changed permissions take effect. */
    public void settingsChanged() {
        authentication.refresh();
        UserIdentity user = authentication.identity();
        if (bound && user != null) {
            applyRights(user); // the limits of the account are not part of the identity
        }
    }

    ClientConnection connection() {
        return connection;
    }

    /** The account that the client is bound to. */
    public Account account() {
        return account;
    }

    /** This loop's match cache for the account. */
    public MatchCache matchCache() {
        return matchCache;
    }

    /** The client's permissions, or null if it is unrestricted. */
    public @Nullable Permissions permissions() {
        return permissions;
    }

    /** The effective payload limit under the server's and the account's limits. */
    public int maxPayload(int serverMax) {
        int accountMax =
                UserLimits.smaller(account.limits().maxPayload(), userLimits().maxPayload());
        return accountMax < 0 ? serverMax : Math.min(serverMax, accountMax);
    }

    /** The effective subscription limit of this connection under the account's and the user's limits; -1 for none. */
    int maxSubscriptions() {
        return UserLimits.smaller(
                account.limits().maxSubscriptions(), userLimits().maxSubscriptions());
    }

    UserLimits userLimits() {
        UserIdentity known = authentication.identity();
        return known == null ? UserLimits.NONE : known.limits();
    }

    /** Whether the limits of the server, the account and the user allow this many subscriptions. */
    public boolean mayHaveSubscriptions(int count) {
        int serverMax = clients.settings().maxSubscriptions();
        int max = maxSubscriptions();
        return (serverMax <= 0 || count <= serverMax) && (max < 0 || count <= max);
    }

    /** Whether the permissions allow this subscription. */
    public boolean maySubscribe(byte[] subject, byte @Nullable [] queue) {
        Permissions granted = permissions;
        return !SystemQueue.isNamedBy(queue)
                && !PartitionGroups.contain(queue)
                && !RoutedSubjects.contain(subject, 0, subject.length)
                && (granted == null || granted.maySubscribe(subject, queue));
    }

    /** Applies the account's mappings, like {@link Router#map}. A denied subject keeps the name of its domain, so that it is then refused. */
    public boolean map(Message message) {
        Permissions granted = permissions;
        return (granted != null
                        && granted.deniesPublishingToDomain(
                                message.subjectBuffer(), message.subjectOffset(), message.subjectLength()))
                || Router.map(message, matchCache);
    }

    /** Whether the client may publish to the subject of {@code message}; uses up a response permit if it needs one. */
    public boolean mayPublish(Message message) {
        byte[] subject = message.subjectBuffer();
        int offset = message.subjectOffset();
        int length = message.subjectLength();
        Permissions granted = permissions;
        return !ReservedSubjects.isReserved(subject, offset, length, account)
                && (granted == null || mayPublish(granted, subject, offset, length) || usePermit(message));
    }

    /** The text for the log and the finding about a denied publish. */
    public String violationBy(byte[] subject, int offset, int length) {
        Permissions granted = permissions;
        return "Publish Violation - Subject " + Subjects.quote(subject, offset, length)
                + (granted == null ? "" : granted.explainPublishing(subject, offset, length));
    }

    private boolean mayPublish(Permissions granted, byte[] subject, int offset, int length) {
        PublishPermissionCache cache = publishCache;
        return cache != null ? cache.mayPublish(subject, offset, length) : granted.mayPublish(subject, offset, length);
    }

    /**
     * The message with what its receivers must know of this client: its permissions if it is a JetStream request that depends on them, and its
     * name if the subject has a verified sender. Valid until the next call with {@code router}.
     */
    public Message withSender(Message message, Router router, int sizeMax) {
        Message restricted = PermissionsHeader.CLIENT.addTo(message, permissions, sizeMax);
        return account.verifiesSenders() ? sender().applyTo(restricted, router) : restricted;
    }

    private boolean usePermit(Message message) {
        ResponsePermits permits = responsePermits;
        return permits != null
                && IndirectPublishing.isResponse(account, message)
                && permits.use(message.subjectBuffer(), message.subjectOffset(), message.subjectLength());
    }

    /** Whether its permissions look at the subject or the reply subject of each delivery from a stream. Called on publishers' threads. */
    boolean checksEachDelivery() {
        Permissions granted = permissions;
        return granted != null && (granted.deniesOrdinarySubjects() || granted.responses() != null);
    }

    /** Whether {@code message} may be delivered. Called on publishers' threads. */
    public boolean mayReceive(Message message, Subscription subscription) {
        Permissions granted = permissions;
        return granted == null
                || !granted.hasSubscribeDeny()
                || granted.mayReceive(
                        message.shownBuffer(), message.shownOffset(), message.shownLength(), subscription.queue());
    }

    /** Remembers a reply subject that the client may now publish to, and whose response may be timed. Called on publishers' threads. */
    public void replyReceived(Message message) {
        ResponsePermits permits = responsePermits;
        if (permits != null) {
            allow(permits, message.buffer(), message.replyOffset(), message.replyLength());
        }
        ResponseWatcher watcher = account.responseWatcher();
        if (watcher != null) {
            watcher.delivered(message);
        }
    }

    /** Lets a user with response permissions answer on the response topic of an MQTT request, which no server has chosen. */
    public void allowResponse(byte[] subject) {
        ResponsePermits permits = responsePermits;
        if (permits != null
                && !ServerSubjects.isOwn(subject, 0, subject.length)
                && !ReservedSubjects.isReservedReply(subject, 0, subject.length)) {
            allow(permits, subject, 0, subject.length);
        }
    }

    /** The name that monitoring shows, or null. */
    @Nullable
    String userName() {
        UserIdentity known = shown();
        String refused = refusedName;
        return refused != null || known == null ? refused : known.name();
    }

    /** The public key of the proxy that vouched for the client, or null. */
    @Nullable
    String proxy() {
        UserIdentity known = authentication.identity();
        return known == null ? null : known.proxy();
    }

    /** The claims of the user's JWT; null outside of operator mode. */
    public @Nullable SignedUser signed() {
        UserIdentity known = shown();
        return known == null ? null : known.signed();
    }

    private @Nullable UserIdentity shown() {
        UserIdentity entry = refusedEntry;
        return entry == null ? authentication.identity() : entry;
    }

    String accountName() {
        UserIdentity entry = refusedEntry;
        return entry == null ? account.name() : entry.accountName();
    }

    /** The user's label in log lines. */
    String logUser() {
        UserIdentity known = authentication.identity();
        return known == null ? "User \"N/A\"" : known.logName();
    }
}
