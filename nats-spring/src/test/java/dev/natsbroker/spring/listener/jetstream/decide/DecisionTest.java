package dev.natsbroker.spring.listener.jetstream.decide;

import static dev.natsbroker.spring.listener.jetstream.decide.DecisionTest.Fact.INTERRUPTING;
import static dev.natsbroker.spring.listener.jetstream.decide.DecisionTest.Fact.LAST;
import static dev.natsbroker.spring.listener.jetstream.decide.DecisionTest.Fact.ORDERED;
import static dev.natsbroker.spring.listener.jetstream.decide.DecisionTest.Fact.SETTLED;
import static dev.natsbroker.spring.listener.jetstream.decide.DecisionTest.Fact.SKIPS;
import static dev.natsbroker.spring.listener.jetstream.decide.DecisionTest.Fact.STOPPING;
import static dev.natsbroker.spring.listener.jetstream.decide.DecisionTest.Fact.WITHOUT_ACKS;
import static dev.natsbroker.spring.listener.jetstream.decide.DecisionTest.Fact.WORK_QUEUE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;
import static org.mockito.Mockito.mock;
import static org.mockito.Mockito.verifyNoInteractions;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.core.StreamPosition;
import dev.natsbroker.spring.listener.ListenerCounters;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.RetryLaterException;
import dev.natsbroker.spring.listener.jetstream.RetrySettings;
import dev.natsbroker.spring.listener.jetstream.WrongPartitionException;
import dev.natsbroker.spring.listener.jetstream.answer.Answer;
import dev.natsbroker.spring.listener.jetstream.answer.Answers;
import dev.natsbroker.spring.listener.jetstream.answer.Counters;
import dev.natsbroker.spring.listener.jetstream.answer.Delivery;
import dev.natsbroker.spring.listener.jetstream.answer.FailedMessages;
import dev.natsbroker.spring.listener.jetstream.deadletter.ServerDeadLetters;
import io.nats.client.Message;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.impl.NatsJetStreamMetaData;
import io.nats.client.impl.NatsMessage;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

class DecisionTest {
    private static final Duration FIRST_RETRY = Duration.ofSeconds(1);
    private static final Duration RETRY_INTERVAL = Duration.ofSeconds(2);
    private static final Duration LONGEST_RETRY = Duration.ofMinutes(1);

    private static final Throwable FAILURE = new IllegalStateException();
    private static final Throwable TERMINAL = new IllegalArgumentException();
    private static final Throwable LATER = new RetryLaterException("later", null);
    private static final Throwable MISPLACED = new WrongPartitionException("misplaced");

    /** How a delivery differs from the first one of a running listener with the default settings. */
    enum Fact {
        STOPPING,
        INTERRUPTING,
        WITHOUT_ACKS,
        ORDERED,
        SETTLED,
        LAST,
        SKIPS,
        WORK_QUEUE
    }

    static Stream<Arguments> table() {
        Outcome failed = new Outcome.Failed(FAILURE);
        Outcome terminal = new Outcome.Failed(TERMINAL);
        return Stream.of(
                row(Outcome.SUCCEEDED, Answer.ACKNOWLEDGE),
                row(Outcome.SUCCEEDED, Answer.ACKNOWLEDGE, INTERRUPTING),
                row(failed, new Answer.Retry(FAILURE, FIRST_RETRY)),
                row(failed, new Answer.Retry(FAILURE, FIRST_RETRY), STOPPING),
                row(failed, new Answer.GiveBack(FAILURE.toString()), INTERRUPTING),
                row(failed, new Answer.LeaveForNextStart(), INTERRUPTING, ORDERED, WITHOUT_ACKS),
                row(failed, skip(FAILURE), STOPPING, ORDERED, WITHOUT_ACKS),
                row(failed, skip(FAILURE), INTERRUPTING, WITHOUT_ACKS),
                row(failed, new Answer.None(FAILURE), SETTLED),
                row(failed, skip(FAILURE), LAST),
                row(failed, keepUntilRestart(FAILURE), LAST, WORK_QUEUE),
                row(terminal, keepUntilRestart(TERMINAL)),
                row(terminal, skip(TERMINAL), SKIPS),
                row(terminal, keepUntilRestart(TERMINAL), SKIPS, WORK_QUEUE),
                row(new Outcome.Failed(LATER), new Answer.Retry(LATER, RETRY_INTERVAL)),
                row(new Outcome.Failed(LATER), skip(LATER), LAST),
                row(new Outcome.Failed(MISPLACED), keepUntilRestart(MISPLACED), SKIPS),
                row(new Outcome.GivenUp(FAILURE), new Answer.GiveUp(FAILURE, new Answer.Keep(FAILURE, LONGEST_RETRY))),
                row(new Outcome.NotDue(null), new Answer.Pass()),
                row(new Outcome.NotDue(LONGEST_RETRY), new Answer.Postpone(LONGEST_RETRY)),
                row(new Outcome.NotDue(LONGEST_RETRY), new Answer.Pass(), WITHOUT_ACKS),
                row(new Outcome.Behind(), new Answer.LeaveForNextStart(), ORDERED, WITHOUT_ACKS),
                row(new Outcome.TakenOver(), new Answer.None(null)));
    }

    private static Arguments row(Outcome outcome, Answer answer, Fact... facts) {
        return arguments(outcome, List.of(facts), answer);
    }

    private static Answer skip(Throwable failure) {
        return new Answer.GiveUp(failure, new Answer.Skip(failure));
    }

    private static Answer keepUntilRestart(Throwable failure) {
        return new Answer.GiveUp(failure, new Answer.Keep(failure, null));
    }

    @ParameterizedTest
    @MethodSource("table")
    void shouldAnswerWithoutTheServer(Outcome outcome, List<Fact> facts, Answer expected) {
        ListenerSettings settings = ListenerSettings.builder("table")
                .errorHandler(RetrySettings.DEFAULT.withTerminal(List.of(IllegalArgumentException.class)))
                .deadLetterSubject(facts.contains(SKIPS) ? "none" : null)
                .build();
        ServerDeadLetters server = mock();
        Stop stop = facts.contains(INTERRUPTING)
                ? Stop.INTERRUPTING
                : facts.contains(STOPPING) ? Stop.WAITING : Stop.NOT_BEGUN;

        Answer answer = new Decision(settings).answerTo(outcome, delivery(settings, server, facts), stop);

        assertThat(answer).isEqualTo(expected);
        verifyNoInteractions(server);
    }

    private static Delivery delivery(ListenerSettings settings, ServerDeadLetters server, List<Fact> facts) {
        boolean acknowledged = !facts.contains(WITHOUT_ACKS);
        Counters counters = new Counters(new ListenerCounters());
        Answers answers = new Answers(
                settings,
                null,
                server,
                acknowledged,
                () -> {
                    throw new AssertionError("It has asked for the connection");
                },
                counters,
                new FailedMessages(),
                NatsClock.system(),
                () -> {
                    throw new AssertionError("It has looked at the consumer");
                },
                facts.contains(ORDERED) ? new StreamPosition() : null);
        answers.setMaxDeliver(facts.contains(LAST) ? 1 : 0);
        answers.setRetention(facts.contains(WORK_QUEUE) ? RetentionPolicy.WorkQueue : RetentionPolicy.Limits);
        var shared = new Delivery.DeliverySettings(acknowledged, RETRY_INTERVAL, answers, counters, NatsClock.system());
        Delivery delivery = new Delivery(firstDelivery(), shared, null, 0);
        if (facts.contains(SETTLED)) {
            delivery.ack();
        }
        return delivery;
    }

    private static Message firstDelivery() {
        return new NatsMessage("in", "$JS.ACK.S.C.1.1.1.1767225600000000000.0", new byte[0]) {
            @Override
            public boolean isJetStream() {
                return true;
            }

            @Override
            public NatsJetStreamMetaData metaData() {
                return new NatsJetStreamMetaData(this);
            }
        };
    }
}
