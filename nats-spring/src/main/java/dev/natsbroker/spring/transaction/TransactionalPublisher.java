package dev.natsbroker.spring.transaction;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.support.OutboundMessage;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.Message;
import io.nats.client.impl.Headers;
import io.nats.client.impl.NatsMessage;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Publishes when the current Spring transaction has committed, in the order of the calls, and not at all if it rolls back. A rollback to a
 * savepoint, as in a {@code NESTED} transaction, discards the messages published since the savepoint. Without a transaction it publishes
 * immediately.
 *
 * <p>Payloads are converted when {@code publish} is called: a conversion failure still fails the transaction, and later changes to the object
 * have no effect.
 *
 * <p><b>After the commit nothing can be undone.</b> If publishing fails then, it stops at that message, to preserve order; the failure is
 * logged with the subject and the number of unpublished messages, and reported to the listener. The caller of the transaction sees no
 * exception, because the transaction has committed. If the process dies between commit and publishing, the messages are lost without a trace:
 * if that is not acceptable, write them to an outbox table in the same transaction and publish from there.
 *
 * <p>Thread-safe; bound to the transaction of the calling thread. Reactive transactions are not supported.
 */
public final class TransactionalPublisher {
    private final MessagePort port;
    private final PayloadConverters converters;
    private final PublishFailureListener listener;

    /** Creates a publisher that only logs failures after the commit. */
    public TransactionalPublisher(MessagePort port, PayloadConverters converters) {
        this(port, converters, (unpublished, cause) -> {});
    }

    /** Creates a publisher that reports failures after the commit to a listener. */
    public TransactionalPublisher(MessagePort port, PayloadConverters converters, PublishFailureListener listener) {
        this.port = port;
        this.converters = converters;
        this.listener = listener;
    }

    /** Publishes a value to a subject. */
    public void publish(String subject, @Nullable Object value) {
        publish(subject, value, null);
    }

    /**
     * Publishes a value, or a Spring {@code Message}, with additional headers to a subject; the content type is added if it is missing.
     *
     * @throws NatsException if there is no transaction and publishing fails; with one, see above
     */
    public void publish(String subject, @Nullable Object value, @Nullable Headers headers) {
        Message message = message(subject, OutboundMessage.of(value, headers, converters));
        if (!TransactionSynchronizationManager.isSynchronizationActive()
                || !TransactionSynchronizationManager.isActualTransactionActive()) {
            sendNow(message);
            return;
        }
        AfterCommit messages = (AfterCommit) TransactionSynchronizationManager.getResource(this);
        if (messages == null) {
            messages = new AfterCommit(this, port, listener);
            TransactionSynchronizationManager.bindResource(this, messages);
            TransactionSynchronizationManager.registerSynchronization(messages);
        }
        messages.add(message);
    }

    private static Message message(String subject, OutboundMessage message) {
        Headers headers = message.headers();
        return NatsMessage.builder()
                .subject(subject)
                .headers(headers == null ? null : new Headers(headers))
                .data(message.body())
                .build();
    }

    private void sendNow(Message message) {
        try {
            port.send(message);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new NatsException("Interrupted while publishing to '" + message.getSubject() + "'", e);
        } catch (NatsException e) {
            throw e;
        } catch (Exception e) {
            throw new NatsException("Cannot publish to '" + message.getSubject() + "': " + e.getMessage(), e);
        }
    }
}
