package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.connection.MqttCounters;
import dev.natsbroker.broker.mqtt.message.Publication;
import dev.natsbroker.broker.mqtt.message.Sparkplug;
import dev.natsbroker.broker.mqtt.store.AccountStores;
import dev.natsbroker.broker.mqtt.store.MqttLoop;
import dev.natsbroker.broker.mqtt.store.Stages;
import dev.natsbroker.broker.mqtt.store.StoreException;
import dev.natsbroker.broker.subject.Subjects;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/** The transitions of a session's record: a client connects, or it is absent and its will or its expiry may be due. */
final class SessionLifecycle {

    private static final int CLAIM_ATTEMPTS = 5;

    private final SessionLease lease;
    private final AccountStores stores;
    private final MqttLoop loop;

    SessionLifecycle(SessionLease lease) {
        this.lease = lease;
        this.stores = lease.stores;
        this.loop = stores.loop;
    }

    /** Takes the session from wherever it is; the result says whether an earlier one continues. */
    CompletableFuture<Boolean> connect(SessionRequest request) {
        lease.sessions.peers().announceTakeover(stores, lease.key);
        return connect(request, CLAIM_ATTEMPTS);
    }

    private CompletableFuture<Boolean> connect(SessionRequest request, int attempts) {
        CompletableFuture<Boolean> claimed =
                lease.load().thenCompose(this::awaitRelease).thenCompose(exists -> claim(request, exists));
        return attempts == 1
                ? claimed
                : claimed.exceptionallyCompose(
                        StoreException.on(StoreException.Kind.CONFLICT, () -> connect(request, attempts - 1)));
    }

    private CompletableFuture<Boolean> awaitRelease(boolean exists) {
        SessionOwner owner = lease.state.owner;
        SessionPeers peers = lease.sessions.peers();
        return owner == null || !peers.mayBeRunning(owner)
                ? CompletableFuture.completedFuture(exists)
                : peers.requestRelease(stores, owner, lease.key).thenCompose(answered -> lease.load());
    }

    private CompletableFuture<Boolean> claim(SessionRequest request, boolean exists) {
        lease.claim();
        boolean continues = exists && !request.cleanStart() && !hasExpired();
        return LegacySessions.convert(lease)
                .thenCompose(converted -> settle(!continues))
                .thenCompose(settled -> {
                    lease.state.owner = lease.sessions.peers().self();
                    lease.state.expirySeconds = request.expirySeconds();
                    lease.state.will = request.will();
                    return lease.save();
                })
                .thenApply(saved -> continues);
    }

    /** Does what is due for an absent client, and releases the record. */
    CompletableFuture<Void> leave() {
        return LegacySessions.convert(lease)
                .thenCompose(converted -> settle(hasExpired()))
                .thenCompose(settled -> {
                    lease.state.owner = null;
                    return lease.save();
                })
                .exceptionallyCompose(failure -> deleteOrphanedConsumer(failure)
                        .thenCompose(deleted -> CompletableFuture.failedFuture(failure)));
    }

    /** If an operator has removed the record, nothing else names the consumer, which would collect messages for ever. */
    private CompletableFuture<Void> deleteOrphanedConsumer(Throwable failure) {
        SessionState.ConsumerName consumer = lease.state.consumer;
        if (consumer == null || !StoreException.is(failure, StoreException.Kind.CONFLICT)) {
            return Stages.done();
        }
        return stores.records
                .read(lease.key)
                .thenCompose(current ->
                        current.revision() == 0 ? stores.messages.deleteConsumer(consumer.name()) : Stages.done());
    }

    private boolean hasExpired() {
        return !lease.state.outlivesConnection() || lease.state.expiresMillis() <= loop.nowMillis();
    }

    /** Writes first, which fails if another server has the session. After a crash in between, the next owner repeats the steps. */
    private CompletableFuture<Void> settle(boolean ends) {
        SessionState state = lease.state;
        boolean isWillDue = state.will != null && (ends || state.dueMillis() <= loop.nowMillis());
        if (!ends) {
            return isWillDue ? lease.save().thenCompose(saved -> publishWill()) : Stages.done();
        }
        boolean isExpired = hasExpired();
        if (state.outlivesConnection() && isExpired) {
            loop.count(MqttCounters.Event.SESSION_EXPIRED);
        }
        state.expirySeconds = 0;
        SessionState.ConsumerName consumer = state.consumer;
        return (state.needsCleanup() ? lease.save() : Stages.done())
                .exceptionallyCompose(failure -> freeSpace(isExpired ? consumer : null, failure))
                .thenCompose(saved -> publishWill())
                .thenCompose(
                        published -> consumer == null ? Stages.done() : stores.messages.deleteConsumer(consumer.name()))
                .thenCompose(deleted ->
                        Stages.forEach(state.groups, filter -> SharedGroups.leave(stores, filter, lease.key)))
                .thenRun(() -> lease.state = SessionState.of(state.id));
    }

    /** The messages of an expired session may be what leaves no space for its record. The next sweep does the rest. */
    private CompletableFuture<Void> freeSpace(SessionState.@Nullable ConsumerName expired, Throwable failure) {
        boolean helps = expired != null && StoreException.is(failure, StoreException.Kind.QUOTA);
        return (helps
                        ? stores.messages.deleteConsumer(
                                Objects.requireNonNull(expired).name())
                        : Stages.done())
                .thenCompose(deleted -> CompletableFuture.failedFuture(failure));
    }

    private CompletableFuture<Void> publishWill() {
        Will will = lease.state.will;
        if (will == null) {
            return Stages.done();
        }
        long now = loop.nowMillis();
        Publication message =
                Sparkplug.withTimeOfDeath(will.message(), () -> now).expiringIn(will.expirySeconds(), now);
        return unlessRejected(stores.retained.retain(message))
                .thenCompose(retained ->
                        unlessRejected(stores.messages.publish(message, message.qos() == 2 ? will.id() : "", "", null)))
                .thenRun(() -> {
                    lease.state.will = null;
                    loop.count(MqttCounters.Event.WILL);
                });
    }

    /** A will that exceeds a limit must not keep its client from connecting. */
    private CompletableFuture<Void> unlessRejected(CompletableFuture<?> step) {
        return Stages.onFailure(step, failure -> {
            if (StoreException.is(failure, StoreException.Kind.UNAVAILABLE)) {
                throw new CompletionException(failure);
            }
            lease.sessions.report(loop, "store the will of " + Subjects.quote(lease.state.id), failure);
        });
    }
}
