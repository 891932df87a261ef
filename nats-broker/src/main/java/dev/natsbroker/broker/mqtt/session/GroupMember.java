package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.mqtt.message.Publication;
import dev.natsbroker.broker.mqtt.message.TopicFilter;
import dev.natsbroker.broker.mqtt.store.AccountStores;
import dev.natsbroker.broker.mqtt.store.ConsumedMessage;
import dev.natsbroker.broker.mqtt.store.MqttCounters;
import dev.natsbroker.broker.mqtt.store.Stages;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.runtime.Timers;
import dev.natsbroker.broker.subject.Subjects;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A session's share of the QoS 1 messages of a shared subscription. It asks for as many as its client has room for, and reports progress on each
 * until the client acknowledges it. A message goes to another member when the client disconnects, or after {@code ack_wait} if this server fails.
 */
final class GroupMember implements OutboxEntry.EntrySource {

    private static final String IN_PROGRESS = "+WPI";
    private static final String NAK = "-NAK";
    private static final String NAK_WITH_DELAY = "-NAK 250ms";

    /** So that one or two reports can be lost at a change of leader. */
    private static final int REPORTS_PER_ACK_WAIT = 4;

    /** How long a message waits for room that another subscription has taken since it was asked for. */
    private static final Duration ROOM_TIMEOUT = Duration.ofMillis(250);

    /** A denied message waits for the square of its deliveries in milliseconds, which adds up to an hour with so many. */
    private static final int DENIED_DELIVERIES_MAX = 220;

    private static final Duration CHECK_INTERVAL = Duration.ofMinutes(1);

    private final SessionLease lease;
    private final AccountStores stores;
    private final SessionClient client;
    private final SessionOutbox outbox;
    private final TopicFilter filter;

    /** Of the messages that it holds, by their sequences. */
    private final Map<Long, String> ackSubjects = new LinkedHashMap<>();

    private MqttSubscription granted;
    private Duration ackWait = Duration.ZERO;
    private @Nullable GroupReader reader;
    private Timers.@Nullable Timer check;
    private Timers.@Nullable Timer progressReport;
    private Timers.@Nullable Timer roomTimeout;
    private long lastSent;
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

    /** Repeated, which restores a consumer that was deleted. */
    private CompletableFuture<Void> consume(String consumer) {
        return stores.messages.putGroupConsumer(consumer, filter.subjects()).thenAccept(info -> {
            if (isStopped) {
                return;
            }
            ackWait = info.ackWait();
            if (reader == null) {
                reader = new GroupReader(stores, consumer, this::receive, this::requestMessages);
                requestMessages();
            }
            check = stores.loop.after(CHECK_INTERVAL, () -> Stages.onFailure(consume(consumer), client::failed));
        });
    }

    void replace(MqttSubscription next) {
        granted = next;
    }

    /** Asks for messages if the client has room, and no request is open. */
    void requestMessages() {
        if (reader != null && reader.isIdle()) {
            reader.request(outbox.roomForShared(ackSubjects.size()));
        }
    }

    private void receive(ConsumedMessage consumed) {
        String ack = consumed.ackSubject();
        if (ackSubjects.replace(consumed.sequence(), ack) != null) {
            return;
        }
        String subject = consumed.message().subject();
        if (!filter.matches(subject)) {
            stores.messages.acknowledge(ack);
        } else if (isStopped) {
            stores.client.publish(ack, NAK);
        } else if (!client.mayReceive(subject, filter.group())) {
            decline(consumed);
        } else if (isPushed() && outbox.isFull()) {
            stores.client.publish(ack, NAK_WITH_DELAY);
        } else {
            hold(consumed);
        }
    }

    private boolean isPushed() {
        return reader != null && reader.isPushed();
    }

    /** The members that may receive it can be busy or offline. */
    private void decline(ConsumedMessage denied) {
        if (denied.deliveries() < DENIED_DELIVERIES_MAX) {
            stores.client.publish(denied.ackSubject(), NAK + ' ' + denied.deliveries() * denied.deliveries() + "ms");
        } else {
            stores.messages.acknowledge(denied.ackSubject());
            stores.loop.count(MqttCounters.Event.DROPPED);
            String text = "MQTT: dropped a message on "
                    + Subjects.quote(denied.message().subject())
                    + ", which no member of a shared subscription may receive";
            stores.loop
                    .log()
                    .refused(Level.WARN, RefusalCause.DELIVERY_DENIED.of(text).in(stores.account));
        }
    }

    private void hold(ConsumedMessage consumed) {
        Publication message = consumed.message();
        ackSubjects.put(consumed.sequence(), consumed.ackSubject());
        if (progressReport == null) {
            scheduleProgressReport();
        }
        OutboundPublish publish = new OutboundPublish(
                message,
                1,
                PacketIds.SHARED.of(consumed.sequence()),
                granted.retainAsPublished() && message.hasRetainFlag(),
                consumed.deliveries() > 1,
                granted.ids());
        outbox.addShared(new OutboxEntry(this, consumed.sequence(), consumed.ackSubject(), publish));
        // A pushed message would come back at once.
        if (roomTimeout == null && outbox.hasWaitingShared() && !isPushed()) {
            roomTimeout = stores.loop.after(ROOM_TIMEOUT, this::returnUnsent);
        }
    }

    /** After a reload, the consumer has either the old or the new {@code ack_wait}. */
    private void scheduleProgressReport() {
        Duration configured = stores.loop.options().mqtt().ackWait();
        Duration shortest = configured.compareTo(ackWait) < 0 ? configured : ackWait;
        progressReport = stores.loop.after(shortest.dividedBy(REPORTS_PER_ACK_WAIT), this::reportProgress);
    }

    private void reportProgress() {
        progressReport = null;
        if (!ackSubjects.isEmpty()) {
            ackSubjects.values().forEach(ack -> stores.client.publish(ack, IN_PROGRESS));
            scheduleProgressReport();
        }
    }

    private void returnUnsent() {
        stores.loop.cancel(roomTimeout);
        roomTimeout = null;
        for (OutboxEntry unsent : outbox.withdrawShared(this)) {
            stores.client.publish(Objects.requireNonNull(ackSubjects.remove(unsent.sequence)), NAK);
        }
        outbox.sendWaiting();
    }

    @Override
    public void sent(OutboxEntry entry) {
        lastSent = entry.sequence;
    }

    @Override
    public void settled(OutboxEntry entry) {
        ackSubjects.remove(entry.sequence);
        stores.messages.acknowledge(entry.ackSubject);
    }

    /** A job that takes long would be done twice. */
    @Override
    public boolean allowsResend() {
        return false;
    }

    /** The stream sequence of the last message that it has sent. */
    long lastSent() {
        return lastSent;
    }

    /** Takes no further messages, and returns those that the client does not have yet. */
    void stop() {
        stopReading();
        returnUnsent();
    }

    /** Whether it has stopped, and the client has acknowledged all its messages. */
    boolean isFinished() {
        return isStopped && ackSubjects.isEmpty();
    }

    /** Returns all its messages to the group. */
    void close() {
        stopReading();
        stores.loop.cancel(roomTimeout);
        stores.loop.cancel(progressReport);
        ackSubjects.values().forEach(ack -> stores.client.publish(ack, NAK));
        ackSubjects.clear();
    }

    private void stopReading() {
        isStopped = true;
        stores.loop.cancel(check);
        if (reader != null) {
            reader.stop();
        }
    }
}
