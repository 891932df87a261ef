package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.StreamLookup;
import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.producer.PublishFailure.Cause;
import dev.natsbroker.spring.client.producer.PublishFailure.Verdict;
import dev.natsbroker.spring.client.wire.SipHash;
import dev.natsbroker.spring.client.wire.Stamp;
import io.nats.client.api.PublishAck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.Stream;

/**
 * Decides when each publish is sent, sent again or given up, so that a stream stores it once, and in the order of the calls. It has no thread,
 * clock or socket. Guarded by the lock of its {@link Producer}.
 *
 * <p>The first message to a subject asks its stream for a {@link ProducerSession}. From then on the stream itself recognizes repeats and gaps.
 * The messages for a stream that offers none get ids, and wait in {@link PlainQueues}.
 */
final class PublishQueue {
    /** After a slower round trip, messages without an answer may have been waiting for the network or for a rate limit. */
    private static final long QUICK_ROUND_TRIP = Duration.ofSeconds(1).toNanos();

    /** The connection and the callers. No method calls the queue back before it returns. */
    interface Port {
        boolean isConnected();

        /** Whether a stream that does not respond may be electing a leader. */
        boolean isClustered();

        boolean hasJetStream();

        long maxPayload();

        /** Whether the stream of a publish may be getting partitions, so that it is worth waiting although nobody has its subject. */
        default boolean mayBeMoving(PendingPublish publish) {
            return false;
        }

        /** A message that cannot be sent is reported to {@link PublishQueue#notSent}. */
        void send(PendingPublish publish, Stamp stamp);

        /** Asks which stream has the subject. Calls {@code then} under the lock, and afterwards {@link PublishQueue#resume}. */
        void lookUp(String subject, ObjLongConsumer<StreamLookup.Answer> then);

        /** Calls {@code then} under the lock, with the time, when the server has read all that was sent, or has failed to. */
        void roundTrip(LongConsumer then);

        /** A stream that knows a message only by its id has stored a repeat of it, {@code age} after the call. */
        void storedRepeat(PublishAck ack, Duration age);

        void ended(PendingPublish publish, PublishOutcome outcome);
    }

    private final Port port;
    private final Sessions sessions = new Sessions();
    private final IdProtocol ids;
    private final PlainQueues plain;
    private final PublishLedger ledger;
    private final RetryLimits limits;
    private final Attempts attempts;
    private final Answers answers;
    private boolean isInRoundTrip;

    PublishQueue(Port port, SipHash ownKey) {
        this.port = port;
        this.ledger = new PublishLedger(port, new KeyChains(port, sessions), this::forgetStored);
        this.limits = new RetryLimits(port, sessions);
        this.attempts = new Attempts(port, ledger);
        this.ids = new IdProtocol(port, ledger, sessions, attempts, ownKey);
        this.plain = ids.queues();
        this.answers = new Answers(ledger, ids, limits);
    }

    private void forgetStored() {
        plain.forgetStored();
    }

    PublishLedger ledger() {
        return ledger;
    }

    /** Whether a further message may be added. Those that wait for an unavailable stream take no room from the other streams. */
    boolean hasRoomFor(StreamMessage message, int messagesMax, long now) {
        if (ledger.hasRoomFor(message, messagesMax, PublishLedger.BYTES_MAX)) {
            return true;
        }
        if (ids.protocolFor(message, now).mayBeRetrying(message.subject())) {
            return false;
        }
        int waiting = queues().stream()
                .filter(StreamQueue::isRetrying)
                .mapToInt(StreamQueue::size)
                .sum();
        int most = 2 * Math.max(messagesMax, PublishWindow.MAX);
        return waiting > 0
                && ledger.hasRoomFor(message, Math.min(messagesMax + waiting, most), 2 * PublishLedger.BYTES_MAX);
    }

    /** Whether the message would have to wait until a stream has answered the request for a session. */
    boolean wouldWaitForSession(StreamMessage message, long now) {
        return !plain.shared().isEmpty() && ids.protocolFor(message, now).wouldWaitForSession(message, now);
    }

    /** Whether the message could be sent before the earlier ones of its chain are acknowledged. */
    boolean canFollow(KeyChain chain, StreamMessage message, long now) {
        PendingPublish last = chain.last();
        return last == null || ids.protocolFor(message, now).keepsOrderBehind(last);
    }

    void add(PendingPublish publish, long now) {
        if (ledger.chains().isBehindFailure(publish, now)) {
            ledger.end(publish, PublishFailure.BEHIND_FAILURE, now);
        } else {
            ids.protocolFor(publish.message(), now).add(publish);
            sendDue(Objects.requireNonNull(publish.queue()), now);
        }
    }

    void answered(Stamp stamp, Reply reply, long now) {
        answers.take(stamp, reply, now).forEach(queue -> sendDue(queue, now));
    }

    /** Handles a message that the port has accepted, and then could not send. */
    void notSent(PendingPublish publish, RuntimeException failure, long now) {
        StreamQueue queue = publish.queue();
        if (queue != null) {
            answers.failed(publish, PublishFailure.unsent(failure), now);
            sendDue(queue, now);
        }
    }

    /** The server drops a message that the user may not publish, and tells only the connection. */
    void denied(String subject, long now) {
        for (PendingPublish publish : ledger.toList()) {
            if (publish.attempts() > 0 && publish.subject().equals(subject)) {
                ledger.end(
                        publish,
                        publish.isEarlierOutcomeUnknown()
                                ? publish.failure(PublishFailure.DENIED)
                                : PublishFailure.DENIED,
                        now);
            }
        }
    }

    /**
     * Sends everything again, since the former connection may have lost messages or answers.
     *
     * @param isClean whether nothing that was meant for the former connection is sent on this one
     */
    void reconnected(boolean isClean, long now) {
        for (StreamQueue queue : queues()) {
            if (isClean) {
                queue.stopWaiting();
            }
            queue.waitAnew(now);
            queue.restart(now);
        }
        resume(now);
    }

    /** Fails all publishes, since their connection is closed. */
    void abandon(long now) {
        for (PendingPublish publish : ledger.toList()) {
            Verdict verdict = publish.isOutcomeUnknown() ? Verdict.UNKNOWN : Verdict.REFUSED_FOR_NOW;
            ledger.end(publish, PublishFailure.of(verdict, Cause.CONNECTION, "the connection was closed"), now);
        }
    }

    /** Gives up and sends what is due. It is called periodically, not for each message. */
    void advance(long now) {
        ledger.overdue(now).forEach(publish -> ledger.giveUp(publish, attempts.timeoutOf(publish), now));
        resume(now);
        if (!port.isConnected()) {
            return;
        }
        plain.lookUpStreams();
        List<StreamQueue> silent =
                queues().stream().filter(queue -> queue.isSilent(now)).toList();
        if (!silent.isEmpty() && !isInRoundTrip) {
            isInRoundTrip = true;
            port.roundTrip(end -> afterRoundTrip(silent, end - now <= QUICK_ROUND_TRIP, end));
        }
    }

    private void afterRoundTrip(List<StreamQueue> silent, boolean wasQuick, long now) {
        isInRoundTrip = false;
        for (StreamQueue queue : silent) {
            if (!wasQuick) {
                queue.waitAnew(now);
            } else if (queue.isSilent(now)) {
                queue.silent(now);
            }
        }
    }

    /** Sends what any queue has that is due. */
    void resume(long now) {
        plain.sort(now);
        for (StreamQueue queue : queues()) {
            giveUpWithoutStream(queue, now);
            sendDue(queue, now);
        }
    }

    /** A subscriber may swallow the messages of a subject without a stream, which are then not refused. Half of the room is kept for the others. */
    private void giveUpWithoutStream(StreamQueue queue, long now) {
        PendingPublish first = queue.first();
        if (first == null || !queue.isRetrying() || !limits.hasNoStream(first)) {
            return;
        }
        for (PendingPublish publish : queue.toList()) {
            boolean isDue = limits.hasRunOut(publish, now) || (ledger.isHalfFull() && !publish.isInFlight());
            if (isDue && limits.hasNoStream(publish)) {
                ledger.giveUp(publish, PublishFailure.NO_RESPONDERS, now);
            }
        }
    }

    private static void sendDue(StreamQueue queue, long now) {
        queue.protocol().sendDue(queue, now);
    }

    /** The first publish of each queue whose stream does not answer. */
    Stream<PendingPublish> unanswered() {
        return queues().stream().filter(StreamQueue::isRetrying).flatMap(queue -> Stream.ofNullable(queue.first()));
    }

    private List<StreamQueue> queues() {
        List<StreamQueue> all = new ArrayList<>();
        sessions.all().forEach(session -> all.add(session.queue()));
        all.addAll(plain.all());
        return all;
    }
}
