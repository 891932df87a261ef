package dev.natsbroker.spring.listener.jetstream.answer;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** What becomes of a delivery. */
public sealed interface Answer {
    Answer ACKNOWLEDGE = new Acknowledge();

    /** The method has finished, and its results have arrived. The ack mode says when and how the ack is sent. */
    record Acknowledge() implements Answer {}

    /** A plain ack, for a message that no method is to get. */
    record Pass() implements Answer {}

    /** A nak without a call, after which the message counts as kept, because it can stop the consumer in the same way. */
    record Postpone(Duration delay) implements Answer {}

    /** The server delivers it again at once, and no attempt is counted. */
    record GiveBack(String reason) implements Answer {}

    /** The next start of an ordered listener begins with it. */
    record LeaveForNextStart() implements Answer {}

    /** The answer that somebody else has given, or will give, stands. A failure that came after it is only logged. */
    record None(@Nullable Throwable failure) implements Answer {}

    record Retry(Throwable failure, Duration delay) implements Answer {}

    /** It gets no answer yet: its worker repeats the call. If that call has ended already, it gets the other answer. */
    record Wait(Throwable cause, Answer withoutCall) implements Answer {}

    record Discard(String reason) implements Answer {}

    /** The message is terminated when a stream has stored its dead letter. It gets the other answer if nothing stores dead letters. */
    record GiveUp(Throwable failure, Answer withoutDeadLetters) implements Answer {}

    /** It stays unacknowledged, and the method gets it again after the delay; without one, only after a restart. */
    record Keep(Throwable failure, @Nullable Duration retryDelay) implements Answer {}

    /** It is terminated, and lost to this consumer. */
    record Skip(Throwable failure) implements Answer {}
}
