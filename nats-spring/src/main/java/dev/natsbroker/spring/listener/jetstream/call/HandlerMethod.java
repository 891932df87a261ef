package dev.natsbroker.spring.listener.jetstream.call;

import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.method.ListenerMethod;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import java.util.List;

/**
 * One of the methods that share a consumer, and the messages that it takes. With no subjects and no types, and unless it is the default, it
 * takes those whose payload has the class of its argument.
 *
 * @param method created with {@link Ack} as a provided type
 * @param subjects the subjects of its messages; empty for any
 * @param types the types of its messages; empty for any
 * @param isDefault whether it takes the messages that no other method takes
 * @param sendTo the subjects to publish its results to
 */
public record HandlerMethod(
        ListenerMethod method,
        List<SubjectPattern> subjects,
        List<String> types,
        boolean isDefault,
        List<SubjectPattern> sendTo) {

    /** The patterns that give it its variables: its own if they have placeholders, or else the listener's. */
    public List<SubjectPattern> patterns(List<SubjectPattern> ofListener) {
        return subjects.stream().anyMatch(SubjectPattern::hasVariables) ? subjects : ofListener;
    }

    boolean isChosenByClass() {
        return subjects.isEmpty() && types.isEmpty() && !isDefault;
    }

    @Override
    public String toString() {
        return method.getShortLogMessage();
    }
}
