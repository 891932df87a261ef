package dev.natsbroker.spring.core;

import dev.natsbroker.spring.core.Destination.Knowledge;
import dev.natsbroker.spring.core.PendingPublish.State;
import io.nats.client.api.PublishAck;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Decides when each asynchronous publish is sent, sent again or given up, so that a stream stores those that succeed in the order of their
 * calls. It has no thread, clock or socket. Guarded by the lock of its {@link OrderedPublisher}.
 *
 * <p>Messages are sent without waiting for each other until one is refused. Later messages to its stream are then held, and it is sent again,
 * alone, once those behind it have been answered. If one of them was stored, it fails instead. A message without an answer is never sent again.
 */
final class PublishQueue {
    /** Unless a {@link PublishWindow} allows more. Fewer than the client library's outgoing queue takes, so that sending rarely blocks. */
    static final int MESSAGES_MAX = 4096;

    static final long BYTES_MAX = 64L << 20;

    private static final long PAUSE = LeaderWait.PAUSE.toNanos();

    /** A probe can be lost without an answer, and must not hold its stream until it times out. */
    private static final long PROBE_LIMIT = Duration.ofSeconds(2).toNanos();

    private static final int LOOKUPS_MAX = 32;

    /** The connection and the callers. No method calls the queue back before it returns. */
    interface Port {
        boolean isConnected();

        /** Whether a stream that does not respond may be electing a leader. */
        boolean isClustered();

        /** Throws if the message was not sent, or reports that later to {@link PublishQueue#notSent}. */
        void send(long number, StreamMessage message);

        /** Asks which stream has the subject; the answer goes to {@link PublishQueue#resolved}. */
        void lookUp(Destination destination);

        void succeed(StreamMessage message, PublishAck ack);

        void fail(StreamMessage message, RuntimeException failure);
    }

    private final Port port;
    private final PendingPublishes pending = new PendingPublishes();
    private final Map<String, Destination> destinations = new HashMap<>();
    private final Map<String, Long> lastStoredByStream = new HashMap<>();
    private PublishIndex held = new PublishIndex();
    private long lastNumber;
    private long lastStored;
    private long bytes;
    private int lookups;

    /** No pending publish times out before this. */
    private long firstDeadline;

    PublishQueue(Port port) {
        this.port = port;
    }

    int size() {
        return pending.size();
    }

    long bytes() {
        return bytes;
    }

    boolean hasRoomFor(StreamMessage message, int messagesMax) {
        return pending.isEmpty() || (pending.size() < messagesMax && bytes + message.size() <= BYTES_MAX);
    }

    void add(StreamMessage message, long now) {
        Destination destination = destinations.computeIfAbsent(message.subject(), Destination::new);
        destination.retain();
        PendingPublish publish = new PendingPublish(++lastNumber, message, destination);
        if (pending.isEmpty() || message.deadline() - firstDeadline < 0) {
            firstDeadline = message.deadline();
        }
        pending.add(publish);
        bytes += message.size();
        if (!port.isConnected()) {
            // A server accepts connections before its streams have leaders. There is nothing to pause for.
            publish.enter(State.STALLED, now - PAUSE);
            held.add(publish);
        } else if (held.latestBeside(publish) > 0) {
            held.add(publish);
        } else {
            send(publish, now);
        }
    }

    void stored(long number, PublishAck ack, long now) {
        PendingPublish publish = pending.get(number);
        if (publish == null) {
            return;
        }
        publish.destination().learn(Knowledge.STREAM, ack.getStream());
        if (!ack.isDuplicate()) {
            publish.destination().stored(number);
            lastStoredByStream.merge(ack.getStream(), number, Math::max);
            lastStored = Math.max(lastStored, number);
        }
        remove(publish);
        port.succeed(publish.message(), ack);
        resumeAfter(publish, now);
    }

    /** Handles any answer but an acknowledgement; {@code refusalFor} describes it for the subject of the message. */
    void refused(long number, Function<String, JetStreamException> refusalFor, long now) {
        PendingPublish publish = pending.get(number);
        if (publish == null || !publish.isUnderWay()) {
            return;
        }
        JetStreamException refusal = refusalFor.apply(publish.message().subject());
        if (StreamPublisher.maySendAgain(refusal, publish.message().headers())) {
            publish.refused(refusal, now);
            held.add(publish);
        } else {
            fail(publish, refusal);
            resumeAfter(publish, now);
        }
    }

    /** Handles a message that the port has accepted, and then could not send; {@code failureFor} describes that for its subject. */
    void notSent(long number, Function<String, RuntimeException> failureFor) {
        PendingPublish publish = pending.get(number);
        if (publish != null) {
            failToSend(publish, failureFor.apply(publish.message().subject()));
        }
    }

    /** Handles the end of a lookup; {@link Knowledge#UNKNOWN} if it had no answer. */
    void resolved(Destination destination, Knowledge knowledge, @Nullable String stream, long now) {
        lookups--;
        if (destination.isUnresolved()) {
            destination.learn(knowledge, stream);
        }
        if (lookups == 0 && knowledge != Knowledge.UNKNOWN) {
            advance(now);
        }
    }

    /** Fails all publishes, since their connection is closed. */
    void abandon() {
        for (PendingPublish publish : pending.toList()) {
            JetStreamException refusal = publish.refusal();
            boolean isInDoubt = publish.isUnderWay() || (refusal != null && StreamPublisher.isInDoubt(refusal));
            fail(
                    publish,
                    new NatsConnectionException(
                            "Message to '" + publish.message().subject() + "' "
                                    + (isInDoubt ? "may or may not have been stored" : "was not stored")
                                    + ": the connection was closed",
                            refusal));
        }
    }

    /** Gives up and sends what is due. Takes time in proportion to the size, so it is called periodically, not for each message. */
    void advance(long now) {
        if (held.isEmpty() && now - firstDeadline < 0) {
            return;
        }
        List<PendingPublish> all = pending.toList();
        firstDeadline = now
                + all.stream()
                        .mapToLong(publish -> publish.nanosLeft(now))
                        .min()
                        .orElse(0);
        PublishIndex underWay = new PublishIndex();
        if (!held.isEmpty()) {
            all.stream().filter(PendingPublish::isUnderWay).forEach(underWay::add);
        }
        held = new PublishIndex();
        boolean canSend = port.isConnected();
        for (PendingPublish publish : all) {
            RuntimeException failure = reasonToGiveUp(publish, now);
            if (failure != null) {
                fail(publish, failure);
                continue;
            }
            if (publish.state() == State.PROBING && publish.nanosInState(now) >= PROBE_LIMIT) {
                publish.enter(State.SENT, now);
                releaseBehind(publish, now);
            } else if (canSend && isDue(publish, underWay, now)) {
                canSend = send(publish, now); // a full outgoing queue would block for each of the others too
            }
            if (publish.state() != State.SENT && pending.get(publish.number()) != null) {
                held.add(publish);
            }
        }
        if (canSend && !held.isEmpty()) {
            lookUpStreams();
        }
    }

    private boolean isDue(PendingPublish publish, PublishIndex underWay, long now) {
        boolean isPausing = publish.state() == State.STALLED && publish.nanosInState(now) < PAUSE;
        boolean mayBeOvertaken = underWay.latestBeside(publish) > publish.number()
                || (publish.destination().isUnresolved() && publish.refusal() != null && lastStored > publish.number());
        return !publish.isUnderWay() && !isPausing && !mayBeOvertaken && held.latestBeside(publish) == 0;
    }

    private boolean send(PendingPublish publish, long now) {
        publish.enter(publish.state() == State.STALLED ? State.PROBING : State.SENT, now);
        try {
            port.send(publish.number(), publish.message());
            return true;
        } catch (RuntimeException e) {
            failToSend(publish, e);
            return false;
        }
    }

    private void failToSend(PendingPublish publish, RuntimeException failure) {
        JetStreamException refusal = publish.refusal();
        fail(publish, refusal == null ? failure : refusal);
    }

    private @Nullable RuntimeException reasonToGiveUp(PendingPublish publish, long now) {
        StreamMessage message = publish.message();
        JetStreamException refusal = publish.refusal();
        long left = publish.nanosLeft(now);
        if (publish.isUnderWay()) {
            return left > 0 ? null : Requests.timedOut(message.subject(), message.timeout(), null);
        }
        if (publish.destination().knowledge() == Knowledge.NO_STREAM && isHalfFull() && port.isConnected()) {
            // The other half is for subjects that have a stream.
            return refusal != null
                    ? refusal
                    : StreamPublisher.noStream(message.subject(), Requests.noResponders(message.subject(), null));
        }
        if (refusal == null) {
            return left > 0
                    ? null
                    : message.notSentInTime(
                            port.isConnected() ? "earlier messages wait for their stream" : "there is no connection");
        }
        if (isOvertaken(publish)) {
            return StreamPublisher.overtaken(message.subject(), refusal);
        }
        // The last attempt needs time for its response: a timeout would turn "not stored" into an unknown outcome.
        boolean mayRetry = left > PAUSE && (port.isClustered() || publish.retries() < StreamPublisher.RETRIES);
        return mayRetry ? null : refusal;
    }

    private boolean isHalfFull() {
        return pending.size() > MESSAGES_MAX / 2 || bytes > BYTES_MAX / 2;
    }

    private boolean isOvertaken(PendingPublish publish) {
        String stream = publish.destination().stream();
        long inStream = stream == null ? 0 : lastStoredByStream.getOrDefault(stream, 0L);
        return Math.max(inStream, publish.destination().lastStored()) > publish.number();
    }

    /** The stream of {@code answered} has responded, so what has waited for that can follow. */
    private void resumeAfter(PendingPublish answered, long now) {
        if (answered.state() != State.SENT) {
            releaseBehind(answered, now);
            advance(now);
        }
    }

    private void releaseBehind(PendingPublish probe, long now) {
        PublishIndex ofProbe = new PublishIndex();
        ofProbe.add(probe);
        for (PendingPublish publish : pending.toList()) {
            if (publish.state() == State.STALLED && ofProbe.latestBeside(publish) > 0) {
                publish.enter(State.QUEUED, now);
            }
        }
    }

    /** Streams are looked up only after a refusal, to let the messages of other streams pass. */
    private void lookUpStreams() {
        boolean isBehindRefusal = false;
        for (PendingPublish publish : pending.toList()) {
            if (publish.state() == State.SENT) {
                continue;
            }
            isBehindRefusal |= publish.refusal() != null;
            if (isBehindRefusal
                    && lookups < LOOKUPS_MAX
                    && publish.destination().knowledge() == Knowledge.UNKNOWN) {
                lookups++;
                publish.destination().learn(Knowledge.ASKED, null);
                port.lookUp(publish.destination());
            }
        }
    }

    private void fail(PendingPublish publish, RuntimeException failure) {
        remove(publish);
        port.fail(publish.message(), failure);
    }

    private void remove(PendingPublish publish) {
        pending.remove(publish.number());
        bytes -= publish.message().size();
        if (publish.destination().release()) {
            destinations.remove(publish.destination().subject());
        }
        if (pending.isEmpty()) {
            held = new PublishIndex();
            lastStoredByStream.clear();
        }
    }
}
