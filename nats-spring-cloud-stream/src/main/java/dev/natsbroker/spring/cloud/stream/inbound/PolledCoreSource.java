package dev.natsbroker.spring.cloud.stream.inbound;

import org.jspecify.annotations.Nullable;
import org.springframework.context.Lifecycle;
import org.springframework.integration.IntegrationMessageHeaderAccessor;
import org.springframework.integration.acks.AcknowledgmentCallback;
import org.springframework.integration.channel.QueueChannel;
import org.springframework.integration.core.MessageSource;
import org.springframework.integration.support.MessageBuilder;
import org.springframework.messaging.Message;

/** Buffers core NATS messages until the application polls. When the buffer is full, the listener blocks. Thread-safe. */
final class PolledCoreSource implements MessageSource<Object>, Lifecycle {
    private static final int WAITING_MAX = 1_000;

    /** Pollers require an acknowledgement callback, which core NATS messages do not have. */
    private static final AcknowledgmentCallback NOTHING = status -> {};

    private final InboundAdapter adapter;
    private final QueueChannel waiting = new QueueChannel(WAITING_MAX);

    /** Buffers the messages that {@code adapter} receives. */
    PolledCoreSource(InboundAdapter adapter) {
        this.adapter = adapter;
        adapter.setOutputChannel(waiting);
        adapter.setSendTimeout(-1);
    }

    @Override
    public void start() {
        adapter.start();
    }

    @Override
    public void stop() {
        adapter.destroy();
    }

    @Override
    public boolean isRunning() {
        return adapter.isRunning();
    }

    @Override
    public @Nullable Message<Object> receive() {
        Message<?> next = waiting.receive(0);
        return next == null
                ? null
                : MessageBuilder.withPayload((Object) next.getPayload())
                        .copyHeaders(next.getHeaders())
                        .setHeader(IntegrationMessageHeaderAccessor.ACKNOWLEDGMENT_CALLBACK, NOTHING)
                        .build();
    }
}
