package dev.natsbroker.spring.debezium;

import dev.natsbroker.spring.core.JetStreamOperations;
import dev.natsbroker.spring.debezium.resync.StoredRow;
import dev.natsbroker.spring.debezium.resync.StreamCounts;
import dev.natsbroker.spring.debezium.resync.StreamReader;
import dev.natsbroker.spring.debezium.resync.StreamReader.Page;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The rows of one table as its streams have them. It lists their subjects page by page. Used by one thread; calls block. */
final class StoredTable {
    /** Each answer can be as large as a message. */
    private static final int REQUESTS_AT_ONCE = 32;

    private record Listing(String stream, String subjects) {}

    private final JetStreamOperations jetStream;
    private final StreamReader reader;
    private final TargetStreams targets;
    private final Map<String, Optional<StoredRow>> truncations = new HashMap<>();
    private final Map<String, Boolean> keepRows = new HashMap<>();
    private final Deque<Listing> listings = new ArrayDeque<>();
    private Page page = Page.BEFORE_FIRST;

    StoredTable(JetStreamOperations jetStream) {
        this.jetStream = jetStream;
        this.reader = new StreamReader(jetStream, StateStore.JSON);
        this.targets = new TargetStreams(jetStream, false);
    }

    /** The table may have been truncated meanwhile, and its stream may have got partitions. */
    void refresh() {
        truncations.clear();
        keepRows.clear();
        targets.forget();
    }

    /** Gives the last message on the subject of each of these, for as long as the taker returns true. */
    void lookUp(List<ChangeMessage> messages, BiPredicate<ChangeMessage, Optional<StoredRow>> taker) {
        Deque<Supplier<Optional<StoredRow>>> answers = new ArrayDeque<>();
        for (int i = 0; i < messages.size(); i++) {
            if (answers.size() <= REQUESTS_AT_ONCE / 2) {
                messages.subList(i + answers.size(), Math.min(messages.size(), i + REQUESTS_AT_ONCE))
                        .forEach(next -> answers.add(ask(next)));
            }
            if (!taker.test(messages.get(i), answers.remove().get())) {
                return;
            }
        }
    }

    Optional<StoredRow> last(ChangeMessage message) {
        return ask(message).get();
    }

    private Supplier<Optional<StoredRow>> ask(ChangeMessage message) {
        return reader.last(targets.streamsOf(message), message.subject());
    }

    /** All messages on these subjects that have no key. Each is fetched when it is needed. */
    Stream<StoredRow> rowsWithoutKey(String subjects) {
        String subject = subjects + "." + Tokens.NO_KEY;
        return streamsOf(subjects).stream()
                .flatMap(stream -> Stream.iterate(
                                reader.next(stream, subject, 0),
                                Optional::isPresent,
                                row -> reader.next(
                                        stream, subject, row.orElseThrow().sequence()))
                        .map(Optional::orElseThrow));
    }

    boolean isLive(ChangeMessage message, StoredRow row) {
        return row.isLive(truncations
                .computeIfAbsent(message.table(), table -> last(ChangeMessage.on(table + "." + Tokens.ALL_ROWS)))
                .orElse(null));
    }

    /** The stream or the partitions for these subjects. */
    List<String> streamsOf(String subjects) {
        return targets.allStreamsOf(ChangeMessage.on(subjects + "." + Tokens.ALL_ROWS));
    }

    /** False if a row can be missing on these subjects because it has expired or was handled. */
    boolean keepsRows(String subjects, Instant now) {
        return keepRows.computeIfAbsent(
                subjects,
                any -> streamsOf(subjects).stream()
                        .map(stream -> TargetStreams.infoOf(jetStream, stream)
                                .orElseThrow(() -> StreamReader.leaderless(stream)))
                        .allMatch(info -> StreamCounts.keepsRows(info, now)));
    }

    void beginListing(Collection<String> allSubjects) {
        listings.clear();
        allSubjects.forEach(
                subjects -> streamsOf(subjects).forEach(stream -> listings.add(new Listing(stream, subjects))));
    }

    boolean hasMoreSubjects() {
        return !listings.isEmpty();
    }

    List<String> nextSubjects() {
        Listing listing = listings.getFirst();
        Page next = reader.subjects(listing.stream(), listing.subjects() + ".*", page);
        page = next.isFinal() ? Page.BEFORE_FIRST : next;
        if (next.isFinal()) {
            listings.removeFirst();
        }
        return next.subjects();
    }
}
