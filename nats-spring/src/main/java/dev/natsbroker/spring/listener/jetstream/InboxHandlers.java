package dev.natsbroker.spring.listener.jetstream;

import dev.natsbroker.spring.listener.ListenerMessageIds;
import dev.natsbroker.spring.support.MessageKeys;
import dev.natsbroker.spring.transaction.Inbox;
import io.nats.client.Message;
import io.nats.client.impl.NatsMessage;
import io.nats.client.support.NatsJetStreamConstants;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the handlers of a listener that has an {@link Inbox}. They run in the transaction that records their messages, and a message that was
 * recorded before succeeds without a call. Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class InboxHandlers {
    private interface Handler {
        /** @param fresh the indexes of the messages that are no repeats; not empty */
        void handle(List<Integer> fresh, Inbox.Transaction transaction) throws Exception;
    }

    private final Inbox inbox;
    private final String consumer;
    private final @Nullable Integer orderByToken;
    private final boolean orderByKey;

    /** Creates the wrappers for a durable consumer. */
    public InboxHandlers(Inbox inbox, ConsumerSettings settings) {
        this.inbox = inbox;
        this.consumer = settings.stream() + "." + Objects.requireNonNull(settings.consumer(), "consumer");
        this.orderByToken = settings.orderByToken();
        this.orderByKey = settings.orderByKey();
    }

    /** Wraps a method, whose results go to the outbox in the same transaction. */
    public JetStreamMessageHandler wrap(JetStreamMethodHandler method) {
        return (message, ack) -> handleOnce(List.of(message), List.of(0), (fresh, transaction) -> {
            for (Result result : method.invoke(message, ack)) {
                if (!result.headers()
                        .containsKey(NatsJetStreamConstants.MSG_ID_HDR)) { // a replay must give the same id
                    result.headers()
                            .put(
                                    NatsJetStreamConstants.MSG_ID_HDR,
                                    ListenerMessageIds.ofResult(message.metaData(), result.target()));
                }
                transaction.publish(
                        keyOf(message, result),
                        new NatsMessage(result.subject(), null, result.headers(), result.payload()));
            }
        });
    }

    /** Results keep the order that their messages have. */
    private String keyOf(Message source, Result result) {
        if (orderByKey) {
            return Objects.requireNonNullElse(MessageKeys.in(result.headers()), source.getSubject());
        }
        return orderByToken == null
                ? consumer
                : consumer + "." + source.getSubject().split("\\.", -1)[orderByToken - 1];
    }

    /** Wraps a batch handler. A message that fails rolls back the whole transaction, so the others are handled again without it. */
    public JetStreamBatchHandler wrap(JetStreamBatchHandler batch) {
        return (messages, ack) -> {
            Map<Integer, Throwable> failures = new TreeMap<>();
            List<Integer> left =
                    new ArrayList<>(IntStream.range(0, messages.size()).boxed().toList());
            while (!left.isEmpty() && !commits(batch, messages, left, ack, failures)) {
                left.removeAll(failures.keySet());
            }
            if (!failures.isEmpty()) {
                throw new BatchFailureException(failures);
            }
        };
    }

    /** Returns false after it has added at least one of {@code left} to the failures. */
    private boolean commits(
            JetStreamBatchHandler batch,
            List<Message> messages,
            List<Integer> left,
            Ack ack,
            Map<Integer, Throwable> failures)
            throws InterruptedException {
        List<Integer> called = new ArrayList<>();
        try {
            handleOnce(messages, left, (fresh, transaction) -> {
                called.addAll(fresh);
                batch.onMessages(fresh.stream().map(messages::get).toList(), Ack.ofSome(ack, fresh));
            });
            return true;
        } catch (InterruptedException e) {
            throw e;
        } catch (BatchFailureException e) {
            e.getFailures().forEach((index, cause) -> failures.put(called.get(index), cause));
        } catch (Exception e) {
            left.forEach(index -> failures.put(index, e));
        }
        return false;
    }

    /** An outage of the database uses up no attempts. A failed commit does, because the handler's changes may be its cause. */
    private void handleOnce(List<Message> messages, List<Integer> indexes, Handler handler) throws Exception {
        AtomicBoolean isCalled = new AtomicBoolean();
        try {
            inbox.inTransaction(transaction -> {
                List<Integer> fresh = record(messages, indexes, transaction);
                if (!fresh.isEmpty()) {
                    isCalled.set(true);
                    handler.handle(fresh, transaction);
                }
            });
        } catch (RuntimeException e) {
            throw isCalled.get()
                    ? e
                    : new RetryLaterException("The inbox of '" + consumer + "' is not available: " + e.getMessage(), e);
        }
    }

    private List<Integer> record(List<Message> messages, List<Integer> indexes, Inbox.Transaction transaction) {
        List<Integer> fresh = new ArrayList<>();
        for (int index : indexes) {
            if (transaction.record(consumer, identityOf(messages.get(index)))) {
                fresh.add(index);
            }
        }
        return fresh;
    }

    /** The prefixes keep a publisher from choosing the position of another message as its id. */
    private static String identityOf(Message message) {
        String id = ListenerMessageIds.uniqueIdOf(message);
        return id == null ? "at:" + ListenerMessageIds.position(message.metaData()) : "id:" + id;
    }
}
