package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.mqtt.store.AccountStores;
import dev.natsbroker.broker.mqtt.store.MqttLoop;
import dev.natsbroker.broker.mqtt.store.RecordStore;
import dev.natsbroker.broker.mqtt.store.Stages;
import dev.natsbroker.broker.runtime.Timers;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.ObjLongConsumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Publishes the wills and ends the sessions that no connection takes care of: those with a delay, and those of a server that is gone. Every server
 * follows the account's records, and the first to write one acts on it. Owned by one event loop.
 */
final class SessionSweeper {

    private static final int MISSED_PINGS_MAX = 3;
    private static final int CONCURRENT_SESSIONS = 64;

    /** A record that has a will or an expiry. */
    private record Watched(
            String clientId, long revision, @Nullable SessionOwner owner, long dueMillis) {}

    private final AccountSessions sessions;
    private final ObjLongConsumer<SessionLease> settler;
    private final AccountStores stores;
    private final MqttLoop loop;
    private final Map<String, Watched> watched = new HashMap<>();
    private final Map<SessionOwner, Integer> missedPings = new HashMap<>();
    private Timers.@Nullable Timer timer;
    private long timerMillis = Long.MAX_VALUE;
    private Duration expiryMax = Duration.ZERO;
    private long revision;

    /** Whether the stream has answered since the last pings. If not, it may be this server that is cut off from the others. */
    private boolean hasScanned;

    private boolean isSweeping;
    private boolean isRequested;

    /** @param settler does what is due in a revision of a record, and releases its lease */
    SessionSweeper(AccountSessions sessions, AccountStores stores, ObjLongConsumer<SessionLease> settler) {
        this.settler = settler;
        this.sessions = sessions;
        this.stores = stores;
        this.loop = stores.loop;
    }

    /** Called every {@link AccountSessions#SWEEP_INTERVAL}. */
    void tick() {
        if (!expiryMax.equals(loop.options().mqtt().maxSessionExpiry()) && !isSweeping) {
            expiryMax = loop.options().mqtt().maxSessionExpiry();
            forget();
        }
        SessionPeers peers = sessions.peers();
        Set<SessionOwner> owners = watched.values().stream()
                .map(Watched::owner)
                .filter(Objects::nonNull)
                .filter(peers::mayBeRunning)
                .collect(Collectors.toSet());
        missedPings.keySet().retainAll(owners);
        int miss = hasScanned ? 1 : 0;
        hasScanned = false;
        owners.forEach(owner -> peers.ping(stores, owner)
                .thenAccept(
                        answered -> missedPings.put(owner, answered ? 0 : missedPings.getOrDefault(owner, 0) + miss)));
        sweep();
    }

    /** Sweeps at this time, if that is before the next tick. */
    void sweepAt(long dueMillis) {
        long delay = dueMillis - loop.nowMillis();
        if (dueMillis < timerMillis && delay <= AccountSessions.SWEEP_INTERVAL.toMillis()) {
            loop.cancel(timer);
            timerMillis = dueMillis;
            timer = loop.after(Duration.ofMillis(delay), () -> {
                timerMillis = Long.MAX_VALUE;
                sweep();
            });
        }
    }

    private void sweep() {
        isRequested = isSweeping;
        if (isSweeping) {
            return;
        }
        isSweeping = true;
        CompletableFuture<Void> swept = stores.streams
                .ready()
                .thenCompose(ready -> Stages.onFailure(
                        stores.streams.applyQueueLimits(),
                        failure -> sessions.report(loop, "apply the limits of queues", failure)))
                .thenCompose(applied -> stores.records.scan(revision, this::note))
                .thenRun(() -> hasScanned = true)
                .thenCompose(scanned -> settleDue())
                .thenCompose(settled -> sessions.quota()
                        .recountIfDue(stores.records, loop.clients().clock().nanoTime()));
        Stages.onFailure(swept, failure -> {
                    forget();
                    loop.log().debug("Unable to read the MQTT sessions: " + failure.getMessage());
                })
                .thenRun(() -> {
                    isSweeping = false;
                    if (isRequested) {
                        loop.execute(this::sweep);
                    }
                });
    }

    /** The stream is out of reach. It may be a new one next time, and it may be this server that is cut off from the others. */
    void forget() {
        List.copyOf(watched.keySet()).forEach(this::unwatch);
        sessions.quota().clear();
        missedPings.clear();
        revision = 0;
    }

    private void unwatch(String key) {
        Watched gone = watched.remove(key);
        if (gone != null) {
            sessions.quota().holdClientIds(-gone.clientId.length());
        }
    }

    private void note(RecordStore.Versioned stored) {
        revision = stored.revision();
        unwatch(stored.key());
        SessionState state;
        try {
            state = stored.json().isEmpty()
                    ? null
                    : SessionState.parse(stored.json()).limitedBy(loop.options().mqtt());
        } catch (IllegalStateException unreadable) {
            sessions.report(loop, "read the session " + stored.key(), unreadable);
            return;
        }
        SessionOwner self = sessions.peers().self();
        boolean isOurs = state != null && self.equals(state.owner);
        SessionLease lease = sessions.leaseOf(stored.key());
        sessions.quota()
                .note(
                        stored.key(),
                        state != null && state.outlivesConnection(),
                        state == null ? 0 : state.filterCount());
        if (lease != null && !isOurs) {
            lease.writtenElsewhere(revision, state == null ? null : state.user);
        }
        if (state != null && state.dueMillis() != Long.MAX_VALUE) {
            sessions.quota().holdClientIds(state.id.length());
            watched.put(
                    stored.key(),
                    new Watched(state.id, revision, isOurs ? self : SessionPeers.ownerOf(state), state.dueMillis()));
        }
    }

    private CompletableFuture<Void> settleDue() {
        long now = loop.nowMillis();
        Queue<Watched> due = new ArrayDeque<>();
        watched.forEach((key, each) -> {
            SessionOwner owner = each.owner;
            if (owner == null && each.dueMillis > now) {
                sweepAt(each.dueMillis);
            } else if (sessions.leaseOf(key) == null && (owner == null || isGone(owner))) {
                due.add(each);
            }
        });
        return CompletableFuture.allOf(Stream.generate(() -> settleNext(due))
                .limit(CONCURRENT_SESSIONS)
                .toArray(CompletableFuture<?>[]::new));
    }

    private boolean isGone(SessionOwner owner) {
        return !sessions.peers().mayBeRunning(owner) || missedPings.getOrDefault(owner, 0) >= MISSED_PINGS_MAX;
    }

    private CompletableFuture<Void> settleNext(Queue<Watched> due) {
        return due.isEmpty()
                ? Stages.done()
                : settle(due.remove()).thenComposeAsync(settled -> settleNext(due), loop::execute);
    }

    private CompletableFuture<Void> settle(Watched session) {
        SessionLease lease = new SessionLease(sessions, stores, session.clientId, null);
        if (!sessions.tryAcquire(lease)) {
            return Stages.done();
        }
        settler.accept(lease, session.revision);
        return lease.released.thenRun(() -> {
            if (lease.isLoaded() && lease.revision() != session.revision) {
                unwatch(lease.key); // the next scan finds what has replaced it
            }
        });
    }
}
