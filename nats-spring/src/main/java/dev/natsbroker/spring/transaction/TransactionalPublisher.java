package dev.natsbroker.spring.transaction;

import dev.natsbroker.spring.NatsException;
import dev.natsbroker.spring.client.InterceptedMessage;
import dev.natsbroker.spring.support.SendInterceptor;
import dev.natsbroker.spring.support.SendInterceptors;
import dev.natsbroker.spring.support.converter.PayloadConverters;
import io.nats.client.impl.Headers;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Publishes when the current Spring transaction has committed, and not at all if it rolls back. A rollback to a savepoint, as in a
 * {@code NESTED} transaction, discards the messages published since the savepoint. Without a transaction it publishes immediately.
 *
 * <p>Payloads are converted and messages are checked when {@code publish} is called: what can never be sent still fails the transaction, and
 * later changes to the object have no effect. A message without a {@code Nats-Msg-Id} gets one, so that it can be sent again.
 *
 * <p><b>With an {@linkplain #withOutbox outbox table}</b> the messages commit with the transaction, and are published in the order of their key.
 *
 * <p><b>Without one</b> they wait in memory, and the committing thread sends them in the order of the calls. If its port gives up, it stops at
 * that message, to preserve order; the failure is logged with the subject and the number of unpublished messages, and reported to the listener.
 * The caller of the transaction sees no exception, because the transaction has committed. If the process dies between commit and publishing,
 * the messages are lost without a trace.
 *
 * <p>Thread-safe; bound to the transaction of the calling thread. Reactive transactions need a {@link ReactiveTransactionalPublisher}.
 *
 * @since 0.1.0
 */
public final class TransactionalPublisher {
    private final PayloadConverters converters;
    private final Outbox outbox;
    private volatile SendInterceptors interceptors = SendInterceptors.NONE;

    /** Creates a publisher that only logs failures after the commit. */
    public TransactionalPublisher(MessagePort port, PayloadConverters converters) {
        this(port, converters, (unpublished, cause) -> {});
    }

    /** Creates a publisher that reports failures after the commit to a listener. */
    public TransactionalPublisher(MessagePort port, PayloadConverters converters, PublishFailureListener listener) {
        this(converters, new MemoryOutbox(port, listener));
    }

    private TransactionalPublisher(PayloadConverters converters, Outbox outbox) {
        this.converters = converters;
        this.outbox = outbox;
    }

    /** Creates a publisher that writes to an outbox. */
    public static TransactionalPublisher withOutbox(Outbox outbox, PayloadConverters converters) {
        return new TransactionalPublisher(converters, outbox);
    }

    /**
     * Sets the interceptors, which run in the order of the list; none by default. With Spring Boot, an auto-configured publisher has the
     * application's beans. They run when {@code publish} is called, and a template that sends the message after the commit then skips its own.
     *
     * @since 0.11.0
     */
    public void setSendInterceptors(List<? extends SendInterceptor> interceptors) {
        useSendInterceptors(SendInterceptors.of(interceptors));
    }

    /**
     * Sets interceptors that may be looked up later.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public void useSendInterceptors(SendInterceptors interceptors) {
        this.interceptors = interceptors;
    }

    /**
     * Returns a publisher for an application that also has reactive transactions. It refuses a call without a transaction on its thread, because
     * that call may stand in a reactive one, unless an {@code @Async} method makes it.
     *
     * @hidden
     */
    @API(status = API.Status.INTERNAL)
    public TransactionalPublisher besideReactiveTransactions() {
        TransactionalPublisher checked = new TransactionalPublisher(converters, (key, message) -> {
            if (!TransactionSynchronizationManager.isActualTransactionActive() && !isInAsyncMethod()) {
                throw new IllegalTransactionStateException(
                        "Cannot publish to '" + message.getSubject() + "': the thread"
                                + " has no transaction, and TransactionalPublisher cannot see a reactive one. Use"
                                + " ReactiveTransactionalPublisher, or @Transactional with the blocking transaction manager");
            }
            outbox.add(key, message);
        });
        checked.interceptors = interceptors;
        return checked;
    }

    /** Such a method has left its caller's transaction, and can be in a reactive one of its own only below an operator or a coroutine. */
    private static boolean isInAsyncMethod() {
        List<String> callers = StackWalker.getInstance()
                .walk(frames -> frames.map(StackWalker.StackFrame::getClassName).toList());
        return callers.contains("org.springframework.aop.interceptor.AsyncExecutionInterceptor")
                && callers.stream()
                        .noneMatch(name -> name.startsWith("reactor.") || name.startsWith("kotlinx.coroutines."));
    }

    /** Publishes a value to a subject, which orders it unless it is a Spring {@code Message} with a key. */
    public void publish(String subject, @Nullable Object value) {
        publish(subject, value, null);
    }

    /**
     * Publishes a value, or a Spring {@code Message}, with additional headers to a subject, which orders it unless it has a key; the content
     * type is added if it is missing.
     *
     * @throws IllegalArgumentException if the subject or a header is not valid
     * @throws NatsException if the message is too large, or if there is neither a transaction nor an outbox table and publishing fails
     */
    public void publish(String subject, @Nullable Object value, @Nullable Headers headers) {
        add(KeyedMessage.of(subject, value, headers, converters));
    }

    /**
     * Publishes a value to a subject, after the earlier messages with this key, whatever their subjects. The key is sent with the message, so
     * that listeners can keep that order; one that takes more than 32 KiB when it is percent-encoded is sent as its hash.
     */
    public void publishInOrder(@Nullable String key, String subject, @Nullable Object value) {
        publishInOrder(key, subject, value, null);
    }

    /** The same as {@link #publish(String, Object, Headers)} with a key, which replaces one in the headers unless it is null. */
    public void publishInOrder(
            @Nullable String key, String subject, @Nullable Object value, @Nullable Headers headers) {
        add(KeyedMessage.withKey(key, subject, value, headers, converters));
    }

    private void add(KeyedMessage keyed) {
        outbox.add(keyed.key(), InterceptedMessage.of(keyed.message(), interceptors));
    }
}
