package dev.natsbroker.spring.listener.jetstream.admit;

import dev.natsbroker.spring.OneLineLogger;
import dev.natsbroker.spring.listener.jetstream.answer.Delivery;
import dev.natsbroker.spring.listener.jetstream.answer.FailedMessages;
import dev.natsbroker.spring.listener.jetstream.decide.Outcome;
import dev.natsbroker.spring.listener.method.SubjectPattern;
import io.nats.client.Message;
import io.nats.client.api.RetentionPolicy;
import io.nats.client.api.StreamConfiguration;
import io.nats.client.impl.Headers;
import io.nats.client.support.NatsJetStreamConstants;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.springframework.util.StringUtils;

/** Recognizes a schedule whose message the same listener gets when it is due. A stream stores both, so the listener would run twice. Thread-safe. */
public final class ReceivedSchedules {
    private static final String REMEDY =
            "Publish with deliverAfter(delay) or deliverAt(time), or give the listener subjects that leave out the schedules";

    private static final Logger log = OneLineLogger.of(ReceivedSchedules.class);

    /** The server removes a schedule that has ended, so it need not come again and use up a delivery. */
    private static final Duration WITHOUT_REDELIVERY = Duration.ofDays(3_650);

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

    /** Whether the message is such a schedule, which must not reach the handler. */
    boolean contains(Message message) {
        return retention != null && message.hasHeaders() && targetsListener(message.getHeaders());
    }

    /** A schedule must stay unacknowledged if an ack would remove it from the stream. */
    Outcome outcomeOf(Delivery schedule) {
        if (retention == RetentionPolicy.Limits) {
            return new Outcome.NotDue(null);
        }
        warn(schedule);
        return new Outcome.NotDue(
                schedule.answers().areDeliveriesLimited() ? WITHOUT_REDELIVERY : FailedMessages.KEPT_DELAY);
    }

    /** Logs once what becomes of the schedules that must wait. */
    private void warn(Delivery schedule) {
        if (hasWarned.compareAndSet(false, true)) {
            log.warn(
                    "Listener '{}' receives the schedule on '{}' before it is due, and an ack would remove it from this stream. {}. {}",
                    listenerId,
                    schedule.message().getSubject(),
                    schedule.canGoBack()
                            ? "Until then, it counts against max-ack-pending and blocks its key"
                            : "Without acknowledgements, the delivery can do that too, so that the message is lost",
                    REMEDY);
        }
    }

    /** Adds the schedules to the reason why a consumer has stopped, if it has received any. */
    public String explain(String standstill) {
        return hasWarned.get() ? standstill + ". Schedules that are not yet due count too. " + REMEDY : standstill;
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
