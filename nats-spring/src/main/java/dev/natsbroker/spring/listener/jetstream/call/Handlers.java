package dev.natsbroker.spring.listener.jetstream.call;

import dev.natsbroker.spring.listener.ListenerInterceptors;
import dev.natsbroker.spring.listener.jetstream.JetStreamBatchHandler;
import dev.natsbroker.spring.listener.jetstream.JetStreamMessageHandler;
import dev.natsbroker.spring.listener.jetstream.ListenerSettings;
import dev.natsbroker.spring.support.CopiedHeaders;
import io.nats.client.Message;
import io.nats.client.api.ConsumerInfo;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Either a message handler or a batch handler; with a selector if the listener is a class. A listener with an inbox has methods. */
public record Handlers(
        @Nullable JetStreamMessageHandler single,
        @Nullable JetStreamBatchHandler batch,
        @Nullable HandlerSelector selector,
        @Nullable InboxHandlers inbox,
        @Nullable ListenerInterceptors interceptors) {

    /** Called by the container, which knows the connection's domain, before its first start. */
    public void sendResultsBy(ListenerSettings settings) {
        if (single instanceof JetStreamMethodHandler method) {
            method.sendResultsBy(settings);
        }
    }

    /** Called before the consumer's first message. */
    public void use(ConsumerInfo consumer) {
        if (inbox == null && single instanceof JetStreamMethodHandler method) {
            method.use(consumer);
        }
    }

    /** The end of the chain. The arguments of a method are marked when they are resolved, which most methods never need. */
    Link link() {
        if (single instanceof JetStreamMethodHandler method) {
            return inbox != null
                    ? inbox.around(method)
                    : one -> method.onMessage(one.first().message(), one);
        }
        if (batch instanceof JetStreamBatchMethodHandler method) {
            return inbox != null ? inbox.around(method) : some -> method.onMessages(some.messages(), some);
        }
        if (single != null) {
            return one -> single.onMessage(CopiedHeaders.mark(one.first().message()), one);
        }
        return some -> {
            List<Message> messages = some.messages();
            messages.forEach(CopiedHeaders::mark);
            Objects.requireNonNull(batch).onMessages(messages, some);
        };
    }
}
