package dev.natsbroker.broker.cluster.route;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.cluster.GatewayReplies;
import dev.natsbroker.broker.cluster.Hashes;
import dev.natsbroker.broker.cluster.InterestAnnouncer;
import dev.natsbroker.broker.cluster.PeerConnection;
import dev.natsbroker.broker.cluster.PeerHandshake;
import dev.natsbroker.broker.cluster.PeerLimits;
import dev.natsbroker.broker.cluster.PeerSession;
import dev.natsbroker.broker.cluster.RemoteInterest;
import dev.natsbroker.broker.cluster.UnknownAccounts;
import dev.natsbroker.broker.config.CompressionOptions;
import dev.natsbroker.broker.link.LinkRole;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.PeerGrammar;
import dev.natsbroker.broker.protocol.PeerInterest;
import dev.natsbroker.broker.protocol.PeerMessage;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * A connection to another server of the cluster.
 *
 * <p>The accepting server sends INFO immediately; the soliciting server sends CONNECT and then its own INFO. From the peer's INFO, each server
 * identifies the peer and decides whether to keep the route. Then both announce their interest.
 *
 * <p>Owned by the connection's event loop.
 */
final class Route extends PeerSession {
    private static final byte[] JETSTREAM_API = "$JS.API.>".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] SERVER_API = "$SYS.REQ.".getBytes(StandardCharsets.US_ASCII);

    private final Routes routes;
    /** The request that solicited this route; null for an inbound route. */
    private final @Nullable RouteRequest request;

    private final InterestAnnouncer announcer;
    private final Map<String, RouteLink> accounts = new ConcurrentHashMap<>();
    private final UnknownAccounts unknown;
    /** The account of the last message. */
    private @Nullable RouteLink latest;

    private RouteSlot slot;
    private PeerGrammar grammar = PeerGrammar.ROUTE;
    private volatile @Nullable PeerHandshake peer;
    private volatile byte[] shortName = {};
    private volatile PeerPermissions permissions = new PeerPermissions(PeerHandshake.empty());

    /**
     * The settings whose permissions this route applies. Every INFO on the route states exactly these, because the remote server derives
     * from them which of its subscriptions were ignored.
     */
    private volatile RouteSettings applied;

    private volatile boolean takesHeaders;
    private volatile boolean takesOrigins;
    private boolean isIntroduced;
    private boolean isRegistered;
    private boolean havePermissionsChanged;
    private volatile boolean isConfirmed;

    Route(PeerConnection connection, Routes routes, @Nullable RouteRequest request) {
        super(connection);
        this.routes = routes;
        this.applied = routes.settings();
        this.unknown = new UnknownAccounts(connection);
        this.request = request;
        this.slot = request == null ? RouteSlot.FIRST : request.slot();
        this.announcer = new InterestAnnouncer(connection, this::maxControlLine);
    }

    // ---- handshake ----

    @Override
    public void opened() {
        if (request == null) {
            connection.send(introduction().line("INFO"));
        } else {
            connection.send(routes.credentials(request).line("CONNECT"));
        }
    }

    private PeerHandshake introduction() {
        PeerHandshake info = connection.compression().addToInfo(applied.withPermissions(routes.introduction()));
        return request == null ? info : request.addTo(info);
    }

    @Override
    public CompressionOptions compressionOptions() {
        return routes.settings().options().compression();
    }

    @Override
    public boolean connectRequired() {
        return request == null && !isIntroduced;
    }

    @Override
    public void onConnect(byte[] bytes, int offset, int length) {
        PeerHandshake said = read("CONNECT", bytes, offset, length);
        if (said == null) {
            return;
        }
        decide();
        routes.check(said, connection, rejection -> connection.loop().run(() -> checked(rejection)));
    }

    private void checked(@Nullable RouteRejection rejection) {
        decided();
        isIntroduced = true;
        if (rejection == null) {
            connection.resumeDecoding();
        } else {
            connection.fail(rejection.text(), rejection.reason());
            connection.flush();
        }
    }

    @Override
    public void onInfo(byte[] bytes, int offset, int length) {
        PeerHandshake said = read("INFO", bytes, offset, length);
        if (said == null) {
            return;
        }
        if (isRegistered) {
            followPermissions(said);
            routes.owner().run(() -> routes.informed(this, said));
        } else if (!connection.compression().negotiate(said, introduction(), request != null)) {
            introduced(said);
        }
    }

    private void introduced(PeerHandshake said) {
        peer = said;
        connection.named(said.serverName());
        shortName =
                Hashes.shortName(said.serverId(), GatewayReplies.NAME_LENGTH).getBytes(StandardCharsets.US_ASCII);
        permissions = new PeerPermissions(said);
        takesHeaders = said.is("headers");
        takesOrigins = said.is("lnocu");
        if (request == null) {
            slot = RouteSlot.of(said);
        }
        grammar = slot.account() == null ? PeerGrammar.ROUTE : PeerGrammar.ACCOUNT_ROUTE;
        decide();
        routes.owner().run(() -> {
            RouteRejection rejection = routes.register(this, said);
            List<Account> carried = rejection == null ? routes.carriedBy(this) : List.of();
            connection.loop().run(() -> answered(rejection, carried));
        });
    }

    /** A server keeps its routes when it reloads its permissions, and sends the new permissions on each route once they apply. */
    private void followPermissions(PeerHandshake said) {
        PeerHandshake known = peer;
        if (known == null
                || !known.serverId().equals(said.serverId())
                || !said.text("gateway").isEmpty()) {
            return;
        }
        PeerPermissions before = permissions;
        PeerPermissions now = new PeerPermissions(said);
        permissions = now;
        havePermissionsChanged |= !now.importRules().equals(before.importRules());
        if (now.exportsOtherThan(before)) {
            accounts.values()
                    .forEach(account -> account.announceAgain(announcer, key -> now.exportsNewly(key, before)));
        }
    }

    /** Applies the permissions of a reload. Any thread. */
    void reloadPermissions() {
        connection.loop().run(this::applyPermissions);
    }

    private void applyPermissions() {
        if (!isRegistered || connection.isClosing()) {
            return;
        }
        RouteSettings now = routes.settings();
        boolean isChange = now.changesPermissionsOf(applied);
        if (isChange) {
            accounts.values().forEach(account -> account.applyPermissions(now, announcer));
        }
        applied = now;
        if (isChange) {
            havePermissionsChanged = true;
            sendInfo(routes.introduction());
        }
    }

    private void answered(@Nullable RouteRejection rejection, List<Account> carried) {
        decided();
        if (connection.isClosing()) {
            return;
        }
        if (rejection != null) {
            rejection.end(connection);
            return;
        }
        isRegistered = true;
        if (request != null) {
            connection.send(introduction().line("INFO"));
        }
        if (slot.equals(RouteSlot.FIRST)) {
            routes.events().otherClusters().forEach(news -> connection.send(news.line("INFO")));
            sendDigests();
        }
        PeerHandshake said = Objects.requireNonNull(peer);
        connection.established(LinkRole.ROUTE, said.serverId(), said.serverName());
        // INFO goes first, and before decoding resumes: a request could otherwise overtake the interest in its reply.
        connection.flush();
        applyPermissions(); // of a reload during the handshake
        announce(carried);
        connection.ping();
        connection.flush();
        connection.resumeDecoding();
    }

    /** Announces the local interest in these accounts to the remote server. Any thread. */
    private void announce(List<Account> carried) {
        connection.loop().run(() -> {
            if (isRegistered && !connection.isClosing()) {
                carried.stream()
                        .filter(account -> !account.isRemoved())
                        .forEach(account -> accountOf(account).announceTo(announcer));
            }
        });
    }

    /** Handles an account that was added, or removed and added again. Any thread. */
    void added(Account account, boolean isCarried) {
        connection.loop().run(() -> {
            if (accounts.containsKey(account.name()) && !account.isRemoved()) {
                accountOf(account);
            }
            unknown.take(account.name()).forEach(this::onInterest);
        });
        if (isCarried) {
            announce(List.of(account));
        }
    }

    /** Lets go of a removed account. The remote server's interest is retained, because the account may be added again. Any thread. */
    void removed(Account account) {
        connection.loop().run(() -> {
            RouteLink known = linkOf(account);
            if (known != null) {
                accounts.remove(account.name());
                latest = null;
                known.remote().moveTo(unknown);
                known.leave(announcer);
            }
        });
    }

    /** Releases an account that moves to a dedicated route. Any thread. */
    void release(String account) {
        connection.loop().run(() -> {
            unknown.take(account);
            RouteLink carried = accounts.get(account);
            if (carried != null) {
                carried.leave(announcer);
            }
        });
    }

    // ---- operations ----

    @Override
    public PeerGrammar grammar() {
        return grammar;
    }

    /** A nats-server omits the count when it announces a group because either server has reloaded its permissions. */
    @Override
    public boolean acceptsUncountedGroups() {
        return havePermissionsChanged;
    }

    @Override
    protected PeerLimits limits() {
        return routes.settings().limits();
    }

    @Override
    public void onInterest(PeerInterest interest) {
        if (!applied.exports().maySubscribe(interest.subject(), interest.queue())) {
            return;
        }
        RouteLink account = find(interest.account());
        if (account == null) {
            unknown.set(nameOf(interest.account()), interest);
        } else {
            account.remote().set(interest);
        }
    }

    @Override
    public void onInterestEnded(PeerInterest interest) {
        // It may be in either: this loop learns only later that an account was added.
        String name = nameOf(interest.account());
        unknown.remove(name, interest);
        RouteLink account = accounts.get(name);
        if (account != null) {
            account.remote().remove(interest);
        }
    }

    @Override
    public void onAccountInterest(byte[] account, boolean isWanted) {
        // Only meaningful on gateways; a nats-server ignores it too.
    }

    @Override
    public void onMessage(PeerMessage message) {
        connection.countReceived(1, message.size());
        RouteLink account = linkOf(message);
        if (account != null) {
            account.receive(message, connection.loop().router());
        }
    }

    @Override
    public void onPack(PeerMessage pack) {
        RouteLink account = linkOf(pack);
        if (account != null) {
            account.receivePack(pack.message(), connection.loop().router());
        }
    }

    private @Nullable RouteLink linkOf(PeerMessage message) {
        if (latest == null || (grammar == PeerGrammar.ROUTE && !message.isOfAccount(latest.name()))) {
            latest = find(message.account());
        }
        return latest;
    }

    /** The link of the account {@code name}, which is null on a dedicated route; returns null if the account does not exist here. */
    private @Nullable RouteLink find(byte @Nullable [] name) {
        String text = nameOf(name);
        RouteLink known = accounts.get(text);
        if (known != null) {
            return known;
        }
        Account account = routes.account(text);
        return account == null ? null : accountOf(account);
    }

    private String nameOf(byte @Nullable [] account) {
        return account == null
                ? Objects.requireNonNullElse(slot.account(), "")
                : new String(account, StandardCharsets.UTF_8);
    }

    private RouteLink accountOf(Account account) {
        RouteLink known = accounts.get(account.name());
        if (known != null && known.account() == account) {
            return known;
        }
        RouteLink made = new RouteLink(this, account, grammar == PeerGrammar.ROUTE, applied);
        accounts.put(account.name(), made);
        if (known != null) { // the account was removed from the configuration and added again as a new instance
            known.remote().moveTo(made.remote());
            known.end();
            latest = null;
        }
        return made;
    }

    @Override
    public void onPong() {
        connection.pong();
        if (isRegistered) {
            isConfirmed = true;
            routes.owner().run(() -> routes.confirmed(this));
        }
    }

    @Override
    public void onError(byte[] bytes, int offset, int length) {
        connection.refused(
                RefusalCause.LINK_REJECTED, "Route Error " + new String(bytes, offset, length, StandardCharsets.UTF_8));
        connection.close(CloseReason.PARSE_ERROR);
    }

    @Override
    public void ended(CloseReason reason) {
        accounts.values().forEach(RouteLink::end);
        accounts.clear();
        unknown.clear();
        latest = null;
        routes.owner().run(() -> routes.ended(this, reason));
    }

    // ---- queries; any thread ----

    /** Sends the digests of this server's configuration, if the other one can compare them. */
    void sendDigests() {
        connection.loop().run(() -> {
            PeerHandshake other = peer;
            PeerHandshake info = other == null ? null : routes.configurations().infoFor(other, routes.introduction());
            if (info != null && isRegistered) {
                sendInfo(info);
            }
        });
    }

    /** Sends {@code info}, of this server or of a third one. */
    void sendInfo(PeerHandshake info) {
        connection.loop().run(() -> {
            if (!connection.isClosing()) {
                boolean isOwn = info.serverId().equals(applied.info().serverId());
                connection.send((isOwn ? applied.withPermissions(info) : info).line("INFO"));
                connection.flush();
            }
        });
    }

    /** The statistics for monitoring. */
    RouteFigures figures(PeerHandshake said, boolean withSubscriptions) {
        List<RemoteInterest> announced =
                accounts.values().stream().map(RouteLink::remote).toList();
        return new RouteFigures(
                connection.figures(said, announced, withSubscriptions),
                request != null,
                request != null && request.isConfigured(),
                slot.account(),
                permissions.importRules(),
                permissions.exportRules());
    }

    /** The request for another pooled route to the same address, since a host name may resolve to another server. Null for an inbound route. */
    @Nullable
    RouteRequest requestToSameServer() {
        return request == null ? null : request.at(connection.address().getAddress(), true);
    }

    /** The remote server's INFO; null before it has arrived. */
    @Nullable
    PeerHandshake peer() {
        return peer;
    }

    /** Whether both servers have used the route after the handshake. */
    boolean isConfirmed() {
        return isConfirmed;
    }

    RouteSlot slot() {
        return slot;
    }

    /** The request that solicited this route; null for an inbound route. */
    @Nullable
    RouteRequest request() {
        return request;
    }

    /** Whether the remote server supports headers. */
    boolean takesHeaders() {
        return takesHeaders;
    }

    /** The listener for requests from other clusters. */
    GatewayReplies.Listener gatewayReplies() {
        return routes.gatewayReplies();
    }

    /** The short name of the remote server in reply subjects; empty before its INFO has arrived. */
    byte[] shortName() {
        return shortName;
    }

    /** The link of an account; null unless one of the two servers uses this route for the account. */
    @Nullable
    RouteLink linkOf(Account account) {
        RouteLink known = accounts.get(account.name());
        return known != null && known.account() == account ? known : null;
    }

    /** Whether the permissions of both servers allow sending messages with {@code subject}. */
    boolean mayCarry(byte[] subject) {
        return permissions.imports(subject) && routes.settings().exports().maySubscribeTo(subject, 0, subject.length);
    }

    /** Whether the local permissions deny exporting {@code message}, which the remote server matched with a wildcard subscription. */
    boolean withholds(Message message) {
        RouteSettings reloaded = routes.settings();
        RouteSettings current = applied;
        return current.withholds(message) || (reloaded != current && reloaded.withholds(message));
    }

    /** Whether the remote server distinguishes leaf node interest from client interest. */
    boolean takesOrigins() {
        return takesOrigins;
    }

    /**
     * Servers forward clients' JetStream requests through the system account, and would otherwise also send them here. A nats-server does the
     * same with server requests.
     */
    boolean isServedThere(Account account, byte[] subject) {
        PeerHandshake said = peer;
        return !account.isSystem()
                && (Arrays.equals(subject, JETSTREAM_API)
                        || said != null && RouteChecks.isOfOtherKind(said) && begins(subject, SERVER_API));
    }

    private static boolean begins(byte[] subject, byte[] with) {
        return subject.length > with.length && Subjects.equal(with, 0, subject, 0, with.length);
    }
}
