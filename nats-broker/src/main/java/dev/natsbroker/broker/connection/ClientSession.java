package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.link.Inbound;
import dev.natsbroker.broker.link.Liveness;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.protocol.Arguments;
import dev.natsbroker.broker.protocol.ClientDecoder;
import dev.natsbroker.broker.protocol.ClientOperations;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.ConnectOptions;
import dev.natsbroker.broker.protocol.ConnectReader;
import dev.natsbroker.broker.protocol.ControlLines;
import dev.natsbroker.broker.protocol.DecoderState;
import dev.natsbroker.broker.protocol.ProtocolError;
import dev.natsbroker.broker.protocol.ServerInfo;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Handles a client's protocol operations: stores its CONNECT options and dispatches each operation to its handler.
 *
 * <p>Owned by the connection's event loop, except for the queries that {@link ClientDelivery} makes on publishers' threads, which
 * read fields that were set before a subscription became visible.
 */
final class ClientSession implements ClientProtocol, ClientOperations, Inbound.Reader, Liveness.Target {
    private static final long FIRST_PING_NANOS = TimeUnit.SECONDS.toNanos(2);

    private final ClientConnection connection;
    private final Clients clients;
    private final Liveness liveness;
    private final Login login;
    private final ClientPublisher publisher;
    private final ClientSubscriptions subscriptions;
    private final ProtocolTrace trace;
    private final ClientDecoder decoder;
    private final DecoderState decoderState = new DecoderState();
    private ClientSettings settings;
    private volatile ConnectOptions options = ConnectOptions.DEFAULTS;
    private volatile int maxPayload;
    private boolean headers;
    private boolean verbose = true;
    private boolean connected;
    private boolean connecting;
    /** Whether a PING came after CONNECT: the first one is answered with INFO as well, if the client supports that. */
    private volatile boolean pinged;

    private boolean activeInRead;
    private int publishedInRead;
    private long bytesInRead;

    /** What is kept of CONNECT: the options, and the name again in the label. */
    private long optionBytes;
    /** Whether a subscription was removed since the last PING; other loops may still have messages for it in flight. */
    private boolean unsubscribed;

    private boolean awaitingOthers;

    ClientSession(ClientConnection connection, Clients clients, LoopContext loop) {
        this.connection = connection;
        this.clients = clients;
        this.settings = connection.settings();
        this.maxPayload = settings.maxPayload();
        this.decoder = clients.decoderOf(loop);
        this.trace = new ProtocolTrace(connection, clients);
        this.liveness = new Liveness(this, clients.clock(), loop.timers());
        this.login = new Login(this, connection, clients, loop);
        ClientSink sink = new ClientDelivery(connection, this, login);
        this.subscriptions = new ClientSubscriptions(connection, this, sink, trace, clients);
        this.publisher = new ClientPublisher(connection, this, sink, subscriptions, trace);
    }

    @Override
    public Inbound.Reader reader() {
        return this;
    }

    @Override
    public Login login() {
        return login;
    }

    @Override
    public void greet(boolean admitted, boolean withInfo) {
        login.prepareNonce();
        if (withInfo) {
            sendInfo(settings.info(), null);
        }
        if (!admitted) {
            connection.fail(ProtocolError.MAX_CONNECTIONS);
        }
    }

    @Override
    public void sendHeldInfo(boolean encrypted) {
        ServerInfo info = settings.info();
        sendInfo(encrypted ? info.requiringTls() : info, null);
    }

    @Override
    public void begin() {
        login.begin();
        liveness.start();
    }

    private void sendInfo(ServerInfo info, ServerInfo.@Nullable ConnectInfo connectInfo) {
        ServerInfo.Personal personal = new ServerInfo.Personal(
                connection.id(),
                connection.settledIp(),
                login.nonce(),
                connectInfo == null && login.requirements().hidesAuthRequired(),
                maxPayload,
                connectInfo);
        connection.send(info.encode(personal));
    }

    // ---- reading ----

    @Override
    public int decode(byte[] bytes, int from, int to, boolean hasMore) {
        int used = decoder.decode(this, decoderState, bytes, from, to, hasMore);
        if (activeInRead || publishedInRead > 0) {
            activeInRead = false;
            liveness.active();
        }
        countPublished();
        connection.heap().holdState(optionBytes + decoderState.heapBytes());
        return used;
    }

    @Override
    public boolean isWaiting() {
        return !isDecoding();
    }

    @Override
    public boolean isClosing() {
        return connection.isClosing();
    }

    @Override
    public boolean allowsCoalescing() {
        return true;
    }

    @Override
    public void stalled(long nanos) {
        connection.countStall(nanos);
    }

    @Override
    public void ended() {
        connection.close(CloseReason.CLIENT_CLOSED);
    }

    // ---- queries of the decoder ----

    @Override
    public int maxControlLine() {
        return settings.maxControlLine();
    }

    @Override
    public int maxConnectLine() {
        return settings.maxConnectLine();
    }

    @Override
    public int maxPayload() {
        return maxPayload;
    }

    @Override
    public boolean connectRequired() {
        return !login.isBound();
    }

    @Override
    public boolean headersSupported() {
        return headers;
    }

    @Override
    public boolean isDecoding() {
        return !connection.isClosing()
                && !login.isDeciding()
                && !awaitingOthers
                && !connection.throttle().isPaused();
    }

    // ---- operations ----

    @Override
    public void onConnect(byte[] bytes, int offset, int length) {
        trace.connect(bytes, offset, length);
        connection.greetedWith(bytes, offset, length);
        activeInRead = true;
        ConnectOptions merged = ConnectReader.read(options, bytes, offset, length);
        if (merged == null) {
            onMalformed("CONNECT with options that are not a valid JSON object");
            return;
        }
        if (connected || login.requirements().authRequired()) {
            subscriptions.removeAll(); // the subscriptions belong to the previous user
        }
        optionBytes += 3L * length; // a further CONNECT is merged with this one
        connected = true;
        connecting = true;
        options = connection.complete(merged);
        verbose = merged.verbose();
        liveness.estimateRtt();
        liveness.pingSoon(FIRST_PING_NANOS, clients.random());
        login.logIn();
    }

    @Override
    public void onMissingConnect() {
        if (login.requirements().connectOptional()) {
            login.logIn();
        } else {
            onViolation(ProtocolError.AUTHORIZATION_VIOLATION);
        }
    }

    @Override
    public ConnectOptions options() {
        return options;
    }

    @Override
    public boolean isConnecting() {
        return connecting;
    }

    @Override
    public void admitted() {
        maxPayload = login.maxPayload(settings.maxPayload());
        if (!connecting) {
            return;
        }
        connecting = false;
        ConnectOptions merged = options;
        connection.identify();
        headers = settings.headersSupported() && merged.headers();
        publisher.configure(merged, headers);
        if (merged.protocol() != 0 && merged.protocol() != 1) {
            connection.fail(ProtocolError.INVALID_CLIENT_PROTOCOL);
        } else if (merged.noResponders() && !headers) {
            connection.fail(ProtocolError.NO_RESPONDERS_REQUIRES_HEADERS);
        } else {
            acknowledge();
            clients.watcher().loggedIn(connection);
        }
    }

    @Override
    public void onPublish(Message message) {
        publishedInRead++;
        bytesInRead += message.bodyLength();
        trace.published(message);
        if (connection.throttle().admit(message.bodyLength())) {
            publisher.publish(message);
        } else {
            publisher.publishAfterPause(message);
        }
    }

    @Override
    public void onSubscribe(Arguments arguments) {
        trace.in("SUB", arguments);
        activeInRead = true;
        subscriptions.subscribe(arguments);
    }

    @Override
    public void onUnsubscribe(Arguments arguments) {
        trace.in("UNSUB", arguments);
        activeInRead = true;
        subscriptions.unsubscribe(arguments);
        unsubscribed = connection.loop().hasSiblings();
    }

    @Override
    public void onPing() {
        trace.in("PING");
        activeInRead = true;
        if (unsubscribed) {
            unsubscribed = false;
            answerBehindOtherLoops();
        } else {
            answerPing();
        }
    }

    /**
     * Sends the PONG after other loops' in-flight deliveries to removed subscriptions: a draining client discards the subscriptions once it
     * receives the PONG.
     */
    private void answerBehindOtherLoops() {
        awaitingOthers = true;
        connection.loop().afterReadsOfOthers(() -> {
            awaitingOthers = false;
            if (!connection.isClosing()) {
                answerPing();
                connection.resumeDecoding();
            }
        });
    }

    private void answerPing() {
        connection.send(ControlLines.PONG);
        trace.out("PONG");
        if (connected && !pinged) {
            pinged = true;
            if (options.protocol() >= 1) {
                sendInfo(
                        settings.info(),
                        new ServerInfo.ConnectInfo(
                                login.account().name(), login.account().isSystem()));
            }
        }
    }

    @Override
    public void onPong() {
        trace.in("PONG");
        liveness.pong();
    }

    @Override
    public void onInfo(byte[] bytes, int offset, int length) {
        if (ConnectReader.read(ConnectOptions.DEFAULTS, bytes, offset, length) == null) {
            onMalformed("INFO that is not a JSON object");
        }
    }

    @Override
    public void onError(byte[] bytes, int offset, int length) {
        connection.closeFor(
                CloseReason.PARSE_ERROR, "Client Error " + new String(bytes, offset, length, StandardCharsets.UTF_8));
    }

    @Override
    public void onViolation(ProtocolError error) {
        String text = error == ProtocolError.AUTHORIZATION_VIOLATION ? "authentication error" : error.text();
        connection.fail(error, error.closeReason(), error.cause().of(text));
    }

    @Override
    public void onMalformed(String problem) {
        connection.closeFor(CloseReason.PROTOCOL_VIOLATION, problem);
    }

    /** Sends {@code +OK} to a verbose client. */
    void acknowledge() {
        if (verbose) {
            connection.send(ControlLines.OK);
            trace.out("OK");
        }
    }

    @Override
    public void sendError(byte[] line) {
        connection.send(line);
        trace.outError(line);
    }

    @Override
    public void countPublished() {
        connection.countReceived(publishedInRead, bytesInRead);
        publishedInRead = 0;
        bytesInRead = 0;
    }

    // ---- liveness ----

    @Override
    public boolean isLoggingIn() {
        return login.isDeciding();
    }

    @Override
    public long pingIntervalNanos() {
        return connection.settings().pingIntervalNanos();
    }

    @Override
    public int pingMax() {
        return clients.settings().pingMax();
    }

    @Override
    public void pingTimerFired() {
        clients.debug(connection, "Client Ping Timer");
        login.expirePermits();
    }

    @Override
    public boolean wasThrottled() {
        boolean hasAwaitedLink = connection.takeHasAwaitedLink();
        return connection.throttle().takeWasPaused() || hasAwaitedLink;
    }

    @Override
    public void sendPing() {
        connection.send(ControlLines.PING);
        trace.out("PING");
        connection.flush();
    }

    @Override
    public void closeAsStale() {
        connection.fail(
                ProtocolError.STALE_CONNECTION,
                CloseReason.STALE_CONNECTION,
                RefusalCause.STALE_CONNECTION.of("Stale Client Connection - Closing"));
        connection.flush();
    }

    // ---- queries of deliveries, on publishers' threads ----

    boolean receivesHeaders() {
        return headers;
    }

    boolean isTraced() {
        return trace.isOn();
    }

    void traceDelivery(Message message, Subscription subscription) {
        if (trace.isOn()) {
            trace.delivered(message, subscription, headers);
        }
    }

    // ---- external changes ----

    /** A subscription has reached its auto-unsubscribe limit. */
    void subscriptionDone(Subscription subscription) {
        if (clients.log().isEnabled(ServerLog.Level.DEBUG)) {
            clients.debug(
                    connection,
                    "Auto-unsubscribe limit of " + subscription.deliveredMax() + " reached for sid '"
                            + new String(subscription.sid(), StandardCharsets.UTF_8) + "'");
        }
        subscriptions.remove(subscription);
    }

    @Override
    public void settingsChanged() {
        settings = connection.settings();
        trace.settingsChanged();
        liveness.settingsChanged();
        maxPayload = login.maxPayload(settings.maxPayload());
        login.settingsChanged();
    }

    @Override
    public void rightsChanged() {
        maxPayload = login.maxPayload(settings.maxPayload());
        subscriptions.permissionsChanged();
        int max = login.maxSubscriptions();
        if (max >= 0 && subscriptions.count() > max && !connection.isClosing()) {
            connection.fail(ProtocolError.MAX_SUBSCRIPTIONS, CloseReason.MAX_SUBSCRIPTIONS_EXCEEDED);
        }
    }

    @Override
    public void announceInfo() {
        if (takesInfo() && !connection.isClosing()) {
            settings = connection.settings();
            sendInfo(settings.info(), null);
            connection.flush();
        }
    }

    /** Whether the client currently accepts an asynchronous INFO. Any thread. */
    private boolean takesInfo() {
        return pinged && options.protocol() >= 1;
    }

    @Override
    public boolean canDepart() {
        return takesInfo();
    }

    @Override
    public boolean withdrawFromConsumers() {
        return subscriptions.withdrawFromConsumers();
    }

    @Override
    public void announceDeparture() {
        if (takesInfo() && !connection.isClosing()) {
            sendInfo(settings.info().inLameDuckMode(), null);
            connection.flush();
        }
    }

    @Override
    public void end(CloseReason reason) {
        decoderState.clear();
        liveness.stop();
        subscriptions.removeAll();
        login.end();
    }

    @Override
    public long roundTripNanos() {
        return liveness.rttNanos();
    }

    @Override
    public int subscriptionCount() {
        return subscriptions.count();
    }

    @Override
    public long lastActivityNanos() {
        return liveness.lastActivityNanos();
    }

    @Override
    public List<Subscription> subscriptions() {
        return subscriptions.all();
    }
}
