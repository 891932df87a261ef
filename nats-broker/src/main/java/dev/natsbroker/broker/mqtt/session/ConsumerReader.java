package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.mqtt.message.MqttHeaders;
import dev.natsbroker.broker.mqtt.store.AccountStores;
import dev.natsbroker.broker.mqtt.store.ConsumedMessage;
import dev.natsbroker.broker.mqtt.store.MessageSnapshot;
import dev.natsbroker.broker.mqtt.store.MessageStore;
import dev.natsbroker.broker.mqtt.store.Stages;
import dev.natsbroker.broker.runtime.Timers;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads a session's consumer without gaps. Deliveries can be lost between servers; the consumer sequence shows that, and a reset makes the consumer
 * start over at its first unacknowledged message. So the receiver sees messages more than once, but never one before its predecessor.
 */
final class ConsumerReader {

    private static final int CONTROL_STATUS = 100;
    private static final int MISSED_HEARTBEATS_MAX = 3;

    private final AccountStores stores;
    private final String name;
    private final Consumer<ConsumedMessage> receiver;
    private final SessionClient client;
    private @Nullable Subscription subscription;
    private Timers.@Nullable Timer watchdog;

    /** The consumer sequence of the next delivery; 0 after a gap. */
    private long expected;

    private int missedHeartbeats;
    private boolean isResetting;

    /** Deliveries can precede the response to a reset, so those that are missing may already be its own. */
    private boolean needsAnotherReset;

    ConsumerReader(AccountStores stores, String name, Consumer<ConsumedMessage> receiver, SessionClient client) {
        this.stores = stores;
        this.name = name;
        this.receiver = receiver;
        this.client = client;
    }

    /** Reads from this consumer sequence on; 0 to begin with the first unacknowledged message. */
    void start(long consumerSequence) {
        expected = consumerSequence;
        missedHeartbeats = 0;
        subscription = stores.client.subscribe(MessageStore.deliverSubject(name), null, this::receive);
        watchdog = stores.loop.after(MessageStore.HEARTBEAT, this::checkHeartbeats);
        if (consumerSequence == 0) {
            needsAnotherReset = isResetting;
            reset();
        }
    }

    boolean isReading() {
        return subscription != null;
    }

    void stop() {
        stores.client.unsubscribe(subscription);
        stores.loop.cancel(watchdog);
        subscription = null;
    }

    private void receive(MessageSnapshot message) {
        if (!isReading()) {
            return;
        }
        missedHeartbeats = 0;
        ConsumedMessage consumed = ConsumedMessage.of(message);
        if (consumed != null) {
            deliver(consumed);
        } else if (message.status() == CONTROL_STATUS) {
            control(message);
        }
    }

    private void deliver(ConsumedMessage message) {
        if (message.consumerSequence() == expected || message.consumerSequence() == 1) {
            expected = message.consumerSequence() + 1;
            receiver.accept(message);
        } else {
            reset();
        }
    }

    private void control(MessageSnapshot message) {
        String flowControl = message.reply().isEmpty()
                ? MqttHeaders.value(message.headers(), "Nats-Consumer-Stalled")
                : message.reply();
        if (flowControl != null && flowControl.startsWith("$JS.FC.")) {
            stores.client.publish(flowControl, "");
        }
        long lastDelivered = MqttHeaders.number(message.headers(), "Nats-Last-Consumer");
        if (lastDelivered > 0 && lastDelivered != expected - 1) {
            reset();
        }
    }

    private void checkHeartbeats() {
        watchdog = stores.loop.after(MessageStore.HEARTBEAT, this::checkHeartbeats);
        if (++missedHeartbeats >= MISSED_HEARTBEATS_MAX) {
            reset(); // fails if the consumer is gone, and the reconnect creates it
        }
    }

    private void reset() {
        needsAnotherReset |= isResetting && expected != 0;
        expected = 0;
        if (!isResetting) {
            isResetting = true;
            Stages.onFailure(stores.messages.resetConsumer(name), failure -> {
                        if (isReading()) {
                            client.failed(failure);
                        }
                    })
                    .thenRun(this::resetEnded);
        }
    }

    private void resetEnded() {
        boolean repeats = needsAnotherReset && expected == 0 && isReading();
        isResetting = false;
        needsAnotherReset = false;
        if (repeats) {
            reset();
        }
    }
}
