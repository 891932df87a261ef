package dev.natsbroker.spring.reactive;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.client.pull.PackedMessage;
import io.nats.client.Connection;
import io.nats.client.Message;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Gathers the acknowledgements that a fast subscriber makes on the emitting thread, and sends them as ranges. A timer sends them if the subscriber
 * blocks. Thread-safe.
 */
final class RangeAcks {
    private static final Logger log = OneLineLogger.of(RangeAcks.class);
    private static final ThreadLocal<@Nullable RangeAcks> CURRENT = new ThreadLocal<>();
    private static final Duration DELAY_MAX = Duration.ofMillis(2);

    /** A quarter of the default max ack pending, so that the server need not wait for them. */
    private static final int COUNT_MAX = 250;

    private final Object lock = new Object();
    private final List<PackedMessage> gathered = new ArrayList<>();
    private volatile boolean isTimerSet;

    /** Acknowledges a message, together with others if the calling thread is gathering. */
    static void acknowledge(Message message) {
        RangeAcks current = CURRENT.get();
        if (current != null
                && message instanceof PackedMessage packed
                && packed.lastAck() == null
                && packed.getConnection().getStatus() == Connection.Status.CONNECTED) {
            current.add(packed);
        } else {
            message.ack();
        }
    }

    static void sendOfThisThread() {
        RangeAcks current = CURRENT.get();
        if (current != null) {
            current.send();
        }
    }

    void beginOnThisThread() {
        CURRENT.set(this);
    }

    /** Does nothing on a thread that is not gathering, which may be an event loop. */
    void endOnThisThread() {
        if (CURRENT.get() == this) {
            CURRENT.remove();
            send();
        }
    }

    private void add(PackedMessage message) {
        synchronized (lock) {
            if (gathered.size() >= COUNT_MAX
                    || (!gathered.isEmpty() && gathered.get(0).origin() != message.origin())) {
                send();
            }
            message.setAcknowledged(true);
            gathered.add(message);
        }
        if (!isTimerSet) {
            isTimerSet = true;
            NatsClock.system().schedule(this::sendLate, DELAY_MAX, ReactiveThreads.SENDS);
        }
    }

    private void sendLate() {
        isTimerSet = false;
        send();
    }

    private void send() {
        synchronized (lock) {
            try {
                if (!gathered.isEmpty()) {
                    gathered.get(0).origin().acknowledge(gathered, null);
                }
            } catch (InterruptedException | TimeoutException | IllegalStateException e) {
                log.warn(
                        "Cannot acknowledge {} messages, which will be redelivered: {}", gathered.size(), e.toString());
            } finally {
                gathered.clear();
            }
        }
    }
}
