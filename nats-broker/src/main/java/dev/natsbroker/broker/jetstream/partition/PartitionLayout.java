package dev.natsbroker.broker.jetstream.partition;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.natsbroker.broker.jetstream.model.Partition;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.subject.RoutedSubjects;
import dev.natsbroker.broker.subject.Subjects;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Which partition a subject and a key belong to, as one partition describes it. Immutable; finding a partition allocates nothing. */
final class PartitionLayout {
    /** Anybody who may create a stream writes its metadata, which must not take the requests and responses of others. */
    private static final List<String> OF_SERVERS =
            List.of("$JS.>", "$JSC.>", "$NRG.>", "$SYS.>", "$BROKER.>", "_INBOX.>", "_R_.>", "_GR_.>");

    private static final List<String> EVENTS = List.of("$JS.EVENT.>", "$SYS.ACCOUNT.>");

    /** Each count is at least twice the one before. */
    private static final int FORMER_COUNTS_MAX = 11;

    private static final int COUNT_MAX = 1000;

    private final Partition described;
    private final List<String> subjects;
    private final List<byte[]> filters;
    private final int[] keyTokens;
    private final List<byte[]> ofPlain;
    private final List<byte[]> ofPrefixed;

    PartitionLayout(Partition described) {
        List<String> templates = described.templates().stream()
                .filter(each -> isStorable(Partition.filterOf(each), described.whole()))
                .toList();
        this.described = described;
        this.subjects = templates.stream().map(Partition::filterOf).toList();
        this.filters = subjects.stream().map(each -> each.getBytes(UTF_8)).toList();
        this.keyTokens = templates.stream().mapToInt(described::keyTokenOf).toArray();
        this.ofPlain =
                partitions().map(name -> RoutedSubjects.prefixOf(name, false)).toList();
        this.ofPrefixed =
                partitions().map(name -> RoutedSubjects.prefixOf(name, true)).toList();
    }

    /** Whether the starter can have written the description. */
    static boolean isPossible(Partition described) {
        List<Integer> former = described.formerCounts();
        return described.count() <= COUNT_MAX
                && former.size() <= FORMER_COUNTS_MAX
                && former.stream().mapToInt(each -> each).sum() < described.count();
    }

    private static boolean isStorable(String filter, String whole) {
        return EVENTS.stream().anyMatch(events -> Subjects.covers(events, filter))
                || Stream.concat(OF_SERVERS.stream(), Stream.of(whole + ".*.>"))
                        .noneMatch(other -> Subjects.collides(other, filter));
    }

    Partition described() {
        return described;
    }

    Stream<String> partitions() {
        return IntStream.range(0, described.count()).mapToObj(number -> Partition.nameOf(described.whole(), number));
    }

    /** The subjects of the whole, and those that its partitions had at former counts. */
    Stream<String> subjectsWithoutPartition() {
        return Stream.concat(
                subjects.stream(), described.formerCounts().stream().flatMap(this::prefixedAt));
    }

    /** The subjects that the partitions have when they are open. */
    Stream<String> prefixedSubjects() {
        return prefixedAt(described.count());
    }

    private Stream<String> prefixedAt(int count) {
        String whole = described.whole();
        boolean hadGrown = described.formerCounts().stream().anyMatch(former -> former > 0 && former < count);
        return IntStream.range(0, count)
                .boxed()
                .flatMap(number -> hadGrown
                        ? Stream.of(
                                whole + '.' + number + "of" + count + ".>", whole + "-of" + count + '.' + number + ".>")
                        : Stream.of(whole + '.' + number + ".>"));
    }

    boolean hasOwnSubject(Message message) {
        return filterOf(message, message.subjectOffset()) >= 0;
    }

    /** See {@link dev.natsbroker.broker.routing.PartitionSink#address}. */
    boolean address(Message message, OutboundMessage routed) {
        byte[] subject = message.subjectBuffer();
        int start = message.subjectOffset();
        int end = start + message.subjectLength();
        return address(message, start, ofPlain, routed)
                || address(
                        message,
                        Subjects.tokenEnd(subject, Math.min(end, Subjects.tokenEnd(subject, start, end) + 1), end) + 1,
                        ofPrefixed,
                        routed);
    }

    private boolean address(Message message, int start, List<byte[]> prefixes, OutboundMessage routed) {
        int filter = filterOf(message, start);
        if (filter < 0) {
            return false;
        }
        int hash = keyTokens[filter] < 0
                ? KeyHash.ofMessageKey(message, start)
                : KeyHash.ofToken(message, start, keyTokens[filter]);
        routed.to(
                prefixes.get(Integer.remainderUnsigned(hash, prefixes.size())),
                message.subjectBuffer(),
                start,
                lengthFrom(start, message));
        return true;
    }

    /** The index of the filter that matches the subject from {@code start} on, or -1. */
    private int filterOf(Message message, int start) {
        int length = lengthFrom(start, message);
        for (int i = 0; length > 0 && i < filters.size(); i++) {
            if (Subjects.matches(filters.get(i), 0, filters.get(i).length, message.subjectBuffer(), start, length)) {
                return i;
            }
        }
        return -1;
    }

    private static int lengthFrom(int start, Message message) {
        return message.subjectOffset() + message.subjectLength() - start;
    }
}
