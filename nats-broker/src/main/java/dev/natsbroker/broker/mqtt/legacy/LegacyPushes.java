package dev.natsbroker.broker.mqtt.legacy;

import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.mqtt.store.ConsumedMessage;
import dev.natsbroker.broker.mqtt.store.InternalClient;
import dev.natsbroker.broker.mqtt.store.MessageSnapshot;
import dev.natsbroker.broker.mqtt.store.MessageStore;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reads the consumer of a shared subscription through its queue group, while a nats-server leads the stream: it
 * rejects pull requests to a push consumer. Owned by an event loop.
 */
public final class LegacyPushes {
    private final InternalClient client;
    private final String consumer;
    private final Consumer<ConsumedMessage> receiver;
    private @Nullable Subscription subscription;

    public LegacyPushes(InternalClient client, String consumer, Consumer<ConsumedMessage> receiver) {
        this.client = client;
        this.consumer = consumer;
        this.receiver = receiver;
    }

    public boolean isJoined() {
        return subscription != null;
    }

    public void join() {
        if (subscription == null) {
            subscription = client.subscribe(MessageStore.deliverSubject(consumer), consumer, this::receive);
        }
    }

    private void receive(MessageSnapshot delivery) {
        ConsumedMessage consumed = ConsumedMessage.of(delivery);
        if (consumed != null) {
            receiver.accept(consumed);
        }
    }

    public void leave() {
        client.unsubscribe(subscription);
        subscription = null;
    }
}
