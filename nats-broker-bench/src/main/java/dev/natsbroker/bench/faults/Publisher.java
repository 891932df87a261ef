package dev.natsbroker.bench.faults;

import io.nats.client.Connection;
import io.nats.client.impl.Headers;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import tools.jackson.databind.JsonNode;

/** Publishes unique messages asynchronously. Every second message has a message id, and is resent if it is not acknowledged. Thread-safe. */
final class Publisher {
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    /** Longer than any round, so that no duplicate may be stored. */
    static final String DUPLICATE_WINDOW =
            "'duplicate_window':" + Duration.ofDays(1).toNanos();

    private final String subject;
    private final Padding padding;
    private final AtomicLong numbers = new AtomicLong();
    private final Set<String> sent = ConcurrentHashMap.newKeySet();
    private final Queue<Stored> acknowledged = new ConcurrentLinkedQueue<>();
    private final Queue<Long> toRepeat = new ConcurrentLinkedQueue<>();
    private final AckGaps gaps = new AckGaps();

    /** Creates a publisher, which records its messages without their padding. */
    Publisher(String subject, Padding padding) {
        this.subject = subject;
        this.padding = padding;
    }

    /** Publishes a new message, and resends an earlier one if any is due. */
    void publish(Client client) {
        if (client.connection().getStatus() == Connection.Status.CONNECTED) {
            Long old = toRepeat.poll();
            if (old != null) {
                send(client, old);
            }
            send(client, numbers.incrementAndGet());
        }
    }

    /** Publishes a new message, and returns its sequence. */
    long publishAndWait(Client client) throws IOException {
        return Client.accepted(Client.await(send(client, numbers.incrementAndGet())))
                .path("seq")
                .asLong();
    }

    private CompletableFuture<JsonNode> send(Client client, long number) {
        String text = subject + "-" + number + " ".repeat((int) (number % 400));
        Headers id = number % 2 == 0 ? new Headers().put("Nats-Msg-Id", Long.toString(number)) : null;
        sent.add(text);
        return client.send(subject, id, padding.add(text), TIMEOUT).whenComplete((answer, failure) -> {
            if (failure == null && !answer.has("error")) {
                acknowledged.add(new Stored(answer.path("seq").asLong(0), text));
                gaps.acknowledged();
            } else if (id != null) {
                toRepeat.add(number);
            }
        });
    }

    Set<String> sent() {
        return sent;
    }

    List<Stored> acknowledged() {
        return List.copyOf(acknowledged);
    }

    AckGaps gaps() {
        return gaps;
    }
}
