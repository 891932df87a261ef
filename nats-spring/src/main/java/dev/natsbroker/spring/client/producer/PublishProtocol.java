package dev.natsbroker.spring.client.producer;

import dev.natsbroker.spring.client.StreamMessage;
import dev.natsbroker.spring.client.wire.SipHash;
import dev.natsbroker.spring.client.wire.Stamp;
import io.nats.client.api.PublishAck;
import org.jspecify.annotations.Nullable;

/**
 * How the messages of a {@link StreamQueue} are stored once and in order: by {@linkplain SequenceProtocol numbers that the stream checks}, or by
 * {@linkplain IdProtocol message ids}. Owned by a {@link PublishQueue}.
 */
sealed interface PublishProtocol permits SequenceProtocol, IdProtocol {
    /** Whether a message to the subject may have to wait for an unavailable stream. */
    boolean mayBeRetrying(String subject);

    /** Whether the message would have to wait until a stream has answered the request for a session. */
    boolean wouldWaitForSession(StreamMessage message, long now);

    /** Whether the stream itself would keep a further message behind this pending one. */
    boolean keepsOrderBehind(PendingPublish earlier);

    /** Puts a message into a queue. */
    void add(PendingPublish publish);

    void removed(PendingPublish publish, StreamQueue queue);

    /** Sends what is due after a change of the queue. */
    void sendDue(StreamQueue queue, long now);

    /** Whether a message may be sent while earlier ones of its queue are pending. */
    boolean mayFollow(PendingPublish next, StreamQueue queue);

    /** Sends the next message of a queue, or fails it. Returns false if it has to wait. */
    boolean send(PendingPublish publish, StreamQueue queue, long now);

    /** Whether the stream would recognize a further attempt. */
    boolean isRepeatable(PendingPublish publish);

    /** Whether a stalled queue still waits for the answers to what it has in flight. */
    boolean awaitsAnswers(long nanosSinceRefusal);

    /** Signs its stamps. */
    SipHash key();

    /** The message with a number that a reply to {@code stamp} names; null if it has its outcome already. */
    @Nullable
    PendingPublish find(Stamp stamp, long number);

    /** The tag with which a number was sent. */
    long tagOf(long number);

    /** Takes an acknowledgement, before its message ends. */
    void stored(PendingPublish publish, PublishAck ack, Reply reply, long now);

    /** Handles an error that has a meaning only in this protocol, and returns false for any other. */
    boolean handles(PublishFailure error, PendingPublish publish, boolean wasInFlight, long now);

    /** Takes a refusal that is not retriable. Returns whether the message is to be sent again in another form. */
    boolean refused(PendingPublish publish, PublishFailure refusal);

    /** Nobody has answered the first message of a queue. */
    void unanswered();
}
