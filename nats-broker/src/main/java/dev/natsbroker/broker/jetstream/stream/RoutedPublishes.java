package dev.natsbroker.broker.jetstream.stream;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.Partition;
import dev.natsbroker.broker.jetstream.stream.core.StreamContext;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeaders;
import dev.natsbroker.broker.message.HeaderLines;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.SuccessorMarks;
import dev.natsbroker.broker.subject.RoutedSubjects;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Prepares the publishes that servers route to a partition. Their publishers know only the whole stream, so a header that refers to it is
 * translated, or refused if one partition cannot keep its promise. Made for one configuration; owned by the lane, except where noted.
 */
final class RoutedPublishes {
    private static final byte[] MESSAGE_KEY = "Nats-Msg-Key:".getBytes(UTF_8);
    private static final List<PublishHeader> OF_ALL_MESSAGES = List.of(
            PublishHeader.EXPECTED_LAST_SEQUENCE, PublishHeader.EXPECTED_LAST_MSG_ID, PublishHeader.SCHEDULE_SOURCE);
    private static final List<PublishHeader> OF_ONE_SUBJECT =
            List.of(PublishHeader.ROLLUP, PublishHeader.INCREMENT, PublishHeader.EXPECTED_LAST_SUBJECT_SEQUENCE);
    private static final List<PublishHeader> WITH_SUBJECT =
            List.of(PublishHeader.EXPECTED_LAST_SUBJECT_SEQUENCE_SUBJECT, PublishHeader.SCHEDULE_TARGET);

    private final StreamContext context;
    private final String prefix;
    private final byte[] seenPrefix;
    private final byte[] whole;

    /** Null if an update has removed the metadata. */
    private final @Nullable Partition described;

    private final Message published = new Message();

    /** @param prefix that of the partition's own subject */
    RoutedPublishes(StreamContext context, String prefix) {
        String name = prefix.substring(0, prefix.indexOf('.'));
        this.context = context;
        this.prefix = prefix;
        this.seenPrefix = RoutedSubjects.prefixOf(context.config().name(), false);
        this.whole = name.getBytes(UTF_8);
        this.described = Partition.in(context.config());
    }

    static boolean contain(Message message) {
        return RoutedSubjects.contain(message.subjectBuffer(), message.subjectOffset(), message.subjectLength());
    }

    /** Whether a server has routed the publish that has arrived with a prefix and these marks. Thread-safe. */
    boolean getsRoutedCopy(SuccessorMarks marks) {
        return context.host().isRoutedTo(whole, marks);
    }

    /** Points {@code incoming} at the message as it was published; returns why it cannot be stored, or null. */
    @Nullable
    ApiError take(Message routed, IncomingMessage incoming) {
        published.point(
                routed.buffer(),
                routed.subjectOffset() + seenPrefix.length,
                routed.subjectLength() - seenPrefix.length,
                routed.replyOffset(),
                routed.replyLength());
        published.body(routed.bodyOffset(), routed.headersLength(), routed.bodyLength());
        incoming.take(published, context.host().verifiesSenderOf(published));
        incoming.routed(
                true, Subjects.equal(seenPrefix, 0, routed.buffer(), routed.subjectOffset(), seenPrefix.length));
        PublishHeaders headers = incoming.headers();
        if (headers.isEmpty() || !incoming.isSeenBySubscribers()) { // whoever adds a prefix knows of the partitions
            return null;
        }
        ApiError refusal = isProbe(headers) ? null : refusalOf(headers);
        if (headers.has(PublishHeader.EXPECTED_STREAM) && headers.is(PublishHeader.EXPECTED_STREAM, whole)) {
            incoming.rewrite(incoming.edit()
                    .set(
                            PublishHeader.EXPECTED_STREAM.headerName(),
                            context.config().name()));
        }
        if (headers.hasValue(PublishHeader.SCHEDULE_TARGET)) {
            String target = prefix + headers.text(PublishHeader.SCHEDULE_TARGET);
            incoming.rewrite(incoming.edit().set(PublishHeader.SCHEDULE_TARGET.headerName(), target));
        }
        return refusal;
    }

    /** No stream stores an invalid roll-up. The starter sends one to learn whether the id is a duplicate. */
    private static boolean isProbe(PublishHeaders headers) {
        return headers.hasValue(PublishHeader.ROLLUP)
                && IncomingMessage.Rollup.of(headers) == IncomingMessage.Rollup.NONE;
    }

    private @Nullable ApiError refusalOf(PublishHeaders headers) {
        PublishHeader ofAll = IncomingMessage.Rollup.of(headers) == IncomingMessage.Rollup.ALL
                ? PublishHeader.ROLLUP
                : firstOf(OF_ALL_MESSAGES, headers);
        if (ofAll != null) {
            return refusal(ofAll, "each partition has its own messages and sequences; refer to one subject instead");
        }
        PublishHeader ofSubject = firstOf(OF_ONE_SUBJECT, headers);
        if (ofSubject != null && isDividedByHeader()) {
            return refusal(
                    ofSubject,
                    "messages of its subject with other keys are in other partitions; put the key into the subject");
        }
        for (int i = 0; i < WITH_SUBJECT.size(); i++) {
            PublishHeader header = WITH_SUBJECT.get(i);
            if (headers.hasValue(header)
                    && !isDividedByHeader()
                    && !keyOf(published.subjectText()).equals(keyOf(headers.text(header)))) {
                return refusal(header, "that subject can be in another partition; give both subjects the same key");
            }
        }
        return null;
    }

    private static @Nullable PublishHeader firstOf(List<PublishHeader> wanted, PublishHeaders headers) {
        for (int i = 0; i < wanted.size(); i++) {
            if (headers.hasValue(wanted.get(i))) {
                return wanted.get(i);
            }
        }
        return null;
    }

    private boolean isDividedByHeader() {
        int start = published.bodyOffset();
        return (described == null || described.key().isEmpty())
                && HeaderLines.find(published.buffer(), start, start + published.headersLength(), MESSAGE_KEY) >= 0;
    }

    private String keyOf(String subject) {
        return described == null || !Subjects.isValid(subject)
                ? subject
                : Objects.requireNonNullElse(described.keyIn(subject), subject);
    }

    private ApiError refusal(PublishHeader header, String why) {
        ApiError kind = JetStreamError.BAD_REQUEST.toError();
        return new ApiError(
                kind.code(),
                kind.errCode(),
                "a message to the partitioned stream " + Subjects.quote(whole) + " cannot have " + header.headerName()
                        + ", because " + why);
    }
}
