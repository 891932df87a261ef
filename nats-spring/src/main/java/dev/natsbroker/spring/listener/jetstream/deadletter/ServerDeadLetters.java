package dev.natsbroker.spring.listener.jetstream.deadletter;

import dev.natsbroker.spring.listener.jetstream.consumer.ConsumerProvisioner;
import dev.natsbroker.spring.listener.jetstream.consumer.DeadLetterSubject;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.support.JsonValueUtils;
import org.jspecify.annotations.Nullable;

/** Knows whether the server dead-letters the messages of a consumer that are terminated or reach max deliver. Thread-safe. */
public final class ServerDeadLetters {
    private final ConsumerProvisioner consumer;
    private volatile boolean inForce;
    private volatile boolean wasFailing;
    private volatile @Nullable String problem;

    public ServerDeadLetters(ConsumerProvisioner consumer) {
        this.consumer = consumer;
    }

    /** Records what the consumer's info says, and returns it. */
    public boolean note(@Nullable ConsumerInfo info) {
        boolean found = info != null && DeadLetterSubject.of(info) != null;
        inForce = found;
        return found;
    }

    /** Called with each periodic look at the consumer. One failure is not reported, since an election can cause it. */
    public void follow(ConsumerInfo info) {
        long held = JsonValueUtils.readLong(info.getJv(), "num_dead_letters_held", 0);
        String error = JsonValueUtils.readString(info.getJv(), "dead_letter_error", "");
        boolean isFailing = held > 0 && !error.isEmpty();
        problem = isFailing && wasFailing
                ? "The server cannot store " + held + " of its dead letters, which wait: " + error
                : null;
        wasFailing = isFailing;
    }

    public @Nullable String problem() {
        return problem;
    }

    /** The server's last response. */
    public boolean wereInForce() {
        return inForce;
    }

    /** Asks the server, and blocks. After an update of the consumer or its stream, an old response would lose or duplicate a dead letter. */
    public boolean areInForce() {
        return note(consumer.find());
    }
}
