package dev.natsbroker.spring.topology;

import dev.natsbroker.spring.client.ErrorCodes;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.ConsumerConfiguration;
import io.nats.client.api.ConsumerInfo;
import io.nats.client.support.JsonValueUtils;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.apiguardian.api.API;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The messages that a consumer has passed while its filter lacked their subjects. Calls block.
 *
 * @param after the stream sequence after which they may be
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record SkippedMessages(List<String> subjects, long after) {
    private static final Logger log = LoggerFactory.getLogger(SkippedMessages.class);

    /** As the sequence of a reset, this is the first unacknowledged message. */
    public static final long ACK_FLOOR = 0;

    /**
     * Fails if the consumer has lost one of the wanted subjects at an unknown time. Going on would hide the loss, and going back could repeat
     * the messages of months.
     */
    public static void requireNone(JetStreamManagement jetStream, ConsumerInfo consumer, SubjectFilters wanted)
            throws JetStreamApiException {
        ClaimedSubjects claimed = ClaimedSubjects.in(consumer.getConsumerConfiguration());
        if (claimed == null) {
            return;
        }
        List<String> lost = wanted.outside(SubjectFilters.of(consumer.getConsumerConfiguration())).stream()
                .filter(claimed.subjects()::covers)
                .toList();
        OptionalLong first = new SkippedMessages(lost, claimed.sequence()).first(jetStream, consumer);
        if (first.isPresent()) {
            throw new TopologyException(
                    "The " + describe(consumer) + " has lost the subjects " + lost
                            + " to an operator or to a starter older than 0.6.0, and may have skipped their messages from sequence "
                            + first.getAsLong()
                            + " on. Start once with provision set to overwrite, and then replay from the time of the loss",
                    describe(consumer),
                    List.of(),
                    0,
                    null);
        }
    }

    /**
     * Makes the consumer, which has the subjects again, deliver these messages. That repeats those of other subjects.
     *
     * @param own all subjects of the listener
     */
    public void deliver(JetStreamManagement jetStream, ConsumerInfo consumer, SubjectFilters own) {
        try {
            OptionalLong first = first(jetStream, consumer);
            if (first.isPresent()) {
                long sequence = rewind(jetStream, consumer, own, first.getAsLong());
                log.warn(
                        "The {} goes back to sequence {}, because it has skipped messages of {}",
                        describe(consumer),
                        sequence,
                        subjects);
            }
        } catch (IOException | JetStreamApiException e) {
            throw new TopologyException(
                    "The " + describe(consumer) + " has skipped messages of " + subjects + " after sequence " + after
                            + ", and cannot be reset: " + e.getMessage()
                            + ". Read them with another consumer, and restart the listener",
                    describe(consumer),
                    List.of(),
                    0,
                    e);
        }
    }

    /**
     * A reset discards the unacknowledged messages, so it goes back at least to the first of them. No reset is conditional, so the one to
     * {@code first} may undo that of a listener with other subjects. If there can be one, the consumer goes to its position before the loss.
     */
    private long rewind(JetStreamManagement jetStream, ConsumerInfo consumer, SubjectFilters own, long first)
            throws IOException, JetStreamApiException {
        ConsumerInfo response = reset(jetStream, consumer, ACK_FLOOR);
        if (sequenceOf(response) <= first) {
            return sequenceOf(response);
        }
        // The other listener may add its subjects between the two requests.
        if (!isShared(response, own) && !isShared(reset(jetStream, consumer, first), own)) {
            return first;
        }
        try {
            return sequenceOf(reset(jetStream, consumer, after + 1));
        } catch (JetStreamApiException e) {
            if (e.getApiErrorCode() != ErrorCodes.INVALID_RESET) {
                throw e;
            }
            return sequenceOf(reset(jetStream, consumer, first)); // the deliver policy begins later
        }
    }

    private static boolean isShared(ConsumerInfo info, SubjectFilters own) {
        ConsumerConfiguration consumer = info.getConsumerConfiguration();
        return !own.covers(ClaimedSubjects.withFilterOf(consumer)) || ClaimedSubjects.werePartlyRestored(consumer);
    }

    private static ConsumerInfo reset(JetStreamManagement jetStream, ConsumerInfo consumer, long sequence)
            throws IOException, JetStreamApiException {
        return jetStream.resetConsumer(consumer.getStreamName(), consumer.getName(), sequence);
    }

    private static long sequenceOf(ConsumerInfo reset) {
        return JsonValueUtils.readLong(reset.getJv(), "reset_seq", Long.MAX_VALUE);
    }

    private OptionalLong first(JetStreamManagement jetStream, ConsumerInfo consumer) throws JetStreamApiException {
        LongStream.Builder sequences = LongStream.builder();
        for (String subject : subjects) {
            try {
                sequences.add(jetStream
                        .getNextMessage(consumer.getStreamName(), after + 1, subject)
                        .getSeq());
            } catch (JetStreamApiException e) {
                if (e.getApiErrorCode() != ErrorCodes.NO_MESSAGE) {
                    throw e;
                }
            } catch (IOException e) { // a request that the user may not send gets no response
                return OptionalLong.of(after + 1);
            }
        }
        return sequences.build().min();
    }

    private static String describe(ConsumerInfo consumer) {
        return "consumer '" + consumer.getName() + "' of stream '" + consumer.getStreamName() + "'";
    }
}
