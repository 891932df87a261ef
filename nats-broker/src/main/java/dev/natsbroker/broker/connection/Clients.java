package dev.natsbroker.broker.connection;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.account.Accounts;
import dev.natsbroker.broker.auth.ConnectionAdmission;
import dev.natsbroker.broker.link.LoopContext;
import dev.natsbroker.broker.message.ConnectionKind;
import dev.natsbroker.broker.message.DeliveryBatch;
import dev.natsbroker.broker.protocol.ClientDecoder;
import dev.natsbroker.broker.protocol.CloseReason;
import dev.natsbroker.broker.runtime.BrokerClock;
import dev.natsbroker.broker.runtime.MemoryWatch;
import dev.natsbroker.broker.runtime.ServerLog;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** All clients of a broker, those that left recently, and what they share. Thread-safe. */
public final class Clients {
    /** Internal clients of nats-server take the first numbers; tools expect the first connection at 5 or later. */
    private static final long FIRST_ID = 5;

    private static final int CLOSED_SUBSCRIPTIONS_MAX = 1_000;

    private final Supplier<ConnectionAdmission> admission;
    private final Accounts accounts;
    private final ServerLog log;
    private final BrokerClock clock;
    private final RandomGenerator random;
    private final MemoryWatch memory;
    private final Map<LoopContext, ClientDecoder> decoders = new ConcurrentHashMap<>();
    private final Map<Long, ClientConnection> open = new ConcurrentHashMap<>();
    private final AtomicInteger openCount = new AtomicInteger();
    private final AtomicLong ids = new AtomicLong(FIRST_ID);
    private final AtomicLong accepted = new AtomicLong();
    private final AtomicLong slowConsumers = new AtomicLong();
    private final AtomicLong staleConnections = new AtomicLong();
    private final AtomicLong stalledClients = new AtomicLong();
    /** Guards the ring of closed clients: it is touched once in a connection's life, and by monitoring. */
    private final ReentrantLock closedLock = new ReentrantLock();

    private final ArrayDeque<ClosedClient> closed = new ArrayDeque<>();
    private volatile ClientSettings settings;
    private volatile ClientSettings webSocketSettings;
    private volatile ClientWatcher watcher = ClientWatcher.NONE;

    /**
     * The clients of one broker.
     *
     * @param admission decides who may connect; another one after each change
     * @param random a source that may be used from several threads
     * @param memory is notified when memory has ended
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
        this.admission = admission;
        this.accounts = accounts;
        this.log = log;
        this.clock = clock;
        this.random = random;
        this.memory = memory;
    }

    /** The decoder that the clients of {@code loop} share. */
    ClientDecoder decoderOf(LoopContext loop) {
        return decoders.computeIfAbsent(loop, each -> new ClientDecoder());
    }

    /** What applies now. */
    public ClientSettings settings() {
        return settings;
    }

    /** What applies now to WebSocket clients. */
    public ClientSettings webSocketSettings() {
        return webSocketSettings;
    }

    /**
     * Replaces the settings; open connections take over what concerns them on their own loops.
     *
     * @param forWebSocket what applies to WebSocket clients
     */
    public void reconfigure(ClientSettings newSettings, ClientSettings forWebSocket) {
        this.settings = newSettings;
        this.webSocketSettings = forWebSocket;
        refresh();
        ExcessClients.turnAway(this);
    }

    /** Open connections look again at what applies to them: their account has changed. */
    public void refresh() {
        open.values().forEach(client -> client.loop().run(client::settingsChanged));
    }

    /** Notifies {@code newWatcher}, and nobody else, of clients that come and go from now on. */
    public void watch(ClientWatcher newWatcher) {
        this.watcher = newWatcher;
    }

    ClientWatcher watcher() {
        return watcher;
    }

    /** Tells all clients that the server's INFO changed. */
    public void announceInfo() {
        open.values().forEach(client -> client.loop().run(client::announceInfo));
    }

    /** Ends all connections because the server stops, and waits until no loop has one any more. */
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
        closedLock.lock();
        try {
            open.remove(client.id());
            openCount.decrementAndGet();
            countForAccount(ended, client.loop().router().batch());
            closed.addLast(ended);
            while (closed.size() > settings.maxClosedClients()) {
                closed.removeFirst();
            }
        } finally {
            closedLock.unlock();
        }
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

    /** The subscriptions of a closed client are kept for monitoring, unless they are so many that memory would tell. */
    private static boolean keepsSubscriptions(ClientConnection client) {
        return client.session().subscriptionCount() <= CLOSED_SUBSCRIPTIONS_MAX;
    }

    private void countReason(CloseReason reason) {
        switch (reason) {
            case SLOW_CONSUMER_PENDING_BYTES, SLOW_CONSUMER_WRITE_DEADLINE -> slowConsumers.incrementAndGet();
            case STALE_CONNECTION -> staleConnections.incrementAndGet();
            default -> {} // not counted on their own
        }
    }

    void countStall() {
        stalledClients.incrementAndGet();
    }

    /** The number of one more connection, whatever it is for. */
    public long nextId() {
        return ids.getAndIncrement();
    }

    Supplier<ConnectionAdmission> admission() {
        return admission;
    }

    Accounts accounts() {
        return accounts;
    }

    /** Writes a debug line about a client. */
    void debug(ClientConnection client, String text) {
        if (log.isEnabled(ServerLog.Level.DEBUG)) {
            log.debug(client.label() + text);
        }
    }

    MemoryWatch memory() {
        return memory;
    }

    ServerLog log() {
        return log;
    }

    /** The broker's clock. */
    public BrokerClock clock() {
        return clock;
    }

    RandomGenerator random() {
        return random;
    }

    /** The open connections, in no order. */
    public Collection<ClientConnection> open() {
        return open.values();
    }

    /**
     * The open connections at a moment at which {@code ofClosed} reads what accounts have counted of the closed ones. So each connection is in
     * exactly one of the two, and the sums never fall.
     */
    public List<ClientConnection> openWhile(Runnable ofClosed) {
        closedLock.lock();
        try {
            ofClosed.run();
            return List.copyOf(open.values());
        } finally {
            closedLock.unlock();
        }
    }

    /** The open connection with this number, or null. */
    public @Nullable ClientConnection find(long id) {
        return open.get(id);
    }

    /** The connections that closed last, oldest first. */
    public List<ClosedClient> closed() {
        closedLock.lock();
        try {
            return new ArrayList<>(closed);
        } finally {
            closedLock.unlock();
        }
    }

    /** The number of open connections. */
    public int openCount() {
        return openCount.get();
    }

    /** The number of connections accepted since the start. */
    public long accepted() {
        return accepted.get();
    }

    /** The number of clients cut off because they did not take their messages. */
    public long slowConsumers() {
        return slowConsumers.get();
    }

    /** The number of clients closed because they did not answer PINGs. */
    public long staleConnections() {
        return staleConnections.get();
    }

    /** How often a publisher was slowed down for a receiver. */
    public long stalledClients() {
        return stalledClients.get();
    }
}
