package dev.natsbroker.spring.listener.jetstream.failed;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.listener.Dispatchers;
import dev.natsbroker.spring.listener.jetstream.answer.FailedMessage;
import dev.natsbroker.spring.support.Denials;
import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import io.nats.client.support.JsonParseException;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
import io.nats.client.support.JsonValueUtils;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.slf4j.Logger;

/** Asks the other instances of a listener, because only the instance on which a message has failed knows why. Thread-safe. */
final class OtherInstances {
    private static final Logger log = OneLineLogger.of(OtherInstances.class);

    /** Nobody knows how many instances there are, so the answers count as complete after this long without one. */
    private static final Duration SILENCE = Duration.ofSeconds(1);

    private static final Duration ANSWERS_MAX = Duration.ofSeconds(10);

    private final InstanceSubjects subjects;
    private final AtomicLong numbers = new AtomicLong();

    OtherInstances(InstanceSubjects subjects) {
        this.subjects = subjects;
    }

    /** Returns the answers, one for each message and instance. Blocks for at least a second. */
    List<FailedMessage> ask(Connection connection, List<Question> questions, NatsClock clock, Consumer<String> warnings)
            throws InterruptedException {
        long number = numbers.incrementAndGet();
        long errors = connection.getStatistics().getErrs();
        BlockingQueue<FailedMessage> answers = new LinkedBlockingQueue<>();
        Dispatcher dispatcher = connection.createDispatcher();
        try {
            for (Question question : questions) {
                dispatcher.subscribe(answerSubjectOf(question), answer -> read(answer, question, number, answers));
                String text = InstanceJson.write(question)
                        .put("from", subjects.instance())
                        .put("number", number)
                        .toJson();
                connection.publish(subjects.ofQuestions(question.stream()), text.getBytes(UTF_8));
            }
            List<FailedMessage> all = collect(answers, clock, warnings);
            if (connection.getStatistics().getErrs() > errors) {
                reportDenial(connection, questions, warnings);
            }
            return all;
        } finally {
            Dispatchers.close(connection, dispatcher);
        }
    }

    private String answerSubjectOf(Question question) {
        return subjects.ofAnswers(question.stream(), subjects.instance());
    }

    private void read(Message answer, Question question, long number, BlockingQueue<FailedMessage> answers) {
        try {
            JsonValue fields = JsonParser.parse(answer.getData());
            FailedMessage message = InstanceJson.readMessage(fields, question.stream(), subjects.consumer());
            if (JsonValueUtils.readLong(fields, "number", 0) == number && question.concerns(message)) {
                answers.add(message);
            }
        } catch (JsonParseException | RuntimeException e) {
            log.warn("The answer on '{}' is ignored: {}", answer.getSubject(), e.toString());
        }
    }

    /** The silence is in real time, which is what the network needs. */
    private static List<FailedMessage> collect(
            BlockingQueue<FailedMessage> answers, NatsClock clock, Consumer<String> warnings)
            throws InterruptedException {
        long deadline = clock.deadlineAfter(ANSWERS_MAX);
        List<FailedMessage> all = new ArrayList<>();
        while (!clock.hasPassed(deadline)) {
            FailedMessage next = answers.poll(SILENCE.toNanos(), TimeUnit.NANOSECONDS);
            if (next == null) {
                return all;
            }
            all.add(next);
        }
        warnings.accept("Messages may be missing, because other instances were still answering after "
                + ANSWERS_MAX.toSeconds() + " s");
        return all;
    }

    private void reportDenial(Connection connection, List<Question> questions, Consumer<String> warnings) {
        String denied = Denials.subscriptionSubjectIn(String.valueOf(connection.getLastError()));
        for (Question question : questions) {
            if (answerSubjectOf(question).equals(denied)) {
                warnings.accept("Only the failures of this instance are known, because its user may not subscribe to "
                        + InstanceSubjects.all(question.stream(), subjects.consumer())
                        + "; allow that and restart the instances, or ask each of them");
            }
        }
    }

    /** Tells them that a message will not come again. */
    void tellEnded(Connection connection, FailedMessage message) {
        String text = JsonValueUtils.mapBuilder()
                .put("ended", message.sequence())
                .put("stored", message.stored().toString())
                .toJson();
        connection.publish(subjects.ofQuestions(message.stream()), text.getBytes(UTF_8));
    }
}
