package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.mqtt.message.Publication;
import dev.natsbroker.broker.mqtt.store.AccountStores;
import dev.natsbroker.broker.mqtt.store.ConsumedMessage;
import dev.natsbroker.broker.mqtt.store.MessageStore;
import dev.natsbroker.broker.mqtt.store.Stages;
import dev.natsbroker.broker.mqtt.store.StoreException;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The one consumer for all of a session's QoS 1 and 2 subscriptions: keeps its filters current, and passes its messages to the outbox. */
final class SessionConsumer {

    /** How often a session that waits for its backlog asks whether that has expired meanwhile. */
    private static final Duration BACKLOG_POLL = Duration.ofMillis(100);

    /** What the info of a consumer has beside its filters. */
    private static final int CONFIGURATION_BYTES = 2048;

    /** One of the store's ways to give the consumer its filters. */
    private interface Configurer {
        CompletableFuture<MessageStore.ConsumerStatus> apply(
                String name, String clientId, Set<String> subjects, long start, Supplier<CompletableFuture<?>> fence);
    }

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

    /** Whether the stream may have messages for the session that it has not accepted. */
    private boolean isBehind;

    private boolean isAsking;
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
        return recoverSent()
                .thenCompose(recovered -> configure(stores.messages::resumeSessionConsumer))
                .exceptionallyCompose(StoreException.on(StoreException.Kind.NOT_FOUND, () -> recreate(consumer)));
    }

    /** Neither the record nor the consumer stores a delivery before it is made, so after a crash any stored message may have been sent. */
    private CompletableFuture<Void> recoverSent() {
        if (!state.wasAbandoned) {
            return Stages.done();
        }
        return stores.messages.end().thenAccept(end -> {
            state.progress.sent = Math.max(state.progress.sent, end.sequence());
            state.wasAbandoned = false;
        });
    }

    private CompletableFuture<Void> recreate(SessionState.ConsumerName lost) {
        return stores.messages
                .end()
                .thenCompose(end -> end.created().equals(lost.streamCreated()) ? Stages.done() : restart(end))
                .thenCompose(checked -> configure(stores.messages::putSessionConsumer));
    }

    /** The stream was deleted, and the sequences of the record mean nothing in the new one. */
    private CompletableFuture<Void> restart(MessageStore.StreamEnd end) {
        state.consumer = null;
        state.ended.clear();
        state.subscriptions.replaceAll((filter, each) -> new SessionSubscription(each.granted(), end.sequence(), 0));
        reserve(end);
        matcher = new SubscriptionMatcher(state);
        return lease.save();
    }

    /** Names a consumer if there is none. It is created after the record is stored, so that it is never without one. */
    void reserve(MessageStore.StreamEnd end) {
        if (state.consumer == null) {
            state.consumer = new SessionState.ConsumerName(
                    lease.key + '_' + stores.loop.uniqueId(), end.sequence() + 1, end.created());
            state.progress.floor = 0;
            state.progress.sent = 0;
            state.wasAbandoned = false;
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

    /** Fails unless the consumer's configuration, which is one message, has room for these subscriptions too. */
    void requireRoomFor(List<MqttSubscription> added) {
        Set<String> subjects = matcher.subjects();
        added.stream()
                .filter(each -> new SessionSubscription(each, 0, 0).needsConsumer())
                .forEach(each -> subjects.addAll(each.topics().subjects()));
        long bytes = CONFIGURATION_BYTES
                + subjects.stream().mapToLong(SessionConsumer::bytesAsFilter).sum();
        if (bytes > stores.records.bytesMax()) {
            throw StoreException.quota("its " + subjects.size() + " filters with QoS 1 or 2 need " + bytes
                    + " bytes, but max_payload leaves " + stores.records.bytesMax() + "; raise it, or use wildcards");
        }
    }

    /** At most; JSON may escape a character as six. */
    private static long bytesAsFilter(String subject) {
        long bytes = "\"$MQTT.msgs.\",".length();
        for (int i = 0; i < subject.length(); i++) {
            char each = subject.charAt(i);
            bytes += each > '~' || "\"\\<>&".indexOf(each) >= 0 ? 6 : 1;
        }
        return bytes;
    }

    /** Fails if the consumer was deleted while it was read: only {@link #resume} checks that the stream is still the same. */
    CompletableFuture<Void> configure() {
        return configure(reader == null ? stores.messages::putSessionConsumer : stores.messages::updateSessionConsumer);
    }

    private CompletableFuture<Void> configure(Configurer configurer) {
        SessionState.ConsumerName consumer = state.consumer;
        if (consumer == null) {
            return Stages.done();
        }
        Set<String> subjects = matcher.subjects();
        if (subjects.isEmpty()) {
            stopReading();
            return stores.messages
                    .deleteConsumer(consumer.name(), lease::proveHeld)
                    .thenRun(() -> state.consumer = null);
        }
        return configurer
                .apply(consumer.name(), state.id, subjects, consumer.start(), lease::proveHeld)
                .thenAccept(info -> read(consumer.name(), info));
    }

    private void read(String name, MessageStore.ConsumerStatus info) {
        if (reader != null || isClosed) {
            return;
        }
        boolean hasPending = info.numAckPending() > 0;

        isBehind = hasPending || info.numPending() > 0;
        reader = new ConsumerReader(stores, name, this::accept, client);
        reader.start(hasPending || info.pushBound() ? 0 : info.delivered() + 1);
    }

    private void accept(ConsumedMessage consumed) {
        long sequence = consumed.sequence();
        boolean isNew = sequence > Math.max(accepted, state.progress.floor);
        if (isNew && outbox.isFull()) {
            isBehind = true;
            Objects.requireNonNull(reader).stop();
            return;
        }
        isBehind = consumed.pending() > 0
                || source.unsettled() + 1 >= stores.loop.options().mqtt().maxAckPending();
        if (isNew) {
            accepted = sequence;
            outbox.addStored(source.add(sequence, consumed.ackSubject(), packetOf(consumed.message(), sequence)));
            return;
        }
        if (sequence <= state.progress.floor) {
            stores.client.publish(consumed.ackSubject(), ""); // the first acknowledgement was lost
        }
        outbox.sendWaiting();
    }

    /** A sequence that none of the messages exceeds which wait for the client now. */
    CompletableFuture<Long> backlogEnd() {
        return isBehind && reader != null
                ? stores.messages.end().thenApply(MessageStore.StreamEnd::sequence)
                : CompletableFuture.completedFuture(accepted);
    }

    /** Whether the client was sent its messages up to this sequence. If not, the outbox reports when that may have changed. */
    boolean hasSent(long sequence) {
        boolean hasAccepted = !isBehind || reader == null || Math.max(accepted, state.progress.floor) >= sequence;
        if (!hasAccepted && source.isSettled() && !isAsking) {
            askWhetherDrained(Objects.requireNonNull(state.consumer).name());
        }
        return hasAccepted && !outbox.hasWaitingStored(sequence);
    }

    private void askWhetherDrained(String consumer) {
        isAsking = true;
        long acceptedBefore = accepted;
        Runnable askAgain = () -> {
            isAsking = false;
            outbox.sendWaiting();
        };
        Stages.onFailure(
                stores.messages.isDrained(consumer).thenAccept(isDrained -> {
                    isBehind &= !isDrained;
                    if (isDrained || accepted > acceptedBefore) {
                        askAgain.run();
                    } else {
                        stores.loop.after(BACKLOG_POLL, askAgain);
                    }
                }),
                client::failed);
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
                && !outbox.hasWaitingStored(SessionOutbox.NOT_HELD)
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
