package dev.natsbroker.spring.listener.jetstream.call;

import dev.natsbroker.spring.client.InterceptedMessage;
import dev.natsbroker.spring.listener.ListenerMessageIds;
import dev.natsbroker.spring.listener.jetstream.BatchFailureException;
import dev.natsbroker.spring.listener.jetstream.ConsumerSettings;
import dev.natsbroker.spring.listener.jetstream.RetryLaterException;
import dev.natsbroker.spring.listener.jetstream.outbound.Result;
import dev.natsbroker.spring.support.MessageKeys;
import dev.natsbroker.spring.support.converter.SchemaWait;
import dev.natsbroker.spring.transaction.Inbox;
import dev.natsbroker.spring.transaction.InboxEntry;
import dev.natsbroker.spring.transaction.InboxOrigins;
import io.nats.client.JetStreamApiException;
import io.nats.client.Message;
import io.nats.client.support.NatsJetStreamConstants;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Wraps the handlers of a listener that has an {@link Inbox}. They run in the transaction that records their messages, and a message that was
 * recorded before succeeds without a call. Thread-safe.
 */
public final class InboxHandlers {
    private final Inbox inbox;
    private final InboxOrigins origins;
    private final String consumer;
    private final String partitionPrefix;
    private final @Nullable Integer orderByToken;
    private final boolean orderByKey;

    /** Creates the wrappers for a durable consumer. */
    public InboxHandlers(Inbox inbox, ConsumerSettings settings, InboxOrigins origins) {
        this.inbox = inbox;
        this.origins = origins;
        this.consumer = settings.stream() + "." + Objects.requireNonNull(settings.consumer(), "consumer");
        this.partitionPrefix = settings.stream() + "-";
        this.orderByToken = settings.orderByToken();
        this.orderByKey = settings.orderByKey();
    }

    /** Wraps a method, whose results go to the outbox in the same transaction. */
    Link around(JetStreamMethodHandler method) {
        return ack -> {
            Message message = ack.first().message();
            JetStreamMethodHandler.Selected selected = method.select(message, ack);
            InboxEntry entry = entryOf(
                    List.of(message),
                    (transaction, value) ->
                            selected.results(value).forEach(result -> publish(transaction, message, result)));
            handleOnce(entry, () -> selected.invoke(ack, entry));
        };
    }

    private void publish(Inbox.Transaction transaction, Message source, Result result) {
        if (!result.headers().containsKey(NatsJetStreamConstants.MSG_ID_HDR)) { // a replay must give the same id
            result.headers()
                    .put(
                            NatsJetStreamConstants.MSG_ID_HDR,
                            ListenerMessageIds.ofResult(source.metaData(), result.target()));
        }
        transaction.publish(
                keyOf(source, result), new InterceptedMessage(result.subject(), result.headers(), result.payload()));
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

    /** Wraps a batch handler. A repeat or a failure rolls back the whole transaction, so the container passes the other messages again. */
    Link around(JetStreamBatchMethodHandler method) {
        return ack -> {
            List<Message> messages = ack.messages();
            InboxEntry entry = entryOf(messages, (transaction, value) -> {});
            handleOnce(entry, () -> method.invoke(messages, ack, entry));
            if (!entry.repeats().isEmpty()) {
                throw new RepeatedMessagesException(entry.repeats());
            }
        };
    }

    private InboxEntry entryOf(List<Message> messages, BiConsumer<Inbox.Transaction, Object> results) {
        List<InboxEntry.MessageId> ids = messages.stream().map(this::identityOf).toList();
        return new InboxEntry(inbox, consumer, ids, results, BatchFailureException.class::isInstance);
    }

    /** An outage of the database uses up no attempts. A failed commit does, because the handler's changes may be its cause. */
    private void handleOnce(InboxEntry entry, SchemaWait.Call<Exception> call) throws Exception {
        try {
            call.run();
        } catch (RuntimeException e) {
            throw entry.isUnavailable()
                    ? new RetryLaterException("The inbox of '" + consumer + "' is not available: " + e.getMessage(), e)
                    : e;
        }
    }

    /** The prefixes keep a publisher from choosing the position of another message as its id. */
    private InboxEntry.MessageId identityOf(Message message) {
        String position = ListenerMessageIds.position(message.metaData());
        String id = ListenerMessageIds.uniqueIdOf(message);
        if (id != null) {
            return new InboxEntry.MessageId("id:" + id, originOf(message, position));
        }
        String stream = message.metaData().getStream();
        String partition = stream.startsWith(partitionPrefix) ? stream + ":" : "";
        return new InboxEntry.MessageId("at:" + partition + position, List.of());
    }

    private List<String> originOf(Message message, String position) {
        try {
            return origins.fingerprintsOf(message, position);
        } catch (IOException | JetStreamApiException e) {
            throw new RetryLaterException(
                    "The inbox of '" + consumer + "' cannot look up its stream: " + e.getMessage(), e);
        }
    }
}
