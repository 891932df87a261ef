package dev.natsbroker.spring.listener.jetstream.outbound;

import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.listener.ListenerMessageIds;
import dev.natsbroker.spring.listener.jetstream.consumer.ResultIdScheme;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.Message;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.MessageInfo;
import io.nats.client.api.PublishAck;
import io.nats.client.api.StreamInfo;
import java.io.IOException;
import java.time.Duration;
import java.time.ZonedDateTime;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the message id of a listener's results. A result must keep its id when its message is redelivered, also to an instance of the previous
 * release, or it is stored twice. That release derives the id from the sequence alone unless a listener has created the consumer and marked it.
 * So only marked consumers use the {@linkplain ListenerMessageIds position} at once. Calls block. Thread-safe.
 */
final class ResultIds {

    /** Publishes one result. */
    interface Publisher {
        /** Returns the acknowledgement; null if the result is meant for subscribers. */
        @Nullable
        PublishAck publish(String id);
    }

    private final JetStreamOptions options;

    /** The streams or partitions whose consumer is not marked. */
    private final Set<String> bySequence = ConcurrentHashMap.newKeySet();

    ResultIds(JetStreamOptions options) {
        this.options = options;
    }

    void use(ConsumerInfo consumer) {
        if (ResultIdScheme.isByPosition(consumer)) {
            bySequence.remove(consumer.getStreamName());
        } else {
            bySequence.add(consumer.getStreamName());
        }
    }

    /** Publishes a result so that its stream stores it once. */
    void publishOnce(Message source, Result result, Publisher publisher) {
        if (bySequence.contains(source.metaData().getStream())) {
            ListenerMessageIds.addSourceTime(source.metaData(), result.headers());
            PublishAck ack =
                    publisher.publish(ListenerMessageIds.ofResultBySequence(source.metaData(), result.target()));
            if (ack == null || !ack.isDuplicate() || !mayBeOfOtherStream(ack, source)) {
                return;
            }
        }
        publisher.publish(ListenerMessageIds.ofResult(source.metaData(), result.target()));
    }

    /**
     * Whether the result that has taken the id may come from a predecessor of the source's stream, or from an equally named one of another account or
     * domain. In doubt, storing two is better than none.
     */
    private boolean mayBeOfOtherStream(PublishAck duplicate, Message source) {
        try {
            JetStreamManagement streams = source.getConnection().jetStreamManagement(options);
            ZonedDateTime created =
                    streams.getStreamInfo(source.metaData().getStream()).getCreateTime();
            MessageInfo original = find(streams, duplicate);
            if (original == null) {
                return isFirstDelivery(source) || remembersIdsOf(streams.getStreamInfo(duplicate.getStream()), created);
            }
            ZonedDateTime stored = original.getTime();
            // A restored stream is younger than its messages.
            return ListenerMessageIds.hasOtherSource(original.getHeaders(), source.metaData())
                    || stored == null
                    || (stored.isBefore(created)
                            && stored.isBefore(source.metaData().timestamp()));
        } catch (IOException | JetStreamApiException e) { // a request that the user may not send gets no response
            return isFirstDelivery(source);
        }
    }

    private static @Nullable MessageInfo find(JetStreamManagement streams, PublishAck ack)
            throws IOException, JetStreamApiException {
        try {
            return streams.getMessage(ack.getStream(), ack.getSeqno());
        } catch (JetStreamApiException e) {
            if (e.getApiErrorCode() == ErrorCodes.NO_MESSAGE) {
                return null;
            }
            throw e;
        }
    }

    private static boolean remembersIdsOf(StreamInfo target, ZonedDateTime time) {
        Duration window = Objects.requireNonNullElse(target.getConfiguration().getDuplicateWindow(), Duration.ZERO);
        ZonedDateTime now = target.getTimestamp();
        return now == null || !time.plus(window).isBefore(now);
    }

    private static boolean isFirstDelivery(Message source) {
        return source.metaData().deliveredCount() == 1;
    }
}
