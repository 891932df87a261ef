package dev.natsbroker.spring.listener.jetstream.answer;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.client.pull.PackedMessage;
import io.nats.client.Message;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** Reports that a message comes again and again because its result or dead letter cannot be published. Thread-safe. */
public final class UnsentProblem {
    /** Another instance may have published it by then. */
    private static final Duration EXPIRY = Duration.ofSeconds(30);

    private record Problem(long sequence, String text, long deadline) {}

    private final NatsClock clock;
    private volatile @Nullable Problem last;

    public UnsentProblem(NatsClock clock) {
        this.clock = clock;
    }

    /** A failure at the first delivery is not reported, since an election can cause it. */
    public void note(Delivery delivery, String what, Throwable reason, Duration delay) {
        if (delivery.deliveries() > 1) {
            String text = "It cannot publish the " + what + " of " + delivery + ", which waits: " + reason.getMessage();
            last = new Problem(delivery.sequence(), text, clock.deadlineAfter(delay.plus(EXPIRY)));
        }
    }

    /** The message will not come again. */
    void forget(Message message) {
        Problem known = last;
        if (known != null && known.sequence == PackedMessage.streamSequenceOf(message)) {
            last = null;
        }
    }

    public @Nullable String text() {
        Problem known = last;
        return known == null || clock.hasPassed(known.deadline) ? null : known.text;
    }
}
