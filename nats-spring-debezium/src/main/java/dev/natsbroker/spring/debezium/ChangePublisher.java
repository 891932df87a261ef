package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.core.StreamMessageSpec;
import io.nats.client.api.PublishAck;
import io.nats.client.impl.Headers;
import java.time.Duration;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Stores the messages of one run of an engine, once each and in the order of each subject. Used by one thread at a time; calls block.
 *
 * <p>After a start or a failure, up to one batch may be stored already. Message ids recognize it only within the stream's duplicate window, so each of
 * these changes is first compared with the last message on its subject.
 */
final class ChangePublisher {
    private static final Logger log = OneLineLogger.of(ChangePublisher.class);

    /** The most messages that are published before the position is saved. */
    static final int BATCH_MAX = 2048;

    /** Outlasts an election. It is far below the duplicate window, so that a message that arrives after a takeover is still recognized. */
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private record Sent(ChangeMessage message, CompletableFuture<PublishAck> ack) {}

    private final JetStreamOperations jetStream;
    private final TargetStreams streams;
    private final StreamEnds ends;
    private final String epoch;
    private final @Nullable String origin;
    private final @Nullable Duration deleteTtl;
    private final BooleanSupplier isLockHeld;

    /** By subject, or by the message itself if it needs no order. A second message of a subject could overtake a first that fails. */
    private final Map<Object, Sent> inFlight = new LinkedHashMap<>();

    /** The sequence of the last message of each subject, among the changes in doubt. */
    private final Map<String, Long> sequences = new HashMap<>();

    private int changesInDoubt = BATCH_MAX;

    ChangePublisher(
            JetStreamOperations jetStream,
            StreamEnds ends,
            String epoch,
            @Nullable Duration deleteTtl,
            BooleanSupplier isLockHeld) {
        this(jetStream, ends, epoch, null, deleteTtl, isLockHeld);
    }

    ChangePublisher(
            JetStreamOperations jetStream,
            StreamEnds ends,
            String epoch,
            @Nullable ChangeOrigin origin,
            @Nullable Duration deleteTtl,
            BooleanSupplier isLockHeld) {
        this.jetStream = jetStream;
        this.streams = new TargetStreams(jetStream, deleteTtl != null);
        this.ends = ends;
        this.epoch = epoch;
        this.origin = origin == null ? null : origin.toHeader();
        this.deleteTtl = deleteTtl;
        this.isLockHeld = isLockHeld;
    }

    /**
     * Publishes the messages in their order, and removes each when it is stored. Nothing is in flight afterwards.
     *
     * @return the sequence of the last change in each stream
     * @throws RuntimeException if one is not; call again with the rest
     */
    Map<String, Long> publish(Set<ChangeMessage> unstored) {
        if (changesInDoubt == 0) {
            sequences.clear();
        }
        try {
            List.copyOf(unstored).forEach(message -> send(message, unstored));
            awaitAll(unstored);
        } catch (RuntimeException failure) {
            abandon(unstored, failure);
            throw failure;
        }
        return ends.settle();
    }

    private void send(ChangeMessage message, Set<ChangeMessage> unstored) {
        streams.requireFit(message);
        Object order = message.isOrdered() ? message.subject() : message;
        if (message.isTruncation()) {
            awaitAll(unstored);
        }
        await(order, unstored);
        if (isStored(message)) {
            unstored.remove(message);
            return;
        }
        inFlight.put(order, new Sent(message, start(message, withId(message))));
        if (message.isTruncation()) {
            await(order, unstored);
        }
    }

    private boolean isStored(ChangeMessage message) {
        LogPlace place = message.place();
        if (place == null || changesInDoubt == 0) {
            return false;
        }
        changesInDoubt--;
        Headers headers = streams.lastOnSubjectOf(message);
        LogPlace last = headers == null ? null : LogPlace.fromHeader(headers.getFirst(LogPlace.HEADER), epoch);
        return last != null && place.isAtOrBefore(last);
    }

    private StreamMessageSpec withId(ChangeMessage message) {
        LogPlace place = message.place();
        return place == null ? withoutId(message) : withoutId(message).messageId(place.toMessageId(epoch));
    }

    private StreamMessageSpec withoutId(ChangeMessage message) {
        StreamMessageSpec spec =
                jetStream.to(message.subject()).payload(message.payload()).timeout(TIMEOUT);
        String key = message.messageKey();
        LogPlace place = message.place();
        if (message.payload().length > 0) {
            spec.header("Content-Type", "application/json");
        }
        if (key != null) {
            spec.key(key);
        }
        if (place != null) {
            spec.header(LogPlace.HEADER, place.toHeader(epoch));
        }
        if (origin != null) {
            spec.header(ChangeOrigin.HEADER, origin);
        }
        return deleteTtl != null && message.isDelete() ? spec.timeToLive(deleteTtl) : spec;
    }

    private CompletableFuture<PublishAck> start(ChangeMessage message, StreamMessageSpec spec) {
        if (!isLockHeld.getAsBoolean()) {
            throw new NatsException("The lock of the source is lost, and another instance may run it");
        }
        try {
            return spec.publishAsync();
        } catch (RuntimeException e) {
            throw notStored(message, e);
        }
    }

    private void awaitAll(Set<ChangeMessage> unstored) {
        List.copyOf(inFlight.keySet()).forEach(order -> await(order, unstored));
    }

    private void await(Object order, Set<ChangeMessage> unstored) {
        Sent sent = inFlight.remove(order);
        if (sent == null) {
            return;
        }
        ChangeMessage message = sent.message();
        PublishAck ack;
        try {
            ack = join(message, sent.ack());
        } catch (NatsException e) {
            warnIfLate(message);
            throw e;
        }
        // A stream that removes what is consumed has nothing to compare with. If it has forgotten the id of an
        // earlier change, and not yet this one's, the earlier change would now be the last.
        if (ack.isDuplicate() && ack.getSeqno() < sequences.getOrDefault(message.subject(), 0L)) {
            ack = join(message, start(message, withoutId(message)));
        }
        ends.note(ack);
        if (!ack.isDuplicate()) {
            warnIfLate(message);
        }
        if (message.place() != null) {
            sequences.put(message.subject(), ack.getSeqno());
        }
        unstored.remove(message);
    }

    /** A stream cannot refuse the messages of a lock's former holder. */
    private void warnIfLate(ChangeMessage message) {
        if (!isLockHeld.getAsBoolean()) {
            log.warn(
                    "The change on '{}' was under way when this instance lost its lock, and may be stored after a later one; compare that row with its table",
                    message.subject());
        }
    }

    private static PublishAck join(ChangeMessage message, CompletableFuture<PublishAck> ack) {
        try {
            return ack.join();
        } catch (CompletionException e) {
            throw notStored(message, Objects.requireNonNullElse(e.getCause(), e));
        }
    }

    private static NatsException notStored(ChangeMessage message, Throwable cause) {
        return new NatsException(
                "The change of " + message.payload().length + " bytes on '" + message.subject() + "' is not stored: "
                        + cause.getMessage(),
                cause);
    }

    /** Waits for the others, so that none arrives after the next attempt has begun. */
    private void abandon(Set<ChangeMessage> unstored, RuntimeException failure) {
        for (Object order : List.copyOf(inFlight.keySet())) {
            try {
                await(order, unstored);
            } catch (RuntimeException also) {
                if (failure.getSuppressed().length == 0) {
                    failure.addSuppressed(also);
                }
            }
        }
        changesInDoubt = BATCH_MAX;
        streams.forget();
    }
}
