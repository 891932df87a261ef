package dev.natsbroker.spring.cloud.stream.inbound;

import dev.natsbroker.spring.config.CoreListenerEndpoint;
import dev.natsbroker.spring.config.NatsListenerEndpoint;
import dev.natsbroker.spring.listener.ListenerHandler;
import dev.natsbroker.spring.listener.method.ListenerMessage;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.util.StringUtils;

/**
 * Receives core NATS messages for a binding. The binding's group is the queue group.
 *
 * @param subject the subject to subscribe to
 * @param group instances in the same group share the messages; null or empty for none
 * @param concurrency maximum number of messages handled at a time
 * @param messages creates the channel's messages
 * @param channel receives the messages, and retries by itself
 */
record CoreListener(
        String subject, @Nullable String group, int concurrency, InboundMessages messages, ChannelSender channel)
        implements InboundAdapter.Listener, ListenerHandler {
    private static final String NO_QUEUE = "none";

    @Override
    public NatsListenerEndpoint endpoint(String listenerId) {
        CoreListenerEndpoint endpoint = new CoreListenerEndpoint(listenerId, List.of(subject));
        endpoint.setQueue(group == null || !StringUtils.hasText(group) ? NO_QUEUE : group);
        endpoint.setConcurrency(concurrency);
        endpoint.setHandler(this);
        endpoint.setAutoStartup(false);
        return endpoint;
    }

    @Override
    public @Nullable Object handle(ListenerMessage message) throws Exception {
        channel.send(messages.of(message));
        return null;
    }

    /** Results go to the destination of the output binding. */
    @Override
    public boolean repliesToCallers() {
        return false;
    }
}
