package dev.natsbroker.spring.listener.jetstream.failed;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.listener.jetstream.answer.FailedMessage;
import dev.natsbroker.spring.listener.jetstream.answer.FailedMessages;
import java.time.Instant;
import java.util.List;

/**
 * What the instances are asked about their failed messages of one stream or partition. They only change what they remember. The instance that
 * asks sends the naks, terminations and dead letters, under its own permissions.
 *
 * @param sequence that of the one message that is meant; {@link #ALL} for all
 */
record Question(Kind kind, String stream, Instant consumerCreated, long sequence) {
    static final long ALL = 0;

    enum Kind {
        LIST,
        /** They also give the messages new attempts. */
        RENEW,
        /** The same only for messages that have used up their attempts. */
        RENEW_EXHAUSTED
    }

    List<FailedMessage> answerFrom(FailedMessages messages, NatsClock clock) {
        return kind == Kind.LIST ? messages.find(this::concerns, clock) : messages.renew(this::concerns, clock);
    }

    boolean concerns(FailedMessage message) {
        return message.stream().equals(stream)
                && message.consumerCreated().equals(consumerCreated)
                && (sequence == ALL || message.sequence() == sequence)
                && (kind != Kind.RENEW_EXHAUSTED || message.state() == FailedMessage.State.EXHAUSTED);
    }
}
