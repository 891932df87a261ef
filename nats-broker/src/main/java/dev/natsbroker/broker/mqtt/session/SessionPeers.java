package dev.natsbroker.broker.mqtt.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.account.Account;
import dev.natsbroker.broker.jetstream.model.ShortHash;
import dev.natsbroker.broker.mqtt.legacy.LegacyPeers;
import dev.natsbroker.broker.mqtt.message.MqttHeaders;
import dev.natsbroker.broker.mqtt.store.AccountStores;
import dev.natsbroker.broker.mqtt.store.StoreDomain;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The messages about sessions between the servers that share an account's streams. Thread-safe. */
final class SessionPeers {

    /** Then the session is taken anyway, and the former owner can no longer write. */
    private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration PING_TIMEOUT = Duration.ofSeconds(2);

    /** The name of every owner that is a nats-server; none of ours has a blank in its name. */
    private static final String NATS_SERVER = "a nats-server";

    /** The user who takes a session over. */
    private static final String USER = "Nmqtt-User";

    private final SessionOwner self;
    private final boolean hasOthers;
    private final String prefix;
    private final LegacyPeers legacy;

    SessionPeers(Account account, SessionOwner self, StoreDomain domain, boolean hasOthers) {
        this.self = self;
        this.hasOthers = hasOthers;
        this.prefix = "$MQTT.server." + ShortHash.of(domain.sessionPrefix()) + '.';
        this.legacy = new LegacyPeers(account);
    }

    SessionOwner self() {
        return self;
    }

    /** Responds to the others, which ask for sessions by their keys. */
    void serve(AccountStores stores, AccountSessions sessions) {
        if (!hasOthers) {
            return;
        }
        stores.client.subscribe(prefix + "takeover.>", null, notice -> {
            SessionLease lease = sessions.leaseOf(notice.text());
            String user = MqttHeaders.value(notice.headers(), USER);
            if (lease != null
                    && !notice.subject().endsWith(self.id())
                    && (user == null || lease.yieldsTo(URLDecoder.decode(user, UTF_8)))) {
                lease.evict();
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

    /** Closes a connection that has no record, wherever it is, unless it is another user's. */
    void announceTakeover(SessionLease lease) {
        if (hasOthers) {
            String user = URLEncoder.encode(SessionUser.nameOf(lease.user), UTF_8);
            lease.stores.client.publish(prefix + "takeover." + self.id(), MqttHeaders.line(USER, user), lease.key);
        }
    }

    CompletableFuture<Boolean> requestRelease(SessionLease lease) {
        SessionOwner owner = Objects.requireNonNull(lease.state.owner);
        return lease.stores.jetStream.ask(prefix + owner.id(), lease.key, RELEASE_TIMEOUT);
    }

    CompletableFuture<Boolean> ping(AccountStores stores, SessionOwner owner) {
        return owner.name().equals(NATS_SERVER)
                ? CompletableFuture.completedFuture(legacy.haveIncludedNatsServer(owner.id()))
                : stores.jetStream.ask(prefix + owner.id(), "", PING_TIMEOUT);
    }

    /** A record of nats-server does not say whether its client is connected, so it counts as owned by its writer. */
    static @Nullable SessionOwner ownerOf(SessionState state) {
        return state.owner == null && state.legacy != null
                ? new SessionOwner(NATS_SERVER, state.legacy.origin())
                : state.owner;
    }
}
