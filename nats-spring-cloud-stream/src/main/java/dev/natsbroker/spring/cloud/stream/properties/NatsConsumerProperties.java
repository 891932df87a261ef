package dev.natsbroker.spring.cloud.stream.properties;

import dev.natsbroker.spring.listener.jetstream.AckMode;
import dev.natsbroker.spring.topology.Provision;
import io.nats.client.api.DeliverPolicy;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/** NATS-specific properties of an input binding, in addition to the common consumer properties. */
public class NatsConsumerProperties {
    /** Whether to subscribe with core NATS instead of JetStream. */
    private boolean core;

    /** Name of the stream to consume. Looked up by destination by default. */
    private @Nullable String stream;

    /** Durable name of the consumer. Derived from destination and group by default. */
    private @Nullable String durableName;

    /** Provisioning mode for the stream. Defaults to the binder's setting. */
    private @Nullable Provision provision;

    /** Deliver policy of a new consumer. Defaults to all with a group, and to new without one. */
    private @Nullable DeliverPolicy deliverPolicy;

    /** Acknowledgement mode. Required for a reactive function. */
    private @Nullable AckMode ackMode;

    /** Time after which the server redelivers an unacknowledged message. */
    private @Nullable Duration ackWait;

    /** Maximum number of unacknowledged messages across all instances. */
    private @Nullable Integer maxAckPending;

    /** Maximum number of deliveries of a message. Guards against messages that crash the process. */
    private @Nullable Integer maxDeliver;

    /** By what messages are ordered: 'key' for their keys, or a placeholder of the destination. */
    private @Nullable String orderBy;

    /** Maximum number of messages held by an instance. By default, about as many as it handles in one second. */
    private @Nullable Integer prefetch;

    /** Maximum size of a batch in batch mode. */
    private @Nullable Integer batchSize;

    /** Maximum time to wait for a batch to fill in batch mode. */
    private @Nullable Duration batchWait;

    /** Whether to publish a dead letter after the last attempt, and to create a stream for dead letters. */
    private boolean autoBindDlq;

    /** Dead letter subject. Supports the placeholders {stream}, {consumer} and {subject}. */
    private @Nullable String deadLetterSubject;

    /** Time for which the server keeps the consumer of a binding without a group after its instance disconnects. */
    private Duration inactiveThreshold = Duration.ofMinutes(5);

    public boolean isCore() {
        return core;
    }

    public void setCore(boolean core) {
        this.core = core;
    }

    public @Nullable String getStream() {
        return stream;
    }

    public void setStream(@Nullable String stream) {
        this.stream = stream;
    }

    public @Nullable String getDurableName() {
        return durableName;
    }

    public void setDurableName(@Nullable String durableName) {
        this.durableName = durableName;
    }

    public @Nullable Provision getProvision() {
        return provision;
    }

    public void setProvision(@Nullable Provision provision) {
        this.provision = provision;
    }

    public @Nullable DeliverPolicy getDeliverPolicy() {
        return deliverPolicy;
    }

    public void setDeliverPolicy(@Nullable DeliverPolicy deliverPolicy) {
        this.deliverPolicy = deliverPolicy;
    }

    public @Nullable AckMode getAckMode() {
        return ackMode;
    }

    public void setAckMode(@Nullable AckMode ackMode) {
        this.ackMode = ackMode;
    }

    public @Nullable Duration getAckWait() {
        return ackWait;
    }

    public void setAckWait(@Nullable Duration ackWait) {
        this.ackWait = ackWait;
    }

    public @Nullable Integer getMaxAckPending() {
        return maxAckPending;
    }

    public void setMaxAckPending(@Nullable Integer maxAckPending) {
        this.maxAckPending = maxAckPending;
    }

    public @Nullable Integer getMaxDeliver() {
        return maxDeliver;
    }

    public void setMaxDeliver(@Nullable Integer maxDeliver) {
        this.maxDeliver = maxDeliver;
    }

    public @Nullable String getOrderBy() {
        return orderBy;
    }

    public void setOrderBy(@Nullable String orderBy) {
        this.orderBy = orderBy;
    }

    public @Nullable Integer getPrefetch() {
        return prefetch;
    }

    public void setPrefetch(@Nullable Integer prefetch) {
        this.prefetch = prefetch;
    }

    public @Nullable Integer getBatchSize() {
        return batchSize;
    }

    public void setBatchSize(@Nullable Integer batchSize) {
        this.batchSize = batchSize;
    }

    public @Nullable Duration getBatchWait() {
        return batchWait;
    }

    public void setBatchWait(@Nullable Duration batchWait) {
        this.batchWait = batchWait;
    }

    public boolean isAutoBindDlq() {
        return autoBindDlq;
    }

    public void setAutoBindDlq(boolean autoBindDlq) {
        this.autoBindDlq = autoBindDlq;
    }

    public @Nullable String getDeadLetterSubject() {
        return deadLetterSubject;
    }

    public void setDeadLetterSubject(@Nullable String deadLetterSubject) {
        this.deadLetterSubject = deadLetterSubject;
    }

    public Duration getInactiveThreshold() {
        return inactiveThreshold;
    }

    public void setInactiveThreshold(Duration inactiveThreshold) {
        this.inactiveThreshold = inactiveThreshold;
    }
}
