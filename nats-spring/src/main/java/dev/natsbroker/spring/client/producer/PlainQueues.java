package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.StreamLookup;
import io.nats.client.api.PublishAck;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The queues of the messages that have no {@link ProducerSession}. Their streams store whatever arrives, so the producer alone keeps the order.
 *
 * <p>Any two of these messages may be for one stream, and so they share a queue. When that is retrying, their streams are looked up, and they
 * are sorted into a queue for each, so that only the messages of the unavailable stream wait. Once those queues are empty, the shared one sends
 * again. A message that needs no order has a queue to itself. Owned by a {@link PublishQueue}.
 */
final class PlainQueues {
    private static final Logger log = LoggerFactory.getLogger(Producer.class);
    private static final int LOOKUPS_MAX = 32;

    private record Stored(long order, long sequence) {}

    /** Whether a message can still be stored in its place. */
    enum Place {
        /** No later message is stored in its stream. */
        IN_ORDER,
        OVERTAKEN,
        /** A later message is stored, and a lookup has yet to tell whether in the same stream. */
        UNCLEAR
    }

    private final PublishQueue.Port port;
    private final Sessions sessions;
    private final PublishProtocol protocol;
    private final StreamQueue shared;
    private final Map<Destination.Group, StreamQueue> sorted = new LinkedHashMap<>();
    private final Map<KeyChain, PendingPublish> lastSortedOfKey = new HashMap<>();
    private final Set<StreamQueue> single = new LinkedHashSet<>();
    private final Map<String, Destination> destinations = new HashMap<>();
    private final Map<String, Stored> lastStoredByStream = new HashMap<>();
    private long lastStored;
    private int lookups;

    PlainQueues(PublishQueue.Port port, Sessions sessions, PublishProtocol protocol) {
        this.sessions = sessions;
        this.port = port;
        this.protocol = protocol;
        this.shared = new StreamQueue(protocol);
    }

    StreamQueue shared() {
        return shared;
    }

    /** The shared queue comes last, since it waits for the sorted ones. */
    List<StreamQueue> all() {
        List<StreamQueue> all = new ArrayList<>(single);
        all.addAll(new LinkedHashSet<>(sorted.values()));
        all.add(shared);
        return all;
    }

    /** The pending messages that need an order, those of each stream in that order. */
    List<PendingPublish> ordered() {
        return Stream.concat(sorted.values().stream().distinct(), Stream.of(shared))
                .flatMap(queue -> queue.toList().stream())
                .toList();
    }

    void add(PendingPublish publish) {
        if (publish.isOrdered()) {
            Destination destination = destinations.computeIfAbsent(
                    publish.subject(), subject -> new Destination(subject, publish.partition()));
            destination.retain();
            publish.destination(destination);
            shared.add(publish);
        } else {
            StreamQueue own = new StreamQueue(protocol);
            single.add(own);
            own.add(publish);
        }
    }

    /** Called when a message has left {@code queue}. */
    void removed(PendingPublish publish, StreamQueue queue) {
        Destination destination = publish.destination();
        publish.destination(null);
        if (destination == null) {
            single.remove(queue);
            return;
        }
        lastSortedOfKey.remove(publish.chain(), publish);
        if (destination.release()) {
            destinations.remove(destination.subject());
        }
        if (queue.isEmpty()) {
            sorted.values().removeIf(queue::equals);
        }
    }

    @SuppressWarnings("ReferenceEquality")
    boolean maySend(StreamQueue queue) {
        return queue != shared || sorted.isEmpty();
    }

    /** Whether the shared queue's messages wait for an unavailable stream, which may not be theirs. */
    boolean needsSorting() {
        return !shared.isEmpty() && (shared.isRetrying() || !sorted.isEmpty());
    }

    /** Whether the subject's messages may wait for an unavailable stream. Without a lookup, only its first token tells. */
    boolean mayBeRetrying(String subject) {
        if (shared.isRetrying()) {
            return true;
        }
        Destination destination = destinations.get(subject);
        if (destination != null && destination.isResolved()) {
            StreamQueue queue = sorted.get(destination.group());
            return queue != null && queue.isRetrying();
        }
        String token = Sessions.firstToken(subject);
        return sorted.values().stream()
                .filter(StreamQueue::isRetrying)
                .anyMatch(
                        queue -> Objects.requireNonNull(queue.first()).subject().startsWith(token));
    }

    /** Moves the leading messages whose streams are known out of the shared queue, and returns the queues that have got some. */
    Set<StreamQueue> sort(long now) {
        Set<StreamQueue> changed = new LinkedHashSet<>();
        if (!needsSorting() || shared.hasInFlight()) {
            return changed;
        }
        for (PendingPublish next = shared.first();
                next != null && destinationOf(next).isResolved();
                next = shared.first()) {
            StreamQueue queue = sortedQueueOf(next);
            if (queue == null) {
                break;
            }
            KeyChain chain = next.chain();
            if (chain != null) {
                lastSortedOfKey.put(chain, next);
            }
            if (queue.isEmpty() && next.attempts() > 0) {
                queue.stallLike(shared);
            }
            shared.remove(next, now);
            queue.add(next);
            changed.add(queue);
        }
        return changed;
    }

    /**
     * A message follows the one before it of its key, unless they are known to be for different streams, and its group then shares that queue.
     * Returns null if the group has another, so that the message has to wait until one of the two has been sent.
     */
    @SuppressWarnings("ReferenceEquality")
    private @Nullable StreamQueue sortedQueueOf(PendingPublish publish) {
        Destination.Group group = destinationOf(publish).group();
        PendingPublish before = lastSortedOfKey.get(publish.chain());
        StreamQueue ofKey = before == null
                        || (group.isStream() && destinationOf(before).group().isStream())
                ? null
                : before.queue();
        StreamQueue queue = sorted.computeIfAbsent(group, any -> ofKey == null ? new StreamQueue(protocol) : ofKey);
        return ofKey == null || ofKey == queue ? queue : null;
    }

    /** Takes time in proportion to the size of the shared queue. */
    void lookUpStreams() {
        if (!needsSorting()) {
            return;
        }
        for (PendingPublish each = shared.first(); each != null && lookups < LOOKUPS_MAX; each = each.next) {
            Destination destination = destinationOf(each);
            if (destination.beginLookup()) {
                lookups++;
                port.lookUp(destination.subject(), (answer, now) -> found(destination, answer));
            }
        }
    }

    /** A lookup cannot find a stream of another account or domain. It is believed if it finds the one that has acknowledged such a subject. */
    private void found(Destination destination, StreamLookup.Answer answer) {
        if (answer.knowledge() != StreamLookup.Knowledge.NO_STREAM
                || !sessions.mayHaveBeenAcknowledged(destination.subject())) {
            resolved(destination, answer);
            return;
        }
        String acknowledged = sessions.acknowledgedLike(destination.subject());
        if (acknowledged == null) {
            resolved(destination, StreamLookup.Answer.UNDISCLOSED);
            return;
        }
        port.lookUp(
                acknowledged,
                (other, now) -> resolved(
                        destination,
                        switch (other.knowledge()) {
                            case STREAM -> answer;
                            case UNKNOWN -> other;
                            case NO_STREAM, UNDISCLOSED -> StreamLookup.Answer.UNDISCLOSED;
                        }));
    }

    private void resolved(Destination destination, StreamLookup.Answer answer) {
        destination.learn(answer);
        if (--lookups == 0 && destination.isResolved()) {
            lookUpStreams();
        }
    }

    /** Notes a message that a stream has acknowledged without checking its order. */
    void stored(PendingPublish publish, PublishAck ack) {
        Destination destination = publish.destination();
        if (destination != null && destination.known().stream() == null) {
            destination.learn(StreamLookup.Answer.of(ack.getStream()));
        }
        Stored last = lastStoredByStream.get(ack.getStream());
        boolean isLatest = last == null || last.order < publish.order();
        if (last != null
                && isLatest
                && publish.isOrdered()
                && publish.addedId() != null
                && ack.getSeqno() < last.sequence) {
            // Its acknowledgement was lost, so the earlier message seemed safe to repeat.
            log.warn(
                    "Message {} of stream '{}' was published after message {}, and has overtaken it. This stream does not check the order;"
                            + " give messages a key to keep theirs",
                    ack.getSeqno(),
                    ack.getStream(),
                    last.sequence);
        }
        if (publish.isOrdered() && !ack.isDuplicate()) {
            if (isLatest) {
                lastStoredByStream.put(ack.getStream(), new Stored(publish.order(), ack.getSeqno()));
            }
            lastStored = Math.max(lastStored, publish.order());
            if (destination != null) {
                destination.stored(publish.order());
            }
        }
    }

    /** For a message that is to be sent again. */
    Place placeOf(PendingPublish publish) {
        Destination destination = publish.destination();
        if (destination == null || lastStored < publish.order()) {
            return Place.IN_ORDER;
        }
        if (!destination.isResolved()) {
            return Place.UNCLEAR;
        }
        Stored last = lastStoredByStream.get(destination.known().stream());
        long inStream = last == null ? 0 : last.order;
        return Math.max(inStream, destination.lastStored()) > publish.order() ? Place.OVERTAKEN : Place.IN_ORDER;
    }

    /** Called when no message is pending. */
    void forgetStored() {
        lastStoredByStream.clear();
    }

    private static Destination destinationOf(PendingPublish publish) {
        return Objects.requireNonNull(publish.destination());
    }
}
