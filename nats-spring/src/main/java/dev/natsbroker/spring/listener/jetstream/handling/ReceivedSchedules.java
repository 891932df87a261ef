package dev.natsbroker.spring.listener.jetstream.handling;

import dev.natsbroker.spring.listener.method.SubjectPattern;
import io.nats.client.Message;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.util.StringUtils;

/** Recognizes a schedule whose message the same listener gets when it is due. A stream stores both, so the listener would run twice. Thread-safe. */
public final class ReceivedSchedules {
    private static final Logger log = LoggerFactory.getLogger(ReceivedSchedules.class);

    private final String listenerId;
    private final List<String> filters;
    private final boolean isPartition;
    private final AtomicBoolean hasWarned = new AtomicBoolean();

    /** Null unless the stream allows schedules. */
    private volatile @Nullable RetentionPolicy retention;

    public ReceivedSchedules(String listenerId, List<String> filters, boolean isPartition) {
        this.listenerId = listenerId;
        this.filters = filters;
        this.isPartition = isPartition;
    }

    public void use(StreamConfiguration stream) {
        retention = stream.getAllowMsgSchedules() ? stream.getRetentionPolicy() : null;
    }

    /** Whether the message is to be acknowledged without a call. It is not where that would remove the schedule. */
    public boolean passes(Message message) {
        if (retention == null || !message.hasHeaders() || !targetsListener(message.getHeaders())) {
            return false;
        }
        if (retention != RetentionPolicy.Limits && hasWarned.compareAndSet(false, true)) {
            log.warn(
                    "Listener '{}' handles the schedule on '{}' before it is due, because an ack removes it from this stream. Publish with"
                            + " deliverAfter(delay) or deliverAt(time), or give the listener subjects that leave out the schedules",
                    listenerId,
                    message.getSubject());
        }
        return retention == RetentionPolicy.Limits;
    }

    private boolean targetsListener(Headers headers) {
        String target = headers.getFirst(NatsJetStreamConstants.NATS_SCHEDULE_TARGET_HDR);
        if (target == null || !StringUtils.hasText(headers.getFirst(NatsJetStreamConstants.NATS_SCHEDULE_HDR))) {
            return false;
        }
        String subject = isPartition ? target.replaceFirst("^[^.]+\\.\\d+\\.", "") : target;
        return filters.isEmpty()
                || filters.stream()
                        .anyMatch(filter -> SubjectPattern.parse(filter).matches(subject));
    }
}
