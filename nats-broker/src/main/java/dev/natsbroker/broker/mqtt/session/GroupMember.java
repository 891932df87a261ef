package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.connection.MqttCounters;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.mqtt.message.Publication;
import dev.natsbroker.broker.mqtt.message.TopicFilter;
import dev.natsbroker.broker.mqtt.store.AccountStores;
import dev.natsbroker.broker.mqtt.store.ConsumedMessage;
import dev.natsbroker.broker.mqtt.store.MessageSnapshot;
import dev.natsbroker.broker.mqtt.store.MessageStore;
import dev.natsbroker.broker.mqtt.store.Stages;
import dev.natsbroker.broker.runtime.Timers;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A session's share of the QoS 1 messages of a shared subscription. What it has not acknowledged when it disconnects goes to another member. */
final class GroupMember implements OutboxEntry.EntrySource {

    private static final String NAK = "-NAK";
    private static final String NAK_WITH_DELAY = "-NAK 250ms";

    /** A message that no member may receive would otherwise occupy the group's window for ever. */
    private static final int DENIED_DELIVERIES_MAX = 100;

    /** After so many, the members that may receive it are probably offline. */
    private static final int IMMEDIATE_DELIVERIES_MAX = 40;

    private static final String NAK_FOR_ABSENT = "-NAK 1m";

    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);

    private final SessionLease lease;
    private final AccountStores stores;
    private final SessionClient client;
    private final SessionOutbox outbox;
    private final TopicFilter filter;
    private final Map<Long, String> ackSubjects = new LinkedHashMap<>();
    private MqttSubscription granted;
    private @Nullable Subscription subscription;
    private Timers.@Nullable Timer check;
    private boolean isStopped;

    GroupMember(SessionLease lease, SessionClient client, SessionOutbox outbox, MqttSubscription granted) {
        this.lease = lease;
        this.stores = lease.stores;
        this.client = client;
        this.outbox = outbox;
        this.granted = granted;
        this.filter = granted.topics();
    }

    CompletableFuture<Void> join() {
        return SharedGroups.join(stores, granted.filter(), lease.key).thenCompose(this::consume);
    }

    /** Repeated, because a queue group has no heartbeats that would show that its consumer was deleted. */
    private CompletableFuture<Void> consume(String consumer) {
        return stores.messages.putGroupConsumer(consumer, filter.subjects()).thenRun(() -> {
            if (isStopped) {
                return;
            }
            if (subscription == null) {
                subscription = stores.client.subscribe(MessageStore.deliverSubject(consumer), consumer, this::receive);
            }
            check = stores.loop.after(CHECK_INTERVAL, () -> Stages.onFailure(consume(consumer), client::failed));
        });
    }

    void replace(MqttSubscription next) {
        granted = next;
    }

    private void receive(MessageSnapshot delivery) {
        ConsumedMessage consumed = ConsumedMessage.of(delivery);
        if (consumed == null || ackSubjects.replace(consumed.sequence(), consumed.ackSubject()) != null) {
            return;
        }
        Publication message = consumed.message();
        String ack = consumed.ackSubject();
        if (!filter.matches(message.subject())) {
            stores.client.publish(ack, "");
        } else if (!client.mayReceive(message.subject(), filter.group())) {
            decline(consumed);
        } else if (isStopped || outbox.isFull()) {
            stores.client.publish(ack, isStopped ? NAK : NAK_WITH_DELAY);
        } else {
            ackSubjects.put(consumed.sequence(), ack);
            boolean retain = granted.retainAsPublished() && message.hasRetainFlag();
            outbox.addShared(new OutboxEntry(
                    this,
                    consumed.sequence(),
                    ack,
                    new OutboundPublish(
                            message,
                            1,
                            PacketIds.SHARED.of(consumed.sequence()),
                            retain,
                            consumed.deliveries() > 1,
                            granted.ids())));
        }
    }

    private void decline(ConsumedMessage denied) {
        if (denied.deliveries() < DENIED_DELIVERIES_MAX) {
            stores.client.publish(
                    denied.ackSubject(), denied.deliveries() < IMMEDIATE_DELIVERIES_MAX ? NAK : NAK_FOR_ABSENT);
        } else {
            stores.client.publish(denied.ackSubject(), "");
            stores.loop.count(MqttCounters.Event.DROPPED);
        }
    }

    @Override
    public void settled(OutboxEntry entry) {
        ackSubjects.remove(entry.sequence);
        stores.client.publish(entry.ackSubject, "");
    }

    /** Takes no further messages. */
    void stop() {
        isStopped = true;
        stores.loop.cancel(check);
        stores.client.unsubscribe(subscription);
    }

    /** Also returns the unacknowledged ones to the group. */
    void close() {
        stop();
        ackSubjects.values().forEach(ack -> stores.client.publish(ack, NAK));
        ackSubjects.clear();
    }
}
