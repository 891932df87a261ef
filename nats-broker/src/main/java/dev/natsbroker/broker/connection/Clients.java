package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.auth.ConnectionAdmission;
import dev.natsbroker.broker.auth.Permissions;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.message.UserGrant;
import dev.natsbroker.broker.protocol.ClientDecoder;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.protocol.ProtocolError;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.HeapPlan;
import dev.natsbroker.broker.runtime.MemoryWatch;
import dev.natsbroker.broker.runtime.ServerLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The open and recently closed client connections of a broker, and the state that they share. Thread-safe. */
public final class Clients {
    /** Internal clients of nats-server take the first IDs; tools expect the first connection at 5 or later. */
    private static final long FIRST_ID = 5;

    private static final int CLOSED_SUBSCRIPTIONS_MAX = 1_000;

    private final Supplier<ConnectionAdmission> admission;
    private final Accounts accounts;
    private final ServerLog log;
    private final BrokerClock clock;
    private final RandomGenerator random;
    private final MemoryWatch memory;
    private final AddressShares addresses;
    private final Map<LoopContext, ClientDecoder> decoders = new ConcurrentHashMap<>();
    private final Map<Long, ClientConnection> open = new ConcurrentHashMap<>();
    private final AtomicInteger openCount = new AtomicInteger();
    private final AtomicLong ids = new AtomicLong(FIRST_ID);
    private final AtomicLong accepted = new AtomicLong();
    private final AtomicLong slowConsumers = new AtomicLong();
    private final AtomicLong staleConnections = new AtomicLong();
    private final AtomicLong stalledClients = new AtomicLong();
    private final FailedSignIns failedSignIns = new FailedSignIns();
    /** Guards the ring of closed clients, which is accessed only once per connection, and by monitoring. */
    private final Object closedLock = new Object();

    private final ArrayDeque<ClosedClient> closed = new ArrayDeque<>();
    private final long closedBytesMax = HeapPlan.closedClients();
    private long closedBytes;
    private volatile ClientSettings settings;
    private volatile ClientSettings webSocketSettings;
    private volatile ClientSettings consoleSettings;
    private volatile ClientWatcher watcher = ClientWatcher.NONE;

    /**
     * The clients of one broker.
     *
     * @param admission supplies the current admission, which is replaced on each change
     * @param random a thread-safe random generator
     * @param memory is notified of out-of-memory errors
     */
    public Clients(
            ClientSettings settings,
            Supplier<ConnectionAdmission> admission,
            Accounts accounts,
            ServerLog log,
            BrokerClock clock,
            RandomGenerator random,
            MemoryWatch memory) {
        this.settings = settings;
        this.webSocketSettings = settings;
        this.consoleSettings = settings;
        this.admission = admission;
        this.accounts = accounts;
        this.log = log;
        this.clock = clock;
        this.random = random;
        this.memory = memory;
        this.addresses = new AddressShares(accounts.heap());
    }

    /** The decoder that the clients of {@code loop} share. */
    ClientDecoder decoderOf(LoopContext loop) {
        return decoders.computeIfAbsent(loop, each -> new ClientDecoder());
    }

    /** The current settings. */
    public ClientSettings settings() {
        return settings;
    }

    /** The current settings for WebSocket clients. */
    public ClientSettings webSocketSettings() {
        return webSocketSettings;
    }

    ClientSettings consoleSettings() {
        return consoleSettings;
    }

    /** Replaces the settings for clients of the console; open connections apply them with the next {@link #reconfigure}. */
    public void configureConsole(ClientSettings newSettings) {
        consoleSettings = newSettings;
    }

    /**
     * Replaces the settings; open connections apply them on their own loops.
     *
     * @param forWebSocket the settings for WebSocket clients
     */
    public void reconfigure(ClientSettings newSettings, ClientSettings forWebSocket) {
        this.settings = newSettings;
        this.webSocketSettings = forWebSocket;
        refresh();
        turnAwayExcess();
    }

    /** Makes open connections reapply their settings after an account has changed. */
    public void refresh() {
        open.values().forEach(client -> client.loop().run(client::settingsChanged));
    }

    /** Makes the clients that depend on the JWT of this account apply it, on their own loops. */
    public void refresh(String name) {
        List<ClientConnection> affected = admission.get().peers().of(name).stream()
                .flatMap(peer -> peer instanceof Login login ? Stream.of(login.connection()) : Stream.empty())
                .toList();
        affected.forEach(client -> client.loop().run(client::settingsChanged));
        Account account = accounts.find(name);
        if (account != null) {
            turnAwayExcess(account, affected);
        }
    }

    /** Replaces the watcher that is notified when clients connect and disconnect. */
    public void watch(ClientWatcher newWatcher) {
        this.watcher = newWatcher;
    }

    /** The current watcher. */
    public ClientWatcher watcher() {
        return watcher;
    }

    /** Sends the server's changed INFO to all clients. */
    public void announceInfo() {
        open.values().forEach(client -> client.loop().run(client::announceInfo));
    }

    /** Closes all connections at shutdown, and waits until every loop has finished closing them. */
    public void closeAll() {
        open.values().forEach(client -> client.requestClose(CloseReason.SERVER_SHUTDOWN));
    }

    /** Registers a new connection, unless the server is full. */
    boolean tryOpen(ClientConnection client) {
        accepted.incrementAndGet();
        open.put(client.id(), client);
        return openCount.incrementAndGet() <= settings.maxConnections();
    }

    void close(ClientConnection client, CloseReason reason) {
        if (!open.containsKey(client.id())) {
            return;
        }
        countReason(reason);
        ClosedClient ended = new ClosedClient(client.snapshot(keepsSubscriptions(client)), reason, clock.now());
        synchronized (closedLock) {
            open.remove(client.id());
            openCount.decrementAndGet();
            countForAccount(ended, client.loop().router().batch());
            closed.addLast(ended);
            closedBytes += ended.textBytes();
            while (closed.size() > settings.maxClosedClients() || closedBytes > closedBytesMax) {
                closedBytes -= closed.removeFirst().textBytes();
            }
        }
        client.loop().tryExecute(decoderOf(client.loop())::forgetSender);
        watcher.closed(ended);
    }

    private void countForAccount(ClosedClient ended, DeliveryBatch batch) {
        Account account = accounts.find(ended.client().account());
        if (account == null) {
            return;
        }
        ClientSnapshot.Traffic traffic = ended.client().traffic();
        account.traffic().countReceived(ConnectionKind.CLIENT, traffic.inMessages(), traffic.inBytes(), batch);
        account.traffic().countSent(ConnectionKind.CLIENT, traffic.outMessages(), traffic.outBytes(), batch);
        if (ended.reason() == CloseReason.SLOW_CONSUMER_PENDING_BYTES
                || ended.reason() == CloseReason.SLOW_CONSUMER_WRITE_DEADLINE) {
            account.traffic().countSlowConsumer(batch);
        }
    }

    /** The subscriptions of a closed client are retained for monitoring, unless they would use too much memory. */
    private static boolean keepsSubscriptions(ClientConnection client) {
        return client.session().subscriptionCount() <= CLOSED_SUBSCRIPTIONS_MAX;
    }

    private void countReason(CloseReason reason) {
        switch (reason) {
            case SLOW_CONSUMER_PENDING_BYTES, SLOW_CONSUMER_WRITE_DEADLINE -> slowConsumers.incrementAndGet();
            case STALE_CONNECTION -> staleConnections.incrementAndGet();
            default -> {} // not counted separately
        }
    }

    void countStall() {
        stalledClients.incrementAndGet();
    }

    /** The next connection ID, for a connection of any type. */
    public long nextId() {
        return ids.getAndIncrement();
    }

    Supplier<ConnectionAdmission> admission() {
        return admission;
    }

    FailedSignIns failedSignIns() {
        return failedSignIns;
    }

    /** Whether no port has a login now. */
    public boolean admitsEverybody() {
        return admission.get().admitsEverybody();
    }

    /** Whether the user of an MQTT client, which was admitted at that time, has been removed or revoked since. */
    public boolean hasRemovedMqttUser(Account account, String verifiedName, long admittedSeconds) {
        return admission.get().hasRemovedMqttUser(account.name(), verifiedName, admittedSeconds);
    }

    /** Whether the user of an MQTT client, which need not be connected, is known to lack the permission to publish there. */
    public boolean deniesMqttUser(Account account, String verifiedName, @Nullable UserGrant grant, byte[] subject) {
        Permissions granted =
                account.restrict(admission.get().permissionsOfMqttUser(account.name(), verifiedName, grant));
        return granted != null && !granted.mayPublish(subject, 0, subject.length);
    }

    /** The broker's accounts. */
    public Accounts accounts() {
        return accounts;
    }

    /** Writes a debug line about a client. */
    public void debug(ClientConnection client, String text) {
        if (log.isEnabled(ServerLog.Level.DEBUG)) {
            log.debug(client.label() + text);
        }
    }

    AddressShares addresses() {
        return addresses;
    }

    MemoryWatch memory() {
        return memory;
    }

    /** The server's log. */
    public ServerLog log() {
        return log;
    }

    /** The broker's clock. */
    public BrokerClock clock() {
        return clock;
    }

    RandomGenerator random() {
        return random;
    }

    /** The open connections, in no particular order. */
    public Collection<ClientConnection> open() {
        return open.values();
    }

    /**
     * Returns the open connections, and atomically runs {@code ofClosed} to read the accounts' totals of closed connections. Each connection
     * is thus counted exactly once, and the sums never decrease.
     */
    public List<ClientConnection> openWhile(Runnable ofClosed) {
        synchronized (closedLock) {
            ofClosed.run();
            return List.copyOf(open.values());
        }
    }

    /** The open connection with this ID, or null. */
    public @Nullable ClientConnection find(long id) {
        return open.get(id);
    }

    /** The most recently closed connections, oldest first. */
    public List<ClosedClient> closed() {
        synchronized (closedLock) {
            return new ArrayList<>(closed);
        }
    }

    /** The number of open connections. */
    public int openCount() {
        return openCount.get();
    }

    /** The number of connections accepted since startup. */
    public long accepted() {
        return accepted.get();
    }

    /** The number of clients closed as slow consumers. */
    public long slowConsumers() {
        return slowConsumers.get();
    }

    /** The number of clients closed because they did not answer PINGs. */
    public long staleConnections() {
        return staleConnections.get();
    }

    /** The number of times that a publisher was stalled for a receiver. */
    public long stalledClients() {
        return stalledClients.get();
    }

    /** Closes the newest clients after a connection limit was lowered: the server's limit, or an account's. */
    private void turnAwayExcess() {
        int serverMax = Math.max(0, settings().maxConnections());
        if (openCount() > serverMax) {
            closeBeyond(serverMax, open().stream(), ProtocolError.MAX_CONNECTIONS);
        }
        accounts().all().forEach(account -> turnAwayExcess(account, open()));
    }

    private static void turnAwayExcess(Account account, Collection<ClientConnection> candidates) {
        int max = account.limits().maxConnections();
        if (max >= 0 && account.connections() > max) {
            closeBeyond(
                    max,
                    candidates.stream().filter(client -> client.account().equals(account.name())),
                    ProtocolError.MAX_ACCOUNT_CONNECTIONS);
        }
    }

    private static void closeBeyond(int max, Stream<ClientConnection> counted, ProtocolError error) {
        counted.sorted(Comparator.comparingLong(ClientConnection::id))
                .skip(max)
                .forEach(client -> client.loop().run(() -> turnAway(client, error)));
    }

    private static void turnAway(ClientConnection client, ProtocolError error) {
        if (!client.isClosing()) {
            client.fail(error);
            client.flush();
        }
    }
}
