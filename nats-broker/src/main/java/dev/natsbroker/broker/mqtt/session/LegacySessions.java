package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.mqtt.store.AccountStores;
import dev.natsbroker.broker.mqtt.store.LegacyStore;
import dev.natsbroker.broker.mqtt.store.MessageStore;
import dev.natsbroker.broker.mqtt.store.Stages;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Converts a session of nats-server. The new record is written first, with the old one inside; the steps after that can be repeated after a crash.
 * The old consumers keep the messages in the stream until the new one exists.
 */
final class LegacySessions {

    private final SessionLease lease;
    private final SessionState state;
    private final AccountStores stores;
    private final LegacyRecord old;
    private final LegacyStore oldStore;

    /** By the keys of the old consumers. */
    private final Map<String, Long> ackFloors = new HashMap<>();

    private LegacySessions(SessionLease lease, LegacyRecord old) {
        this.lease = lease;
        this.state = lease.state;
        this.stores = lease.stores;
        this.old = old;
        this.oldStore = new LegacyStore(stores.jetStream, state.id, lease.key);
    }

    /** Begins or completes the conversion of a claimed session, if it needs one. The next write of the record concludes it. */
    static CompletableFuture<Void> convert(SessionLease lease) {
        LegacyRecord old = lease.state.legacy;
        return old == null ? Stages.done() : new LegacySessions(lease, old).run();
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
                .thenCompose(end -> readAckFloors(end.sequence()).thenRun(() -> subscribe(end)))
                .thenCompose(subscribed -> oldStore.forEachRelease(state.released::add))
                .thenCompose(read -> oldStore.forEachUnreleased(each -> {
                    state.received.put(each.packetId(), each.messageId());
                    return Stages.done();
                }));
    }

    private CompletableFuture<Void> readAckFloors(long streamEnd) {
        return Stages.forEach(
                old.consumers().entrySet(),
                consumer -> oldStore.ackFloor(consumer.getValue(), streamEnd)
                        .thenAccept(floor -> ackFloors.put(consumer.getKey(), floor)));
    }

    private void subscribe(MessageStore.StreamEnd end) {
        old.subscriptions().forEach((subject, qos) -> {
            String filter = LegacyRecord.filterOf(subject);
            if (filter != null) {
                subscribe(subject, filter, qos, end.sequence());
            }
        });
        state.allSubscriptions().stream()
                .filter(SessionSubscription::needsConsumer)
                .mapToLong(SessionSubscription::since)
                .min()
                .ifPresent(since -> state.consumer = new SessionState.ConsumerName(
                        lease.key + '_' + stores.loop.uniqueId(), since + 1, end.created()));
    }

    /** {@code a/#} begins at the later of its two consumers. What the other lacks up to there comes by an ended subscription. */
    private void subscribe(String subject, String filter, int qos, long streamEnd) {
        MqttSubscription granted = granted(filter, qos);
        long since = ackFloors.getOrDefault(subject, streamEnd);
        if (qos > 0 && granted.topics().group() != null) {
            state.groups.add(filter);
        } else if (qos > 0 && !filter.equals("/#") && filter.endsWith("/#")) {
            long ofParent = ackFloors.getOrDefault(parentOf(subject) + LegacyRecord.PARENT_SUFFIX, since);
            String behind = ofParent < since ? parentOf(filter) : parentOf(filter) + "/+/#";
            long earlier = Math.min(since, ofParent);
            since = Math.max(since, ofParent);
            if (earlier < since) {
                state.ended.add(new SessionSubscription(granted(behind, qos), earlier, since));
            }
        }
        state.subscriptions.put(filter, new SessionSubscription(granted, since, 0));
    }

    private static String parentOf(String withWildcard) {
        return withWildcard.substring(0, withWildcard.length() - "/#".length());
    }

    private static MqttSubscription granted(String filter, int qos) {
        return new MqttSubscription(filter, qos, false, false, 0);
    }

    private CompletableFuture<?> createConsumer() {
        SessionState.ConsumerName consumer = state.consumer;
        return consumer == null
                ? Stages.done()
                : stores.messages.putSessionConsumer(
                        consumer.name(), state.id, new SubscriptionMatcher(state).subjects(), consumer.start());
    }

    private CompletableFuture<Void> passOn(LegacyStore.Unreleased unreleased) {
        return stores.retained
                .retain(unreleased.message())
                .thenCompose(
                        retained -> stores.messages.publish(unreleased.message(), unreleased.messageId(), "", null))
                .thenRun(() -> new ReceivedPackets(lease).stored(unreleased.packetId()));
    }
}
