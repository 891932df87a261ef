package dev.natsbroker.spring.listener.jetstream.failed;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.core.NatsConnectionException;
import dev.natsbroker.spring.core.NatsConnectionFactory;
import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.spring.listener.jetstream.ConsumerSettings;
import dev.natsbroker.spring.listener.jetstream.DeliveryMode;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.listener.jetstream.answer.Counters;
import dev.natsbroker.spring.listener.jetstream.answer.FailedMessage;
import dev.natsbroker.spring.listener.jetstream.answer.FailedMessages;
import io.nats.client.Connection;
import io.nats.client.NUID;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * What an operator can do with the failed messages of a listener, on whichever instance they have failed. The operations block, and return the
 * messages concerned. They throw an {@link IllegalArgumentException} for a request that cannot be carried out as it is, and a {@link NatsException}
 * if the server fails them. Thread-safe.
 */
public final class FailedMessageOperations {
    private static final Logger log = OneLineLogger.of(FailedMessageOperations.class);

    private final NatsConnectionFactory connections;
    private final ConsumerSettings consumer;
    private final ListenerSettings settings;
    private final FailedMessages own;
    private final Counters counters;
    private final Supplier<List<String>> streams;
    private final InstanceSubjects subjects;
    private final OtherInstances others;
    private final InstanceResponder responder;
    private volatile boolean isExposed;

    /** @param streams the listener's stream, or its partitions */
    public FailedMessageOperations(
            NatsConnectionFactory connections,
            ConsumerSettings consumer,
            ListenerSettings settings,
            FailedMessages own,
            Counters counters,
            Supplier<List<String>> streams) {
        this.connections = connections;
        this.consumer = consumer;
        this.settings = settings;
        this.own = own;
        this.counters = counters;
        this.streams = streams;
        this.subjects = new InstanceSubjects(String.valueOf(consumer.consumer()), new NUID().next());
        this.others = new OtherInstances(subjects);
        this.responder = new InstanceResponder(subjects, own, connections::getClock);
        own.setObserver(new Observer());
    }

    /** What the user must be allowed to subscribe to, for the instances to reach each other. */
    public static String subjectsOf(String stream, String consumer) {
        return InstanceSubjects.all(stream, consumer);
    }

    /** Says that an operator can ask for any failed message. Until then, only those that have used up their attempts concern other instances. */
    public void expose() {
        isExposed = true;
        own.find(_ -> true, connections.getClock()).forEach(message -> responder.answerFor(message.stream()));
    }

    public boolean isExposed() {
        return isExposed;
    }

    /** Called when the listener starts. */
    public void open(Connection connection) {
        responder.open(connection);
    }

    /** Called when the listener has stopped. */
    public void close() {
        responder.close();
    }

    public Found list(Selection selection) {
        return find(Question.Kind.LIST, selection);
    }

    /** Gives the messages new attempts on all instances, and has the server redeliver them now. */
    public Found retry(Selection selection) {
        Found found = renew(Question.Kind.RENEW, selection);
        log.info(
                "An operator retries {} failed messages of listener '{}'",
                found.messages().size(),
                settings.id());
        return found;
    }

    private Found renew(Question.Kind kind, Selection selection) {
        NatsClock clock = connections.getClock();
        long asked = clock.nanoTime();
        Found found = requireMessage(find(kind, selection), selection);
        // A message whose delay has ended meanwhile may be in a handler, and a nak would have it handled twice.
        Duration elapsed = Duration.ofNanos(clock.nanoTime() - asked);
        List<FailedMessage> delayed = found.messages().stream()
                .filter(message -> message.delay().compareTo(elapsed) > 0)
                .toList();
        answer(delayed, _ -> "-NAK", _ -> {});
        return found;
    }

    /** @param mayDelete whether the caller accepts that a stream with work queue or interest retention deletes the messages */
    public Found skip(Selection selection, boolean mayDelete) {
        Found found = requireMessage(list(selection), selection);
        answer(found.messages(), terminationsOf(found).skips(mayDelete), message -> ended(message, "skipped"));
        return found;
    }

    /** @param subject null for the dead letter subject of the listener or its consumer */
    public Found deadLetter(Selection selection, @Nullable String subject) {
        requireSubject(subject);
        Found found = requireMessage(list(selection), selection);
        answer(found.messages(), terminationsOf(found).deadLetters(subject), message -> {
            counters.deadLettered.increment();
            ended(message, "dead-lettered");
        });
        return found;
    }

    /**
     * Starts a redrive.
     *
     * @param subject null for the dead letter subject of the listener or its consumer
     * @param stream the stream of the dead letters; null to ask the server for it
     * @param rate messages per second; null for no limit
     */
    public ListenerRedrive redrive(@Nullable String subject, @Nullable String stream, @Nullable Integer rate) {
        requireAcknowledged();
        requireSubject(subject);
        return new ListenerRedrive.Starter(connections, consumer, settings)
                .start(streams.get().getFirst(), subject, stream, rate);
    }

    private Found find(Question.Kind kind, Selection selection) {
        requireAcknowledged();
        var search = new FailedMessageSearch(
                subjects.consumer(), settings.jetStreamOptions(), own, others, connections.getClock());
        try {
            long sequence = Objects.requireNonNullElse(selection.sequence(), Question.ALL);
            return search.find(connection(), streamsOf(selection), kind, sequence);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private List<String> streamsOf(Selection selection) {
        List<String> all = streams.get();
        String stream = selection.stream();
        if (stream == null ? selection.sequence() != null && all.size() > 1 : !all.contains(stream)) {
            throw new IllegalArgumentException("The \"stream\" is " + (stream == null ? "missing" : "'" + stream + "'")
                    + ", but must be one that listener '" + settings.id() + "' reads: " + all);
        }
        return stream == null ? all : List.of(stream);
    }

    private void requireAcknowledged() {
        if (consumer.mode() == DeliveryMode.ORDERED || settings.ackMode() == AckMode.NONE) {
            throw new IllegalArgumentException(
                    "Listener '" + settings.id()
                            + "' sends no acknowledgements, so the server keeps no failed messages for it; replay them instead");
        }
    }

    private static void requireSubject(@Nullable String subject) {
        if (subject != null && !subject.matches("(?![$_{])[^\\s.*>\"\\\\]++(\\.[^\\s.*>\"\\\\]++)*+")) {
            throw new IllegalArgumentException(
                    "The subject is '" + subject + "', but must have no wildcard, space or"
                            + " quote, and must not begin with $, _ or a placeholder; use one such as dead.{stream}.{consumer}");
        }
    }

    private Found requireMessage(Found found, Selection selection) {
        if (found.consumers().isEmpty()) {
            throw new NatsException(String.join(". ", found.warnings()));
        }
        if (selection.sequence() != null && found.messages().isEmpty()) {
            throw new IllegalArgumentException("Listener '" + settings.id() + "' has no failed message with sequence "
                    + selection.sequence() + "; list its failed messages"
                    + (found.warnings().isEmpty() ? "" : ". " + String.join(". ", found.warnings())));
        }
        return found;
    }

    private Terminations terminationsOf(Found found) {
        return new Terminations(connection(), consumer, settings, found);
    }

    private void answer(
            List<FailedMessage> messages, Function<FailedMessage, String> answer, Consumer<FailedMessage> onDone) {
        AtomicInteger done = new AtomicInteger();
        try {
            new ConfirmedAnswers(connection(), settings.confirmTimeout())
                    .send(messages, answer, onDone.andThen(_ -> done.incrementAndGet()));
        } catch (NatsException | IllegalStateException e) {
            throw new NatsException(
                    "Stopped after " + done + " of " + messages.size() + " messages. " + e.getMessage(), e);
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private void ended(FailedMessage message, String how) {
        counters.terminated.increment();
        log.warn(
                "An operator has {} {} for listener '{}'. It had failed with {}",
                how,
                message,
                settings.id(),
                message.cause().root());
        own.forget(message.stream(), message.sequence(), message.stored());
        others.tellEnded(connection(), message);
    }

    private Connection connection() {
        Connection connection = connections.getConnectionIfPresent();
        if (connection == null || connection.getStatus() != Connection.Status.CONNECTED) {
            throw new NatsConnectionException(
                    "Listener '" + settings.id() + "' is not connected to a server; try again when it is", null);
        }
        return connection;
    }

    private NatsException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new NatsException("Interrupted at the failed messages of listener '" + settings.id() + "'", cause);
    }

    private void recover() {
        try {
            Found found = renew(Question.Kind.RENEW_EXHAUSTED, Selection.ALL);
            log.info(
                    "Listener '{}' has handled a message that had used up its attempts, so {} others get new attempts",
                    settings.id(),
                    found.messages().size());
        } catch (RuntimeException e) {
            // Without the server, the new attempts begin when the messages come again by themselves.
            own.renew(message -> message.state() == FailedMessage.State.EXHAUSTED, connections.getClock());
            log.warn("Listener '{}' could not have its failed messages redelivered: {}", settings.id(), e.getMessage());
        }
    }

    private final class Observer implements FailedMessages.Observer {
        @Override
        public void failed(String stream, FailedMessage.State state) {
            if (isExposed || state == FailedMessage.State.EXHAUSTED) {
                responder.answerFor(stream);
            }
        }

        @Override
        public void recovered() {
            connections
                    .getClock()
                    .execute("nats-js-" + settings.id() + "-recovery", FailedMessageOperations.this::recover);
        }
    }
}
