package dev.natsbroker.spring.listener.jetstream.source;

import dev.natsbroker.spring.NatsClock;
import dev.natsbroker.spring.core.SubscriptionPermission;
import io.nats.client.Connection;
import io.nats.client.Message;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import io.nats.client.support.Status;
import java.time.Duration;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Receives from a push consumer, whose max ack pending limits the messages in transit, and whose flow control their bytes. Thread-safe. */
public final class PushSource implements MessageSource {

    private final Connection connection;
    private final ConsumerConfiguration consumer;
    private final Sink sink;
    private final long quietNanos;
    private final Inbound inbound;
    private final SubscriptionPermission permission;
    private final NatsClock clock;
    private volatile long heardNanos;

    /** Creates a source that checks that its consumer exists after being idle for {@code quiet}. */
    public PushSource(Connection connection, ConsumerInfo consumer, Duration quiet, NatsClock clock, Sink sink) {
        this.clock = clock;
        this.heardNanos = clock.nanoTime();
        this.quietNanos = quiet.toNanos();
        this.connection = connection;
        this.consumer = consumer.getConsumerConfiguration();
        this.sink = sink;
        this.permission = SubscriptionPermission.of(
                connection, Objects.requireNonNull(this.consumer.getDeliverSubject()), this.consumer.getDeliverGroup());
        this.inbound = new Inbound(connection, this::onMessage);
    }

    @Override
    public void open() {
        inbound.subscribe(Objects.requireNonNull(consumer.getDeliverSubject()), consumer.getDeliverGroup());
    }

    @Override
    public void close() {
        inbound.close();
    }

    private void onMessage(Message message) {
        heardNanos = clock.nanoTime();
        Status status = message.getStatus();
        if (status == null) {
            sink.accept(message);
            return;
        }
        String waiting = status.isFlowControl() ? message.getReplyTo() : stalled(message.getHeaders());
        if (waiting != null) {
            connection.publish(waiting, new byte[0]);
        }
    }

    /** Returns the subject, from a heartbeat, on which the server still awaits a flow control response that was lost (ADR-15). */
    private static @Nullable String stalled(@Nullable Headers headers) {
        return headers == null ? null : headers.getFirst(NatsJetStreamConstants.CONSUMER_STALLED_HDR);
    }

    @Override
    public void released() {
        // the acknowledgement notifies the server
    }

    /** The server does not report that a push consumer is gone, so a long idle period triggers a check. */
    @Override
    public void tick(long nowNanos) {
        if (nowNanos - heardNanos > quietNanos && connection.getStatus() == Connection.Status.CONNECTED) {
            heardNanos = nowNanos;
            sink.lost("it is idle");
        }
    }

    @Override
    public void reconnected() {
        sink.lost("the connection was lost");
    }

    @Override
    public @Nullable String problem() {
        return permission.denial();
    }
}
