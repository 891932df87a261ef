package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.mqtt.store.AccountStores;
import dev.natsbroker.broker.mqtt.store.InternalClient;
import dev.natsbroker.broker.mqtt.store.StoreDomain;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/** The messages about sessions between the servers that share an account's streams. Thread-safe. */
final class SessionPeers {

    /** Then the session is taken anyway, and the former owner can no longer write. */
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration PING_TIMEOUT = Duration.ofSeconds(2);

    /** The name of every owner that is a nats-server; none of ours has a blank in its name. */
    private static final String NATS_SERVER = "a nats-server";

    private final Account account;
    private final SessionOwner self;
    private final boolean hasOthers;
    private final String prefix;
    private final Set<SessionOwner> seenNatsServers = ConcurrentHashMap.newKeySet();

    SessionPeers(Account account, SessionOwner self, StoreDomain domain, boolean hasOthers) {
        this.account = account;
        this.self = self;
        this.hasOthers = hasOthers;
        this.prefix = "$MQTT.server." + ShortHash.of(domain.sessionPrefix()) + '.';
    }

    SessionOwner self() {
        return self;
    }

    /** Responds to the others, which ask for sessions by their keys. */
    void serve(AccountStores stores, AccountSessions sessions) {
        if (!hasOthers) {
            return;
        }
        stores.client.subscribe(prefix + "takeover.*", null, notice -> {
            if (!notice.subject().endsWith(self.id())) {
                sessions.evict(notice.text());
            }
        });
        stores.client.subscribe(prefix + self.id(), null, request -> {
            if (request.reply().startsWith("$MQTT.JSA.")) {
                sessions.evict(request.text())
                        .thenRunAsync(() -> stores.client.publish(request.reply(), ""), stores.loop::execute);
            }
        });
    }

    /** False for this server, and for its earlier processes. */
    boolean mayBeRunning(SessionOwner other) {
        return hasOthers && !other.name().equals(self.name());
    }

    /** Closes a connection that has no record, wherever it is. */
    void announceTakeover(AccountStores stores, String key) {
        if (hasOthers) {
            stores.client.publish(prefix + "takeover." + self.id(), key);
        }
    }

    CompletableFuture<Boolean> requestRelease(AccountStores stores, SessionOwner owner, String key) {
        return stores.jetStream.ask(prefix + owner.id(), key, RELEASE_TIMEOUT);
    }

    CompletableFuture<Boolean> ping(AccountStores stores, SessionOwner owner) {
        return owner.name().equals(NATS_SERVER)
                ? CompletableFuture.completedFuture(wasSeen(owner))
                : stores.jetStream.ask(prefix + owner.id(), "", PING_TIMEOUT);
    }

    /** A record of nats-server does not say whether its client is connected, so it counts as owned by its writer. */
    static @Nullable SessionOwner ownerOf(SessionState state) {
        return state.owner == null && state.legacy != null
                ? new SessionOwner(NATS_SERVER, state.legacy.origin())
                : state.owner;
    }

    /** A nats-server that shares the streams would not notice that its sessions were removed, so it keeps them even while it is out of reach. */
    private boolean wasSeen(SessionOwner natsServer) {
        if (InternalClient.hasSubscriberBelow(account, "$MQTT.JSA." + natsServer.id() + '.')) {
            seenNatsServers.add(natsServer);
        }
        return seenNatsServers.contains(natsServer);
    }
}
