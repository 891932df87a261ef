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
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The reasons for which a message of one consumer does not reach the handler, for single deliveries and for slices of packs. Thread-safe. */
public final class AdmissionRules {
    private static final Rule[] RULES = Rule.values();

    private final Answers answers;
    private final ReceivedSchedules schedules;
    private final Supplier<Stop> stop;
    private final WaitingMessages waiting;
    private final @Nullable HandlerSelector selector;
    private final @Nullable PartitionCheck partition;

    /** In the order in which they apply. Constants rather than functions, because the compiler cannot inline a call with so many targets. */
    private enum Rule {
        BEHIND,
        SCHEDULE,
        INTERRUPTED,
        OTHER_RELEASE,
        GIVEN_UP,
        MISPLACED
    }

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
        this.answers = answers;
        this.schedules = schedules;
        this.stop = stop;
        this.waiting = waiting;
        this.selector = selector;
        this.partition = partition;
    }

    /** False if the rule admits the message. Does not block or change anything. */
    private boolean concerns(Rule rule, Message message) {
        return switch (rule) {
            case BEHIND -> answers.hasLeftForNextStart();
            case SCHEDULE -> schedules.contains(message);
            case INTERRUPTED -> stop.get() == Stop.INTERRUPTING; // taken too late to be marked as interrupted
            case OTHER_RELEASE -> selector != null || !waiting.isOwn(message);
            case GIVEN_UP -> answers.causeOf(message) != null;
            case MISPLACED -> partition != null && !partition.isInPlace(message);
        };
    }

    /** Of a delivery that the rule concerns; null if it is admitted after all. May block. */
    private @Nullable Outcome outcomeOf(Rule rule, Delivery delivery) {
        return switch (rule) {
            case BEHIND -> new Outcome.Behind();
            case SCHEDULE -> schedules.outcomeOf(delivery);
            case INTERRUPTED -> new Outcome.Failed(Interrupts.failure());
            case OTHER_RELEASE -> ofOtherRelease(delivery);
            case GIVEN_UP ->
                answers.causeOf(delivery.message()) instanceof Throwable cause && !answers.beginTrial(delivery)
                        ? new Outcome.GivenUp(cause)
                        : null;
            case MISPLACED -> misplaced(delivery);
        };
    }

    /** Null if the handler is to get the message. May block. */
    public @Nullable Outcome objectionTo(Delivery delivery) {
        for (Rule rule : RULES) {
            Outcome outcome = concerns(rule, delivery.message()) ? outcomeOf(rule, delivery) : null;
            if (outcome != null) {
                return outcome;
            }
        }
        return null;
    }

    /** Whether no rule concerns any of the messages. Does not block. Only one rule looks at more of a message than its subject and headers. */
    @SuppressWarnings("ReferenceEquality") // messages without headers often share their subject, and then the verdict
    public boolean admitAll(List<Message> messages) {
        String cleared = null;
        for (Message message : messages) {
            boolean isCleared = message.getSubject() == cleared && message.getHeaders() == null;
            if (isCleared ? concerns(Rule.GIVEN_UP, message) : isConcerned(message)) {
                return false;
            }
            cleared = message.getHeaders() == null ? message.getSubject() : null;
        }
        return true;
    }

    private boolean isConcerned(Message message) {
        for (Rule rule : RULES) {
            if (concerns(rule, message)) {
                return true;
            }
        }
        return false;
    }

    /** The listener has not asked for the subject, or has no method for it. */
    private @Nullable Outcome ofOtherRelease(Delivery delivery) {
        Predicate<String> claim = selector == null ? null : selector.choose(delivery);
        if (!waiting.isUnasked(delivery.message(), claim)) {
            return null;
        }
        waiting.take(delivery.message(), claim, cause -> delivery.answers().giveUp(delivery, cause, delivery::nak));
        return new Outcome.TakenOver();
    }

    private @Nullable Outcome misplaced(Delivery delivery) {
        String objection = partition == null ? null : partition.objectionTo(delivery.message());
        return objection == null ? null : new Outcome.Failed(new WrongPartitionException(objection));
    }
}
