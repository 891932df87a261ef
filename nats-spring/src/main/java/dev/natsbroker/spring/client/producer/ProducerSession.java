package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.wire.SipHash;
import dev.natsbroker.spring.client.wire.Stamp;
import io.nats.client.api.PublishAck;
import java.util.List;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * What the producer has agreed with one stream that checks the order of its messages: a name, a key with which it signs their numbers, and the
 * subjects that lead there. Such a stream stores each number once, and none before its predecessor. Owned by a {@link PublishQueue}.
 */
final class ProducerSession {
    private final long name;
    private final SipHash key;
    private final String stream;
    private final @Nullable String domain;
    private final PendingPublishes numbered = new PendingPublishes();
    private final StreamQueue queue;
    private List<String> subjects;
    /** The message that has opened the session had number 1. */
    private long lastNumber = 1;

    private long lastUsed;
    private boolean isEnding;
    private boolean isLookingUp;

    ProducerSession(
            long name,
            SipHash key,
            PublishAck opening,
            List<String> subjects,
            Function<ProducerSession, PublishProtocol> protocol,
            long now) {
        this.name = name;
        this.key = key;
        this.stream = opening.getStream();
        this.domain = opening.getDomain();
        this.subjects = subjects;
        this.lastUsed = now;
        this.queue = new StreamQueue(protocol.apply(this));
    }

    long name() {
        return name;
    }

    SipHash key() {
        return key;
    }

    String stream() {
        return stream;
    }

    boolean hasDomain() {
        return domain != null;
    }

    boolean isWithSameStreamAs(ProducerSession other) {
        return stream.equals(other.stream) && Objects.equals(domain, other.domain);
    }

    List<String> subjects() {
        return subjects;
    }

    void subjects(List<String> current) {
        subjects = current;
    }

    StreamQueue queue() {
        return queue;
    }

    /** The number that a message has, or gets if it is sent next. */
    long numberOf(PendingPublish publish) {
        Stamp earlier = publish.stamp();
        return earlier == null ? lastNumber + 1 : earlier.number();
    }

    /** Numbers are given at the first attempt, so that a message that is never sent leaves no gap. */
    Stamp stampFor(PendingPublish publish, PendingPublish oldest, long now) {
        long number = numberOf(publish);
        int behind = (int) (number - numberOf(oldest));
        if (number > lastNumber) {
            lastNumber = number;
            numbered.add(number, publish);
        }
        lastUsed = now;
        int flags = (publish.isOutcomeUnknown() ? Stamp.REPEAT : 0) | (publish.chain() != null ? Stamp.STRICT : 0);
        return Stamp.signed(name, number, behind, flags, publish.nextAttempt(), key);
    }

    @Nullable
    PendingPublish find(long number) {
        return numbered.get(number);
    }

    void forget(PendingPublish publish) {
        Stamp stamp = publish.stamp();
        if (stamp != null) {
            numbered.remove(stamp.number());
        }
    }

    boolean isIdleFor(long nanos, long now) {
        return queue.isEmpty() && now - lastUsed >= nanos;
    }

    /** Whether it sends no more, because the stream no longer honours it. */
    boolean isEnding() {
        return isEnding;
    }

    void end() {
        isEnding = true;
    }

    /** Returns false if a lookup is in flight already. */
    boolean beginLookup() {
        boolean wasLookingUp = isLookingUp;
        isLookingUp = true;
        return !wasLookingUp;
    }

    void endLookup() {
        isLookingUp = false;
    }
}
