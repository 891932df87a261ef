package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.mqtt.message.Publication;
import dev.natsbroker.broker.mqtt.store.AccountStores;
import dev.natsbroker.broker.mqtt.store.ConsumedMessage;
import dev.natsbroker.broker.mqtt.store.MessageStore;
import dev.natsbroker.broker.mqtt.store.Stages;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** The one consumer for all of a session's QoS 1 and 2 subscriptions: keeps its filters current, and passes its messages to the outbox. */
final class SessionConsumer {

    private final SessionLease lease;
    private final SessionState state;
    private final AccountStores stores;
    private final SessionClient client;
    private final SessionOutbox outbox;
    private final OrderedSource source;
    private SubscriptionMatcher matcher;
    private @Nullable ConsumerReader reader;

    /** The last sequence that was passed to the outbox. */
    private long accepted;

    private boolean isClosed;

    SessionConsumer(SessionLease lease, SessionClient client, SessionOutbox outbox) {
        this.lease = lease;
        this.state = lease.state;
        this.stores = lease.stores;
        this.client = client;
        this.outbox = outbox;
        this.source = new OrderedSource(state.progress, entry -> stores.client.publish(entry.ackSubject, ""));
        this.matcher = new SubscriptionMatcher(state);
    }

    /** Continues with the consumer of an earlier connection. */
    CompletableFuture<Void> resume() {
        SessionState.ConsumerName consumer = state.consumer;
        if (consumer == null) {
            return Stages.done();
        }
        return stores.messages
                .end()
                .thenCompose(
                        end -> end.created().equals(consumer.streamCreated()) ? Stages.done() : restart(consumer, end))
                .thenCompose(checked -> configure());
    }

    /** The stream was deleted, and the sequences of the record mean nothing in the new one. */
    private CompletableFuture<Void> restart(SessionState.ConsumerName old, MessageStore.StreamEnd end) {
        return stores.messages.deleteConsumer(old.name()).thenCompose(deleted -> {
            state.consumer = null;
            state.ended.clear();
            state.subscriptions.replaceAll(
                    (filter, each) -> new SessionSubscription(each.granted(), end.sequence(), 0));
            reserve(end);
            matcher = new SubscriptionMatcher(state);
            return lease.save();
        });
    }

    /** Names a consumer if there is none. It is created after the record is stored, so that it is never without one. */
    void reserve(MessageStore.StreamEnd end) {
        if (state.consumer == null) {
            state.consumer = new SessionState.ConsumerName(
                    lease.key + '_' + stores.loop.uniqueId(), end.sequence() + 1, end.created());
            state.progress.floor = 0;
            state.progress.sent = 0;
            state.progress.acknowledged.clear();
            accepted = 0;
        }
    }

    /** The last sequence that the client has or will get by the present subscriptions. */
    long committedTo() {
        return Math.max(accepted, state.progress.sent);
    }

    /** Applies the changed subscriptions to the next message; returns whether the consumer needs {@link #configure}. */
    boolean subscriptionsChanged() {
        state.ended.removeIf(each -> each.until() <= state.progress.floor);
        Set<String> before = matcher.subjects();
        matcher = new SubscriptionMatcher(state);
        return !before.equals(matcher.subjects());
    }

    CompletableFuture<Void> configure() {
        SessionState.ConsumerName consumer = state.consumer;
        if (consumer == null) {
            return Stages.done();
        }
        Set<String> subjects = matcher.subjects();
        if (subjects.isEmpty()) {
            stopReading();
            return stores.messages.deleteConsumer(consumer.name()).thenRun(() -> state.consumer = null);
        }
        return stores.messages
                .putSessionConsumer(consumer.name(), subjects, consumer.start())
                .thenAccept(info -> read(consumer.name(), info));
    }

    private void read(String name, JsonNode info) {
        if (reader != null || isClosed) {
            return;
        }
        boolean hasPending = info.path("num_ack_pending").asLong() > 0;
        if (lease.wasAbandoned && hasPending) {
            state.progress.sent = Math.max(
                    state.progress.sent, info.at("/delivered/stream_seq").asLong());
        }
        reader = new ConsumerReader(stores, name, this::accept, client);
        reader.start(
                hasPending || info.path("push_bound").asBoolean(false)
                        ? 0
                        : info.at("/delivered/consumer_seq").asLong() + 1);
    }

    private void accept(ConsumedMessage consumed) {
        long sequence = consumed.sequence();
        if (sequence <= state.progress.floor) {
            stores.client.publish(consumed.ackSubject(), ""); // the first acknowledgement was lost
        } else if (sequence > accepted && outbox.isFull()) {
            Objects.requireNonNull(reader).stop();
        } else if (sequence > accepted) {
            accepted = sequence;
            outbox.addStored(source.add(sequence, consumed.ackSubject(), packetOf(consumed.message(), sequence)));
        }
    }

    private @Nullable OutboundPublish packetOf(Publication message, long sequence) {
        return state.progress.isAcknowledged(sequence) || !client.mayReceive(message.subject(), null)
                ? null
                : matcher.match(message, sequence, lease.key, sequence <= state.progress.sent);
    }

    /** Reads on, if a full outbox has stopped it. */
    void outboxDrained() {
        if (reader != null
                && !reader.isReading()
                && !outbox.hasWaitingStored()
                && source.isSettled()
                && !outbox.isFull()) {
            reader.start(0);
        }
    }

    void close() {
        isClosed = true;
        stopReading();
    }

    private void stopReading() {
        if (reader != null) {
            reader.stop();
            reader = null;
        }
    }
}
