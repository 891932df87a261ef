package dev.natsbroker.spring.listener.jetstream.call;

import dev.natsbroker.spring.listener.jetstream.Ack;
import dev.natsbroker.spring.listener.jetstream.BatchFailureException;
import dev.natsbroker.spring.listener.jetstream.JetStreamBatchHandler;
import dev.natsbroker.spring.listener.method.BatchMessage;
import dev.natsbroker.spring.listener.method.InvalidMessageException;
import dev.natsbroker.spring.listener.method.ListenerMethod;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import dev.natsbroker.spring.support.converter.SchemaWait;
import dev.natsbroker.spring.transaction.InboxEntry;
import dev.natsbroker.spring.transaction.ListenerAdvice;
import io.nats.client.Message;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Invokes a method for each batch. Messages that cannot be converted fail individually, and the container then passes the others. Thread-safe. */
public final class JetStreamBatchMethodHandler implements JetStreamBatchHandler {
    private final AwaitedMethod method;
    private final ElementReader reader;
    private final ListenerMethod called;
    private @Nullable String stream;
    private List<SubjectPattern> subjects = List.of();

    /** Converts messages to elements of the method's list argument. Thread-safe. */
    @FunctionalInterface
    public interface ElementReader {
        /**
         * Returns the element; null for a message without payload, where the method allows that.
         *
         * @throws InvalidMessageException if the message cannot be converted
         */
        @Nullable
        Object read(Message message);
    }

    /**
     * Creates a handler.
     *
     * @param method created with {@link Ack} and {@link List} as provided types
     * @param timeout the timeout per invocation; null for no limit
     */
    public JetStreamBatchMethodHandler(
            String listenerId, ListenerMethod method, @Nullable Duration timeout, ElementReader reader) {
        method.result().requireEffective(false);
        this.reader = reader;
        this.called = method;
        this.method = new AwaitedMethod(listenerId, method, timeout, message -> {
            Batch batch = (Batch) message;
            return method.invoke(batch, batch.ack);
        });
    }

    /** Sets where to find the advice around the method; call it before the listener starts. */
    public void setAdvice(Function<ListenerMethod, ListenerAdvice> source) {
        method.setAdvice(source);
    }

    /** Sets the name of the listener's stream, which is common to the messages of different partitions; call it before the listener starts. */
    public void setStream(String stream) {
        this.stream = stream;
    }

    /** Sets the subjects whose placeholders the method takes; call it before the listener starts. */
    public void setSubjects(List<SubjectPattern> subjects) {
        this.subjects = subjects;
    }

    @Override
    public void onMessages(List<Message> messages, Ack ack) throws Exception {
        invoke(messages, ack, null);
    }

    /** @param entry what to record in the method's transaction; null without an inbox */
    void invoke(List<Message> messages, Ack ack, @Nullable InboxEntry entry) throws Exception {
        Map<Integer, Throwable> failures = new TreeMap<>();
        Batch batch = new Batch(called, stream, messages, ack);
        for (int i = 0; i < messages.size(); i++) {
            try {
                batch.add(messages.get(i), reader.read(messages.get(i)), subjects);
            } catch (InvalidMessageException e) {
                failures.put(i, SchemaWait.markIncoming(e));
            }
        }
        if (!failures.isEmpty()) {
            if (!failures.values().stream().allMatch(SchemaWait::isIncoming)) {
                // The next call names these, so that the container can wait for them without the unreadable ones.
                failures.values().removeIf(SchemaWait::isIncoming);
            }
            throw BatchFailureException.beforeHandling(failures);
        }
        method.call(batch, ack, entry);
    }

    private static final class Batch extends BatchMessage {
        private final Ack ack;

        Batch(ListenerMethod method, @Nullable String stream, List<Message> messages, Ack ack) {
            super(method, stream, messages);
            this.ack = ack;
        }
    }
}
