package dev.natsbroker.spring.listener;

import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.client.ThreadContext;
import dev.natsbroker.spring.result.BoundValues;
import dev.natsbroker.spring.support.CopiedHeaders;
import dev.natsbroker.spring.support.converter.SchemaWait;
import io.nats.client.Message;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.util.Assert;

/**
 * Runs the interceptors of one listener around a call. It returns only if the call was made and has succeeded, whatever the interceptors do.
 * Thread-safe.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public final class ListenerInterceptors {
    private static final Logger log = OneLineLogger.of(ListenerInterceptors.class);

    private final String listenerId;
    private final ListenerCall.Kind kind;
    private final List<ListenerInterceptor> interceptors;

    /** What the interceptors surround. */
    @FunctionalInterface
    public interface Body {
        /** Makes the call. */
        void run() throws Exception;
    }

    private ListenerInterceptors(String listenerId, ListenerCall.Kind kind, List<ListenerInterceptor> interceptors) {
        this.listenerId = listenerId;
        this.kind = kind;
        this.interceptors = List.copyOf(interceptors);
    }

    /** Returns null if there are no interceptors, so that such a listener allocates nothing for them. */
    public static @Nullable ListenerInterceptors of(
            String listenerId, ListenerCall.Kind kind, List<ListenerInterceptor> interceptors) {
        return interceptors.isEmpty() ? null : new ListenerInterceptors(listenerId, kind, interceptors);
    }

    /** Makes the call for one message. */
    public void around(Message message, Body body) throws Exception {
        around(message, new BoundValues(), body);
    }

    /** @param values receives what the interceptors bind, even if the call fails */
    void around(Message message, BoundValues values, Body body) throws Exception {
        run(new Chain(List.of(message), values, body, _ -> false, UnaryOperator.identity()));
    }

    /**
     * Makes the call for a batch.
     *
     * @param isPartial whether an exception concerns only some messages; no interceptor can replace such an exception
     * @param unhandled changes an interceptor's own exception so that it does not say that any message has succeeded
     */
    public void aroundBatch(
            List<Message> messages, Body body, Predicate<Throwable> isPartial, UnaryOperator<Exception> unhandled)
            throws Exception {
        ThreadContext context = ThreadContext.capture(); // the next call may be for a part with another sender
        try {
            run(new Chain(List.copyOf(messages), new BoundValues(), body, isPartial, unhandled));
        } finally {
            context.restore();
        }
    }

    private void run(Chain chain) throws Exception {
        chain.messages.forEach(CopiedHeaders::mark);
        call(chain.values.asCurrent(), () -> runFrom(0, chain));
    }

    private void runFrom(int position, Chain chain) throws Exception {
        if (position == interceptors.size()) {
            chain.body.run();
        } else {
            new Link(position, chain).run();
        }
    }

    private static void call(ScopedValue.Carrier carrier, Body body) throws Exception {
        carrier.call(() -> {
            body.run();
            return true;
        });
    }

    private record Chain(
            List<Message> messages,
            BoundValues values,
            Body body,
            Predicate<Throwable> isPartial,
            UnaryOperator<Exception> unhandled) {}

    /** The call as one interceptor sees it. Owned by the thread that has created it. */
    private final class Link implements ListenerCall {
        private final Thread thread = Thread.currentThread();
        private final int position;
        private final Chain chain;
        private ScopedValue.@Nullable Carrier carrier;
        private boolean isOpen = true;
        private boolean hasSucceeded;
        private @Nullable Throwable failure;

        Link(int position, Chain chain) {
            this.position = position;
            this.chain = chain;
        }

        void run() throws Exception {
            try {
                interceptors.get(position).intercept(this);
            } catch (Exception e) {
                throw outcomeOf(e);
            } finally {
                isOpen = false;
            }
            switch (failure) {
                case Exception swallowed -> throw swallowed;
                case Error swallowed -> throw swallowed;
                case null, default ->
                    Assert.state(
                            hasSucceeded,
                            () -> this + " has returned without calling proceed(); to refuse a message, throw an"
                                    + " exception");
            }
        }

        @SuppressWarnings("ReferenceEquality")
        private Exception outcomeOf(Exception thrown) {
            if (hasSucceeded || thrown == failure) {
                return thrown;
            }
            if (failure instanceof Exception original
                    && (chain.isPartial.test(original) || SchemaWait.isIncoming(original))) {
                if (thrown.getCause() != original) {
                    log.warn("{} cannot replace this exception: {}", this, original.toString(), thrown);
                }
                return original;
            }
            return chain.unhandled.apply(thrown);
        }

        @Override
        public String getListenerId() {
            return listenerId;
        }

        @Override
        public Kind getKind() {
            return kind;
        }

        @Override
        public List<Message> getMessages() {
            return chain.messages;
        }

        @Override
        public <T> void bind(ScopedValue<T> key, T value) {
            requireOpen("bind()");
            chain.values.put(key, Objects.requireNonNull(value, "The value to bind is null"));
            carrier = carrier == null ? ScopedValue.where(key, value) : carrier.where(key, value);
        }

        @Override
        public void proceed() throws Exception {
            requireOpen("proceed()");
            isOpen = false;
            try {
                if (carrier == null) {
                    runFrom(position + 1, chain);
                } else {
                    call(carrier, () -> runFrom(position + 1, chain));
                }
                hasSucceeded = true;
            } catch (Throwable e) {
                failure = e;
                throw e;
            }
        }

        /** The container watches transactions, publishes and interrupts on its own thread, and counts one attempt for each call. */
        private void requireOpen(String method) {
            if (Thread.currentThread() != thread) {
                throw new IllegalStateException(this + " must call " + method + " on the listener's thread");
            }
            if (!isOpen) {
                throw new IllegalStateException(
                        this + " cannot call " + method + " after it has proceeded or returned", failure);
            }
        }

        @Override
        public String toString() {
            return "Interceptor " + interceptors.get(position).getClass().getName() + " of listener '" + listenerId
                    + "'";
        }
    }
}
