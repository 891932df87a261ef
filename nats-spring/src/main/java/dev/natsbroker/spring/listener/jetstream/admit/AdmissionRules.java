package dev.natsbroker.spring.listener.jetstream.admit;

import dev.natsbroker.spring.listener.jetstream.WrongPartitionException;
import dev.natsbroker.spring.listener.jetstream.answer.Answers;
import dev.natsbroker.spring.listener.jetstream.answer.Delivery;
import dev.natsbroker.spring.listener.jetstream.call.HandlerSelector;
import dev.natsbroker.spring.listener.jetstream.call.Interrupts;
import dev.natsbroker.spring.listener.jetstream.consumer.WaitingMessages;
import dev.natsbroker.spring.listener.jetstream.decide.Outcome;
import dev.natsbroker.spring.listener.jetstream.decide.Stop;
import dev.natsbroker.spring.listener.jetstream.partition.PartitionCheck;
import io.nats.client.Message;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The reasons for which a message of one consumer does not reach the handler, for single deliveries and for slices of packs. Thread-safe. */
public final class AdmissionRules {
    private final List<Rule> rules;

    /**
     * One reason.
     *
     * @param goesBySubject whether {@code concerns} depends on no more of a message than its subject and headers
     * @param concerns false if the rule admits the message; does not block or change anything
     * @param outcome of a delivery that it concerns; null if that is admitted after all. May block
     */
    private record Rule(
            boolean goesBySubject, Predicate<Message> concerns, Function<Delivery, @Nullable Outcome> outcome) {}

    /**
     * Creates the rules.
     *
     * @param selector null unless the listener is a class
     * @param partition null unless the consumer is that of a partition
     */
    public AdmissionRules(
            Answers answers,
            ReceivedSchedules schedules,
            Supplier<Stop> stop,
            WaitingMessages waiting,
            @Nullable HandlerSelector selector,
            @Nullable PartitionCheck partition) {
        this.rules = List.of(
                new Rule(true, _ -> answers.hasLeftForNextStart(), _ -> new Outcome.Behind()),
                new Rule(true, schedules::contains, schedules::outcomeOf),
                // taken too late to be marked as interrupted
                new Rule(true, _ -> stop.get() == Stop.INTERRUPTING, _ -> new Outcome.Failed(Interrupts.failure())),
                new Rule(
                        true,
                        message -> selector != null || !waiting.isOwn(message),
                        delivery -> ofOtherRelease(delivery, waiting, selector)),
                new Rule(false, message -> answers.causeOf(message) != null, AdmissionRules::givenUp),
                new Rule(
                        true,
                        message -> partition != null && !partition.isInPlace(message),
                        delivery -> misplaced(delivery, partition)));
    }

    /** Null if the handler is to get the message. May block. */
    public @Nullable Outcome objectionTo(Delivery delivery) {
        for (int i = 0; i < rules.size(); i++) {
            Rule rule = rules.get(i);
            Outcome outcome = rule.concerns.test(delivery.message()) ? rule.outcome.apply(delivery) : null;
            if (outcome != null) {
                return outcome;
            }
        }
        return null;
    }

    /** Whether no rule concerns any of the messages. Does not block. */
    @SuppressWarnings("ReferenceEquality") // messages without headers often share their subject, and then the verdict
    public boolean admitAll(List<Message> messages) {
        String cleared = null;
        for (Message message : messages) {
            boolean isCleared = message.getSubject() == cleared && message.getHeaders() == null;
            for (int i = 0; i < rules.size(); i++) {
                Rule rule = rules.get(i);
                if (!(isCleared && rule.goesBySubject) && rule.concerns.test(message)) {
                    return false;
                }
            }
            cleared = message.getHeaders() == null ? message.getSubject() : null;
        }
        return true;
    }

    /** The listener has not asked for the subject, or has no method for it. */
    private static @Nullable Outcome ofOtherRelease(
            Delivery delivery, WaitingMessages waiting, @Nullable HandlerSelector selector) {
        Predicate<String> claim = selector == null ? null : selector.choose(delivery);
        if (!waiting.isUnasked(delivery.message(), claim)) {
            return null;
        }
        waiting.take(delivery.message(), claim, cause -> delivery.answers().giveUp(delivery, cause, delivery::nak));
        return new Outcome.TakenOver();
    }

    private static @Nullable Outcome givenUp(Delivery delivery) {
        Throwable cause = delivery.answers().causeOf(delivery.message());
        return cause == null ? null : new Outcome.GivenUp(cause);
    }

    private static @Nullable Outcome misplaced(Delivery delivery, @Nullable PartitionCheck partition) {
        String objection = partition == null ? null : partition.objectionTo(delivery.message());
        return objection == null ? null : new Outcome.Failed(new WrongPartitionException(objection));
    }
}
