package dev.natsbroker.autoconfigure.client;

import io.nats.client.api.AckPolicy;
import io.nats.client.api.DeliverPolicy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.apiguardian.api.API;
import org.jspecify.annotations.Nullable;

/**
 * A declared durable consumer. Unset options are left to the server.
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public class ConsumerProperties {
    /** Subjects to deliver. All subjects of the stream by default. */
    private List<String> filterSubjects = new ArrayList<>();

    /** Description of the consumer. */
    private @Nullable String description;

    /** Acknowledgement policy. */
    private AckPolicy ackPolicy = AckPolicy.Explicit;

    /** Position in the stream at which the consumer starts. */
    private DeliverPolicy deliverPolicy = DeliverPolicy.All;

    /** Time after which the server redelivers an unacknowledged message. */
    private @Nullable Duration ackWait;

    /** Maximum number of deliveries of a message. */
    private @Nullable Long maxDeliver;

    /** Maximum number of unacknowledged messages. */
    private @Nullable Long maxAckPending;

    /** Delays between redeliveries, instead of the ack wait. */
    private List<Duration> backoff = new ArrayList<>();

    public List<String> getFilterSubjects() {
        return filterSubjects;
    }

    public void setFilterSubjects(List<String> filterSubjects) {
        this.filterSubjects = filterSubjects;
    }

    public @Nullable String getDescription() {
        return description;
    }

    public void setDescription(@Nullable String description) {
        this.description = description;
    }

    public AckPolicy getAckPolicy() {
        return ackPolicy;
    }

    public void setAckPolicy(AckPolicy ackPolicy) {
        this.ackPolicy = ackPolicy;
    }

    public DeliverPolicy getDeliverPolicy() {
        return deliverPolicy;
    }

    public void setDeliverPolicy(DeliverPolicy deliverPolicy) {
        this.deliverPolicy = deliverPolicy;
    }

    public @Nullable Duration getAckWait() {
        return ackWait;
    }

    public void setAckWait(@Nullable Duration ackWait) {
        this.ackWait = ackWait;
    }

    public @Nullable Long getMaxDeliver() {
        return maxDeliver;
    }

    public void setMaxDeliver(@Nullable Long maxDeliver) {
        this.maxDeliver = maxDeliver;
    }

    public @Nullable Long getMaxAckPending() {
        return maxAckPending;
    }

    public void setMaxAckPending(@Nullable Long maxAckPending) {
        this.maxAckPending = maxAckPending;
    }

    public List<Duration> getBackoff() {
        return backoff;
    }

    public void setBackoff(List<Duration> backoff) {
        this.backoff = backoff;
    }
}
