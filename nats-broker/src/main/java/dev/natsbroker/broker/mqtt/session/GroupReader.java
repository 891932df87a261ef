package dev.natsbroker.broker.mqtt.session;

import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.mqtt.legacy.LegacyPushes;
import dev.natsbroker.broker.mqtt.message.MqttHeaders;
import dev.natsbroker.broker.mqtt.store.AccountStores;
import dev.natsbroker.broker.mqtt.store.ConsumedMessage;
import dev.natsbroker.broker.mqtt.store.MessageSnapshot;
import dev.natsbroker.broker.mqtt.store.MessageStore;
import dev.natsbroker.broker.runtime.Timers;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Asks the consumer of a shared subscription for messages, with one pull request at a time.
 *
 * <p>That consumer is a push consumer, as in existing stores. Where its server rejects pull requests, the reader
 * takes {@link LegacyPushes} until one is accepted.
 */
final class GroupReader {

    private static final int BATCH_MAX = 32;
    private static final int EXPIRED = 408;
    private static final int CONFLICT = 409;

    /** A request to a leader that fails gets no response, so this also limits how long a member is idle afterwards. */
    private static final Duration EXPIRY = Duration.ofSeconds(5);

    private static final Duration RESPONSE_TIMEOUT = EXPIRY.plusSeconds(1);
    private static final Duration RETRY_DELAY = Duration.ofMillis(250);

    /** For deliveries that are on their way from another server. Unanswered, they would wait for {@code ack_wait}. */
    private static final Duration DRAIN_TIME = Duration.ofMillis(500);

    private enum State {
        /** It may send a request. */
        IDLE,
        /** A request is open, until it is used up, ends with a status, or times out. */
        REQUESTING,
        /** A request has failed, and the next has to wait. */
        BACKING_OFF,
        /** It sends no further request. */
        STOPPED
    }

    private final AccountStores stores;
    private final String consumer;
    private final Consumer<ConsumedMessage> receiver;
    private final Runnable onIdle;
    private final String inbox;
    private final Subscription responses;
    private final LegacyPushes pushes;
    private Timers.@Nullable Timer timer;
    private State state = State.IDLE;
    private long requests;
    private int messagesLeft;

    /** @param receiver may still get messages after {@link #stop} */
    GroupReader(AccountStores stores, String consumer, Consumer<ConsumedMessage> receiver, Runnable onIdle) {
        this.stores = stores;
        this.consumer = consumer;
        this.receiver = receiver;
        this.onIdle = onIdle;
        this.pushes = new LegacyPushes(stores.client, consumer, receiver);
        this.inbox = MessageStore.deliverSubject(stores.loop.uniqueId()) + '.';
        this.responses = stores.client.subscribe(inbox + '*', null, this::receiveResponse);
    }

    boolean isIdle() {
        return state == State.IDLE;
    }

    /** Whether messages come without being asked for. */
    boolean isPushed() {
        return pushes.isJoined();
    }

    /** Asks for up to so many messages. A member of the queue group asks even without room, or it would never learn that it can leave. */
    void request(int room) {
        messagesLeft = Math.min(BATCH_MAX, isPushed() ? Math.max(1, room) : room);
        if (messagesLeft > 0) {
            boolean isSent = stores.messages.pull(consumer, inbox + ++requests, messagesLeft, EXPIRY);
            await(isSent ? State.REQUESTING : State.BACKING_OFF, isSent ? RESPONSE_TIMEOUT : RETRY_DELAY);
        }
    }

    private void receiveResponse(MessageSnapshot response) {
        ConsumedMessage consumed = ConsumedMessage.of(response);
        if (consumed != null) {
            pushes.leave();
            receiver.accept(consumed);
            if (state == State.REQUESTING && --messagesLeft == 0) {
                becomeIdle();
            }
        } else if (state == State.REQUESTING && response.subject().equals(inbox + requests)) {
            requestEnded(response);
        }
    }

    private void requestEnded(MessageSnapshot response) {
        boolean wasAccepted = MqttHeaders.value(response.headers(), "Nats-Pending-Messages") != null;
        if (response.status() == EXPIRED) {
            pushes.leave();
            becomeIdle();
        } else if (response.status() == CONFLICT && !wasAccepted) {
            pushes.join();
            await(State.BACKING_OFF, EXPIRY);
        } else {
            await(State.BACKING_OFF, RETRY_DELAY);
        }
    }

    private void await(State next, Duration limit) {
        stores.loop.cancel(timer);
        state = next;
        timer = stores.loop.after(limit, this::becomeIdle);
    }

    private void becomeIdle() {
        stores.loop.cancel(timer);
        state = State.IDLE;
        onIdle.run();
    }

    void stop() {
        if (state == State.REQUESTING && stores.loop.options().hasOtherServers()) {
            stores.loop.after(DRAIN_TIME, () -> stores.client.unsubscribe(responses));
        } else if (state != State.STOPPED) {
            stores.client.unsubscribe(responses);
        }
        state = State.STOPPED;
        stores.loop.cancel(timer);
        pushes.leave();
    }
}
