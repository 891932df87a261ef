package dev.natsbroker.spring.listener.jetstream.failed;

import static io.nats.client.support.JsonValueUtils.readLong;
import static io.nats.client.support.JsonValueUtils.readString;
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.listener.Dispatchers;
import dev.natsbroker.spring.listener.jetstream.answer.FailedMessage;
import dev.natsbroker.spring.listener.jetstream.answer.FailedMessages;
import io.nats.client.Connection;
import io.nats.client.Dispatcher;
import io.nats.client.Message;
import io.nats.client.support.JsonParseException;
import io.nats.client.support.JsonParser;
import io.nats.client.support.JsonValue;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Answers the questions of {@link OtherInstances} while the listener runs. It subscribes only when it has something to tell, so a listener without
 * failures needs no thread and no permission for it. Thread-safe.
 */
final class InstanceResponder {
    private static final Logger log = OneLineLogger.of(InstanceResponder.class);

    private final InstanceSubjects subjects;
    private final FailedMessages messages;
    private final Supplier<NatsClock> clock;
    private final Object lock = new Object();

    /** The streams that it answers for. Guarded by the lock, like the next two. */
    private final Set<String> streams = new HashSet<>();

    private @Nullable Connection connection;
    private @Nullable Dispatcher dispatcher;

    InstanceResponder(InstanceSubjects subjects, FailedMessages messages, Supplier<NatsClock> clock) {
        this.subjects = subjects;
        this.messages = messages;
        this.clock = clock;
    }

    void open(Connection opened) {
        synchronized (lock) {
            close();
            connection = opened;
            streams.forEach(this::subscribe);
        }
    }

    void answerFor(String stream) {
        synchronized (lock) {
            if (streams.add(stream)) {
                subscribe(stream);
            }
        }
    }

    private void subscribe(String stream) {
        Connection open = connection;
        if (open == null) {
            return;
        }
        try {
            if (dispatcher == null) {
                dispatcher = open.createDispatcher();
            }
            dispatcher.subscribe(subjects.ofQuestions(stream), question -> answer(open, stream, question));
        } catch (IllegalStateException e) {
            log.debug("The connection is closing, so other instances get no answers for stream '{}'", stream, e);
        }
    }

    void close() {
        synchronized (lock) {
            if (connection != null && dispatcher != null) {
                Dispatchers.close(connection, dispatcher);
            }
            connection = null;
            dispatcher = null;
        }
    }

    private void answer(Connection open, String stream, Message question) {
        try {
            JsonValue fields = JsonParser.parse(question.getData());
            String asking = readString(fields, "from", "");
            long ended = readLong(fields, "ended", 0);
            if (ended > 0) {
                messages.forget(stream, ended, InstanceJson.readTime(fields, "stored"));
            } else if (!asking.equals(subjects.instance())) {
                String subject = subjects.ofAnswers(stream, asking);
                for (FailedMessage each :
                        InstanceJson.readQuestion(fields, stream).answerFrom(messages, clock.get())) {
                    String answer = InstanceJson.write(each)
                            .put("number", readLong(fields, "number", 0))
                            .toJson();
                    open.publish(subject, answer.getBytes(UTF_8));
                }
            }
        } catch (JsonParseException | RuntimeException e) {
            log.warn("The question on '{}' could not be answered: {}", question.getSubject(), e.toString());
        }
    }
}
