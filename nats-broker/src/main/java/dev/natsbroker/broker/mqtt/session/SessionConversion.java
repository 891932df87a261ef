package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.mqtt.legacy.LegacyRecord;
import dev.natsbroker.broker.mqtt.legacy.LegacyStore;
import dev.natsbroker.broker.mqtt.store.AccountStores;
import dev.natsbroker.broker.mqtt.store.MessageStore;
import dev.natsbroker.broker.mqtt.store.Stages;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Converts a session of nats-server. The new record is written first, with the old one inside; the steps after that can be repeated after a crash.
 * The old consumers keep the messages in the stream until the new one exists.
 */
final class SessionConversion {

    private final SessionLease lease;
    private final SessionState state;
    private final AccountStores stores;
    private final LegacyRecord old;
    private final LegacyStore oldStore;

    private SessionConversion(SessionLease lease, LegacyRecord old) {
        this.lease = lease;
        this.state = lease.state;
        this.stores = lease.stores;
        this.old = old;
        this.oldStore = new LegacyStore(stores.jetStream, state.id, lease.key);
    }

    /** Begins or completes the conversion of a claimed session, if it needs one. The next write of the record concludes it. */
    static CompletableFuture<Void> convert(SessionLease lease) {
        LegacyRecord old = lease.state.legacy;
        return old == null ? Stages.done() : new SessionConversion(lease, old).run();
    }

    private CompletableFuture<Void> run() {
        boolean needsReading = state.format == 0 && !old.clean();
        state.format = SessionState.FORMAT;
        return (needsReading ? read() : Stages.done())
                .thenCompose(read -> lease.save())
                .thenCompose(saved -> createConsumer())
                .thenCompose(created -> old.clean() ? Stages.done() : oldStore.forEachUnreleased(this::passOn))
                .thenCompose(passed -> oldStore.deleteQos2State())
                .thenCompose(deleted -> Stages.forEach(old.consumers().values(), stores.messages::deleteConsumer))
                .thenRun(() -> state.legacy = null);
    }

    private CompletableFuture<Void> read() {
        return stores.messages
                .end()
                .thenCompose(end -> oldStore.grantsOf(old, end.sequence()).thenAccept(grants -> subscribe(grants, end)))
                .thenCompose(subscribed -> oldStore.forEachRelease(state.released::add))
                .thenCompose(read -> oldStore.forEachUnreleased(each -> {
                    state.received.put(each.packetId(), each.messageId());
                    return Stages.done();
                }));
    }

    private void subscribe(List<LegacyRecord.Grant> grants, MessageStore.StreamEnd end) {
        for (LegacyRecord.Grant grant : grants) {
            MqttSubscription granted = new MqttSubscription(grant.filter(), grant.qos(), false, false, 0);
            state.restore(new SessionSubscription(granted, grant.since(), grant.until()));
            if (grant.qos() > 0 && granted.topics().group() != null) {
                state.groups.add(grant.filter());
            }
        }
        state.allSubscriptions().stream()
                .filter(SessionSubscription::needsConsumer)
                .mapToLong(SessionSubscription::since)
                .min()
                .ifPresent(since -> state.consumer = new SessionState.ConsumerName(
                        lease.key + '_' + stores.loop.uniqueId(), since + 1, end.created()));
    }

    private CompletableFuture<?> createConsumer() {
        SessionState.ConsumerName consumer = state.consumer;
        return consumer == null
                ? Stages.done()
                : stores.messages.putSessionConsumer(
                        consumer.name(),
                        state.id,
                        new SubscriptionMatcher(state).subjects(),
                        consumer.start(),
                        lease::proveHeld);
    }

    private CompletableFuture<Void> passOn(LegacyStore.Unreleased unreleased) {
        return stores.retained
                .retain(unreleased.message())
                .thenCompose(
                        retained -> stores.messages.publish(unreleased.message(), unreleased.messageId(), "", null))
                .thenRun(() -> new ReceivedPackets(lease).stored(unreleased.packetId()));
    }
}
