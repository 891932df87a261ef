package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.config.BrokerOptions;
import dev.natsbroker.broker.mqtt.legacy.LegacyRetained;
import dev.natsbroker.broker.mqtt.store.AccountStores;
import dev.natsbroker.broker.mqtt.store.InternalClient;
import dev.natsbroker.broker.mqtt.store.MqttCounters;
import dev.natsbroker.broker.mqtt.store.MqttLoop;
import dev.natsbroker.broker.mqtt.store.RequestWindow;
import dev.natsbroker.broker.mqtt.store.Stages;
import dev.natsbroker.broker.mqtt.store.StoreDomain;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.subject.Subjects;
import java.time.Duration;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.ObjLongConsumer;
import org.jspecify.annotations.Nullable;

/** The sessions of one account that this server has, by the hash of their client id. Thread-safe. */
public final class AccountSessions {

    /** How often the records are checked for wills and expiries. */
    public static final Duration SWEEP_INTERVAL = Duration.ofSeconds(5);

    /** Two devices with one client id replace each other no more often than this. */
    private static final long TAKEOVER_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Account account;
    private final StoreDomain domain;
    private final SessionPeers peers;
    private final MqttLoop sweeperLoop;
    private final Map<MqttLoop, AccountStores> stores = new ConcurrentHashMap<>();
    private final Map<String, SessionLease> leases = new ConcurrentHashMap<>();
    private final RequestWindow requests = new RequestWindow();
    private final SessionQuota quota;
    private final SessionSweeper sweeper;

    /** Called on {@code loop}, which then does the account's periodic work. */
    @SuppressWarnings("this-escape") // the sweeper only keeps the reference
    AccountSessions(Account account, SessionOwner self, MqttLoop loop, ObjLongConsumer<SessionLease> settler) {
        this.account = account;
        this.domain = StoreDomain.of(loop.options(), account.name());
        this.peers = new SessionPeers(account, self, domain, loop.options().hasOtherServers());
        this.sweeperLoop = loop;
        this.quota = new SessionQuota(loop.clients().clock().nanoTime(), account.heap());
        this.sweeper = new SessionSweeper(this, storesOn(loop), settler);
        peers.serve(storesOn(loop), this);
        storesOn(loop).onStreamDeleted(sweeper::forget);
    }

    /** Whether the account has a stream of sessions that this server can reach. */
    public static boolean areStored(Account account, BrokerOptions options) {
        return InternalClient.hasSubscriber(
                account, StoreDomain.of(options, account.name()).sessionPrefix() + '>');
    }

    /** The account's streams. Called on {@code loop}. */
    public AccountStores storesOn(MqttLoop loop) {
        return stores.computeIfAbsent(
                loop, each -> new AccountStores(each, account, domain, requests, LegacyRetained::separate));
    }

    /** Checks the records; to be called every {@link #SWEEP_INTERVAL}. */
    public void sweep() {
        sweeperLoop.execute(areStored(account, sweeperLoop.options()) ? sweeper::tick : sweeper::forget);
    }

    /** Gives back what the kept sessions hold of the heap budget, if the account was removed and its connections have ended; returns whether so. */
    public boolean endIfRemoved() {
        boolean hasEnded = account.isRemoved() && leases.isEmpty();
        if (hasEnded) {
            sweeperLoop.execute(sweeper::forget);
        }
        return hasEnded;
    }

    /** Completes when the present sessions are released. */
    public CompletableFuture<Void> allReleased() {
        return CompletableFuture.allOf(
                leases.values().stream().map(lease -> lease.released).toArray(CompletableFuture<?>[]::new));
    }

    SessionQuota quota() {
        return quota;
    }

    SessionPeers peers() {
        return peers;
    }

    @Nullable
    SessionLease leaseOf(String key) {
        return leases.get(key);
    }

    /**
     * Closes the connection that has the session, and completes on the lease's loop when that has released it. Fails if it is another user's.
     */
    CompletableFuture<Void> acquire(SessionLease lease) {
        if (lease.client == null) {
            throw new CancellationException();
        }
        MqttLoop loop = lease.stores.loop;
        SessionLease current = leases.putIfAbsent(lease.key, lease);
        if (current == null) {
            return Stages.done();
        }
        CompletableFuture<?> turn = current.client == null ? Stages.done() : turnToReplace(current, lease);
        if (turn != Stages.done() || !leases.replace(lease.key, current, lease)) {
            return turn.thenComposeAsync(waited -> acquire(lease), loop::execute);
        }
        current.evict();
        return current.released.thenRunAsync(() -> {}, loop::execute);
    }

    /** Returns {@link Stages#done} if the lease may replace a living connection now, else when to ask again. */
    private static CompletableFuture<?> turnToReplace(SessionLease current, SessionLease lease) {
        if (!current.yieldsTo(SessionUser.nameOf(lease.user))) {
            if (current.opened.isDone()) {
                throw SessionAccess.refusal(lease.state.id);
            }
            return CompletableFuture.anyOf(current.opened, current.released); // it may be refused itself
        }
        MqttLoop loop = lease.stores.loop;
        long now = loop.clients().clock().nanoTime();
        long wait = current.takeoverNanos.orElse(now - TAKEOVER_NANOS) + TAKEOVER_NANOS - now;
        if (wait <= 0) {
            lease.takeoverNanos = OptionalLong.of(now);
            return Stages.done();
        }
        CompletableFuture<Void> waited = new CompletableFuture<>();
        loop.after(Duration.ofNanos(wait), () -> waited.complete(null));
        return CompletableFuture.anyOf(waited, current.released);
    }

    boolean tryAcquire(SessionLease lease) {
        return leases.putIfAbsent(lease.key, lease) == null;
    }

    void release(SessionLease lease) {
        leases.remove(lease.key, lease);
        lease.released.complete(null);
    }

    /** Sweeps in time for the will or the expiry of a session that was released. */
    void watch(SessionState state) {
        long due = state.dueMillis();
        if (state.needsRecord() && state.owner == null && due != Long.MAX_VALUE) {
            sweeperLoop.execute(() -> sweeper.sweepAt(due));
        }
    }

    boolean isRemoved(SessionUser user) {
        return user.isRemoved(account, sweeperLoop);
    }

    boolean isDenied(SessionUser user, String subject) {
        return user.isDenied(subject, account, sweeperLoop);
    }

    /** Closes the connection with this key, and completes when its session is released. */
    CompletableFuture<Void> evict(String key) {
        SessionLease lease = leases.get(key);
        if (lease == null) {
            return Stages.done();
        }
        lease.evict();
        return lease.released;
    }

    void report(MqttLoop loop, String action, Throwable failure) {
        loop.count(MqttCounters.Event.STORE_FAILURE);
        String text = "MQTT: unable to " + action + " in account " + Subjects.quote(account.name()) + ": "
                + failure.getMessage();
        loop.log().refused(Level.WARN, RefusalCause.MQTT_STORE_FAILED.of(text).in(account.name()));
    }
}
