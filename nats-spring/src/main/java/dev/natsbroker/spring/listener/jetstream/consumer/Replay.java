package dev.natsbroker.spring.listener.jetstream.consumer;

import dev.natsbroker.spring.client.ConfigurationWriter;
import dev.natsbroker.spring.client.ErrorCodes;
import dev.natsbroker.spring.client.JetStreamApi;
import dev.natsbroker.spring.core.JetStreamException;
import dev.natsbroker.spring.core.JetStreamFailures;
import dev.natsbroker.spring.core.StreamPosition;
import io.nats.client.Connection;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.JetStreamOptions;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.api.DeliverPolicy;
import io.nats.client.api.StreamInfo;
import java.io.IOException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Moves a listener's consumer back to a time. It never moves forward, which would skip messages. Immutable; calls block. */
public final class Replay {

    private static final Set<DeliverPolicy> NOT_RESETTABLE =
            Set.of(DeliverPolicy.New, DeliverPolicy.Last, DeliverPolicy.LastPerSubject);

    private final Connection connection;
    private final JetStreamOptions options;
    private final String streamName;
    private final @Nullable String durable;
    private final ConsumerConfiguration selection;
    private final StreamPosition position;

    /**
     * Creates a replay.
     *
     * @param durable null for an ordered consumer
     * @param selection says where an ordered consumer begins
     */
    public Replay(
            Connection connection,
            JetStreamOptions options,
            String streamName,
            @Nullable String durable,
            ConsumerConfiguration selection,
            StreamPosition position) {
        this.connection = connection;
        this.options = options;
        this.streamName = streamName;
        this.durable = durable;
        this.selection = selection;
        this.position = position;
    }

    /** The listener must not be receiving. */
    public void from(Instant time) {
        String consumer = durable == null ? "ordered consumer" : "consumer '" + durable + "'";
        String what = "Replaying the " + consumer + " of stream '" + streamName + "' from " + time;
        try {
            JetStreamManagement jetStream = connection.jetStreamManagement(options);
            if (durable == null) {
                rewind(jetStream, time);
            } else {
                reset(jetStream, time, what);
            }
        } catch (JetStreamApiException e) {
            throw e.getApiErrorCode() == ErrorCodes.INVALID_RESET
                    ? new JetStreamException(
                            what + " was rejected: " + e.getErrorDescription()
                                    + ". A consumer cannot go back before its start, and not at all with a deliver policy"
                                    + " of new or last; use a new consumer with a start time",
                            ErrorCodes.INVALID_RESET,
                            e)
                    : JetStreamFailures.refused(what, e);
        } catch (IOException e) {
            throw JetStreamFailures.unanswered(what, JetStreamApi.bind(connection, options), e);
        }
    }

    /** The first sequence that is not older than {@code time}, which may be that of the next message. */
    private long sequenceAt(JetStreamManagement jetStream, StreamInfo stream, Instant time)
            throws IOException, JetStreamApiException {
        long next = stream.getStreamState().getLastSequence() + 1;
        ZonedDateTime first = stream.getStreamState().getFirstTime();
        ZonedDateTime last = stream.getStreamState().getLastTime();
        // Servers count nanoseconds, in which the earliest and the latest instants overflow.
        if (first == null || last == null || time.isAfter(last.toInstant())) {
            return next;
        }
        if (!time.isAfter(first.toInstant())) {
            return Math.max(1, stream.getStreamState().getFirstSequence());
        }
        try {
            return jetStream
                    .getFirstMessage(streamName, time.atZone(ZoneOffset.UTC))
                    .getSeq();
        } catch (JetStreamApiException e) {
            if (e.getApiErrorCode() == ErrorCodes.NO_MESSAGE) {
                return next;
            }
            throw e;
        }
    }

    /** An ordered consumer is created again at its position. */
    private void rewind(JetStreamManagement jetStream, Instant time) throws IOException, JetStreamApiException {
        StreamInfo stream = jetStream.getStreamInfo(streamName);
        position.follow(stream);
        if (position.next() == StreamPosition.NOT_BEGUN) {
            position.beginAfter(startOf(jetStream, stream) - 1);
        }
        position.rewindTo(sequenceAt(jetStream, stream, time));
    }

    /** Where an ordered consumer that has delivered nothing yet would begin, or earlier. */
    private long startOf(JetStreamManagement jetStream, StreamInfo stream) throws IOException, JetStreamApiException {
        return switch (selection.getDeliverPolicy()) {
            case New -> stream.getStreamState().getLastSequence() + 1;
            case ByStartSequence -> selection.getStartSequence();
            case ByStartTime ->
                sequenceAt(
                        jetStream,
                        stream,
                        Objects.requireNonNull(selection.getStartTime()).toInstant());
            case All, Last, LastPerSubject -> 1;
        };
    }

    private void reset(JetStreamManagement jetStream, Instant time, String what)
            throws IOException, JetStreamApiException {
        StreamInfo stream = jetStream.getStreamInfo(streamName);
        long sequence = sequenceAt(jetStream, stream, time);
        ConsumerInfo info = jetStream.getConsumerInfo(streamName, name());
        if (sequence > info.getDelivered().getStreamSequence()) {
            return;
        }
        // A detour by the ack floor repeats messages, also if the server then refuses to go further.
        boolean isDirect = sequence <= info.getAckFloor().getStreamSequence()
                || NOT_RESETTABLE.contains(info.getConsumerConfiguration().getDeliverPolicy());
        try {
            new ConfigurationWriter(connection, options).rewind(info, sequence, isDirect ? sequence : 0, sequence);
        } catch (IOException e) {
            throw new JetStreamException(
                    what + " got no response: " + e.getMessage()
                            + ". It needs a server that can reset consumers, such as nats-server 2.14,"
                            + " and the permission to publish to " + options.getPrefix()
                            + "CONSUMER.RESET." + streamName + "." + name(),
                    0,
                    e);
        }
    }

    private String name() {
        return Objects.requireNonNull(durable, "consumer");
    }
}
