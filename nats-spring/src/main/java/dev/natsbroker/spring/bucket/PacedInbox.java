package dev.natsbroker.spring.bucket;

import dev.natsbroker.spring.client.SerialTask;
import dev.natsbroker.spring.client.SharedDispatcher;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.support.NatsJetStreamConstants;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

/**
 * Queues the messages of a watch's consumer, and handles them on an executor. Until the watch has caught up, they wait for its receiver. The
 * requests for flow control wait among them, which bounds the queue. Thread-safe.
 */
final class PacedInbox {
    private final WatchPace pace;
    private final Consumer<Message> handler;
    private final Queue<Message> queue = new ConcurrentLinkedQueue<>();
    private final SerialTask handling;
    private final Runnable unsubscribe;
    private volatile boolean isOpen;
    private boolean hasCaughtUp;

    PacedInbox(Connection connection, String subject, WatchPace pace, WatchFlow flow, Consumer<Message> handler) {
        this.pace = pace;
        this.handler = handler;
        this.handling = new SerialTask(pace.callbacks, this::handle);
        this.unsubscribe = SharedDispatcher.subscribe(connection, subject, null, message -> {
            flow.arrived(message);
            add(message);
        });
    }

    void start(boolean hasBacklog) {
        hasCaughtUp = !hasBacklog;
        isOpen = true;
        pace.onRoom(handling::trigger);
        handling.trigger();
    }

    private void add(Message message) {
        // Flow control does not stop heartbeats.
        if (queue.isEmpty() || !isHeartbeat(message)) {
            queue.add(message);
            handling.trigger();
        }
    }

    private void handle() {
        while (isOpen && !queue.isEmpty() && (hasCaughtUp || pace.hasRoom())) {
            Message message = queue.element();
            try {
                handler.accept(message);
            } finally {
                queue.remove();
            }
            hasCaughtUp |= queue.isEmpty() && showsIdleConsumer(message);
        }
    }

    /** The pending count of a delivery would not do: it is outdated by the time that the delivery has waited here. */
    private static boolean showsIdleConsumer(Message message) {
        return isHeartbeat(message)
                && !(message.hasHeaders()
                        && message.getHeaders().containsKey(NatsJetStreamConstants.CONSUMER_STALLED_HDR));
    }

    private static boolean isHeartbeat(Message message) {
        return message.isStatusMessage() && message.getStatus().isHeartbeat();
    }

    boolean isEmpty() {
        return queue.isEmpty();
    }

    void close() {
        isOpen = false;
        unsubscribe.run();
    }
}
