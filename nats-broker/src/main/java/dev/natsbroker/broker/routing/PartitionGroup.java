package dev.natsbroker.broker.routing;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.account.ShadowSink;
import dev.natsbroker.broker.account.StreamImport;
import dev.natsbroker.broker.message.HeaderLines;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.MessageSink;
import dev.natsbroker.broker.message.MessageSource;
import dev.natsbroker.broker.message.PartitionGroups;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.message.SuccessorMarks;
import dev.natsbroker.broker.subject.Matches;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** One of the {@link PartitionGroups} among the receivers of a subject. Immutable. */
final class PartitionGroup {
    private static final byte[] REPUBLISHED_BY = "Nats-Stream:".getBytes(UTF_8);

    /** Its place among the groups of the matches. */
    final int index;

    final byte[] queue;
    final SuccessorMarks mark;

    /** Null unless this server is a member. */
    final @Nullable PartitionSink local;

    /** Null unless the stream is in an account that imports the subject. */
    final @Nullable StreamImport imported;

    private final byte[] partitionNames;

    private PartitionGroup(Matches<Subscription> matches, int index) {
        this.index = index;
        this.queue = matches.queue(index);
        this.mark = SuccessorMarks.adding(null, queue);
        this.partitionNames = (PartitionGroups.streamOf(queue) + '-').getBytes(UTF_8);
        MessageSink member = IntStream.range(0, matches.groupSize(index))
                .mapToObj(i -> matches.member(index, i).sink())
                .filter(sink -> behind(sink) instanceof PartitionSink)
                .findAny()
                .orElse(null);
        this.local = member == null ? null : (PartitionSink) behind(member);
        this.imported = member instanceof ShadowSink shadow ? shadow.imported() : null;
    }

    static List<PartitionGroup> allIn(Matches<Subscription> matches) {
        return matches.groupCount() == 0
                ? List.of()
                : IntStream.range(0, matches.groupCount())
                        .filter(group -> PartitionGroups.contain(matches.queue(group)))
                        .mapToObj(group -> new PartitionGroup(matches, group))
                        .toList();
    }

    private static MessageSink behind(MessageSink sink) {
        return sink instanceof ShadowSink shadow ? shadow.receiver().sink() : sink;
    }

    /** A request of one importer does not reach another. Nor is a delivery stored, which could come from a consumer of the same stream. */
    boolean isMeantBy(Message message, MessageSource source) {
        return source.isFor(queue)
                && !message.awaitsAck()
                && (imported == null || source != MessageSource.SERVICE_IMPORT);
    }

    /**
     * Whether a partition has stored the message already. Its header tells, because a stream republishes without a mark: the first server that
     * knows the group adds it.
     */
    boolean hasRepublished(Message message, MessageSource source) {
        boolean mayBeOfPartition = switch (source.kind()) {
            case CLIENT, LEAF -> false;
            case SYSTEM -> source == MessageSource.SYSTEM;
            case ROUTE, GATEWAY -> !mark.areAmong(SuccessorMarks.of(source));
        };
        if (!mayBeOfPartition || message.hasReply()) {
            return false;
        }
        byte[] bytes = message.buffer();
        int end = message.bodyOffset() + message.headersLength();
        int name = HeaderLines.find(bytes, message.bodyOffset(), end, REPUBLISHED_BY);
        int at = name + partitionNames.length;
        if (name < 0 || at >= end || !Subjects.equal(partitionNames, 0, bytes, name, partitionNames.length)) {
            return false;
        }
        while (at < end - 1 && Character.isDigit(bytes[at])) {
            at++;
        }
        return bytes[at] == '\r';
    }
}
