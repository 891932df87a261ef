package dev.natsbroker.spring.topology;

import dev.natsbroker.spring.client.ConfigurationWriter;
import dev.natsbroker.spring.client.ErrorCodes;
import io.nats.client.JetStreamApiException;
import io.nats.client.JetStreamManagement;
import io.nats.client.api.ConsumerInfo;
import java.io.IOException;
import java.util.List;
import java.util.OptionalLong;
import java.util.stream.LongStream;
import org.apiguardian.api.API;

/**
 * The messages that a consumer has passed while its filter lacked their subjects. Calls block.
 *
 * @param after the stream sequence after which they may be
 *
 * @hidden
 */
@API(status = API.Status.INTERNAL)
public record SkippedMessages(List<String> subjects, long after) {

    /**
     * Fails if the consumer has lost one of the wanted subjects at an unknown time. Going on would hide the loss, and going back could repeat
     * the messages of months.
     *
     * @return from where an update has to make up for what it skips until then; 0 if it has lost none
     */
    public static long requireNone(JetStreamManagement jetStream, ConsumerInfo consumer, SubjectFilters wanted)
            throws JetStreamApiException {
        ClaimedSubjects claimed = ClaimedSubjects.in(consumer.getConsumerConfiguration());
        if (claimed == null) {
            return 0;
        }
        List<String> lost = wanted.outside(SubjectFilters.of(consumer.getConsumerConfiguration())).stream()
                .filter(claimed.subjects()::covers)
                .toList();
        OptionalLong first = new SkippedMessages(lost, claimed.sequence()).first(jetStream, consumer);
        if (first.isPresent()) {
            throw new TopologyException(
                    "The " + describe(consumer) + " has lost the subjects " + lost
                            + " to a change by another client, and may have skipped their messages from sequence "
                            + first.getAsLong()
                            + " on. Start once with provision set to overwrite, and then replay from the time of the loss",
                    describe(consumer),
                    List.of(),
                    0,
                    null);
        }
        return lost.isEmpty() ? 0 : consumer.getDelivered().getStreamSequence() + 1;
    }

    /**
     * Makes the consumer, which has the subjects again, deliver these messages. That repeats those of other subjects. Where a reset can undo that of
     * another listener, it goes to its position before the loss.
     */
    public void deliver(ConfigurationWriter writer, ConsumerInfo consumer) {
        try {
            OptionalLong first = first(writer.connection().jetStreamManagement(writer.options()), consumer);
            if (first.isPresent()) {
                writer.rewind(consumer, first.getAsLong(), 0, after + 1);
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
