package dev.natsbroker.broker.jetstream.engine;

import dev.natsbroker.broker.jetstream.model.MissCause;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.jetstream.stream.core.StreamListener;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * What is known of one stream, from outside and from looking into the living server: all states that it went through, and the first of
 * them that may not be lost. A crash has to leave one of the states from there on, or something on the way from one to the next.
 */
final class StreamModel {
    enum Phase {
        CREATING,
        THERE,
        DELETING,
        GONE
    }

    final String name;
    final StreamKind kind;
    /** From where it has its messages. */
    final List<String> origins;

    final Map<String, ConsumerModel> consumers = new TreeMap<>();
    final List<StreamSnapshot> history = new ArrayList<>();
    Phase phase = Phase.CREATING;
    int safe;
    /** Whether it ever was asked to remove messages. */
    boolean hasLostMessages;
    /** Whether it ever had to remove messages by itself. */
    boolean hasHadLimits;
    /** Whether a message may have come and been removed between two looks. */
    boolean mayHaveLostUnseen;
    /** Whether it may have forgotten some with a lazy device. */
    boolean hasForgotten;

    final AskedRemovals removals = new AskedRemovals();

    private final Facts facts;
    private final Map<String, Integer> creations = new HashMap<>();
    /** What it has had from its origins. */
    private final Set<String> copied = new HashSet<>();

    private final StoredOnce storedOnce;

    private final Map<Long, String> acknowledged = new HashMap<>();
    private long leastWindowNanos = Long.MAX_VALUE;
    private long unsureUpTo;
    /** By message id: when the client had sent it that got the first answer, and the sequence in that. */
    private final Map<String, Identified> identified = new HashMap<>();

    private @Nullable StreamEntry entry;
    private @Nullable Stream living;
    /** Whether the living stream has ended; what it does then is not logged. */
    private boolean ended;

    /** Whether a failed read has stopped the store in the middle of a change, which its recovery completes or undoes. */
    private boolean isInterrupted;

    /** The last state of the {@link #history} from before that. */
    private int lastComplete;

    private long copiedUpTo;

    private record Identified(long sentNanos, long sequence) {}

    StreamModel(String name, StreamKind kind, List<String> origins, Facts facts) {
        this.name = name;
        this.kind = kind;
        this.origins = origins;
        origins.forEach(origin -> creations.put(origin, facts.creations(origin)));
        this.facts = facts;
        this.storedOnce = new StoredOnce(facts);
    }

    /** Whether the client removes messages: not from a queue, and from few that gather, because these look there for how far they are. */
    boolean mayBePurged() {
        return kind != StreamKind.QUEUED && (kind != StreamKind.GATHERING || name.equals("G3"));
    }

    /** Whether it ends with the server. */
    boolean isInMemory() {
        return name.startsWith("V");
    }

    int now() {
        return Math.max(0, history.size() - 1);
    }

    /** A request that a failed store still answers, as a purge of nothing, does not complete its interrupted change. */
    void safe(int index) {
        safe = Math.max(safe, Math.min(index, lastComplete));
    }

    /**
     * The first state that knows this sequence may not be lost, nor those after it. If it knows later ones, too, which came in the same
     * step (from an origin), these may be lost: then the state before is what is safe.
     */
    void safeWith(long sequence) {
        for (int i = safe; i < history.size(); i++) {
            if (history.get(i).last() >= sequence) {
                safe = history.get(i).last() == sequence ? i : Math.max(safe, i - 1);
                return;
            }
        }
    }

    /** The first state that has this message may not be lost, unless it was removed before anybody looked. */
    void safeWith(String text) {
        for (int i = 0; i < history.size(); i++) {
            if (history.get(i).messages().values().stream()
                    .anyMatch(each -> each.text().equals(text))) {
                safe = Math.max(safe, i);
                return;
            }
        }
    }

    StreamSnapshot last() {
        return history.get(history.size() - 1);
    }

    /**
     * The stream is about to be deleted. From then on the registry does not know it, but until the lane comes to that the stream goes on,
     * and a crash may leave what it has done last: deletion takes the name first, and is durable when the directory is out of sight.
     */
    void watchDeletion() {
        if (entry != null && entry.stream() != null) {
            entry.stream().addListener(new LastLook());
        }
    }

    void lookWhileDeleted() {
        if (phase == Phase.DELETING && !ended && entry != null && entry.stream() != null) {
            look(entry, entry.stream());
        }
    }

    /** Looks for the last time when the stream ends. */
    private final class LastLook implements StreamListener {
        @Override
        public void streamClosed(boolean deleted) {
            lookWhileDeleted();
            ended = true;
        }

        @Override
        public void committed(long sequence) {}

        @Override
        public void removed(
                long sequence,
                byte[] subject,
                int subjectOffset,
                int subjectLength,
                long bytes,
                @Nullable MissCause cause) {}

        @Override
        public void purged(byte[] filter, long fromSequence, long toSequence, long first, MissCause cause) {}

        @Override
        public boolean isInterestedIn(byte[] subject, int offset, int length) {
            return false;
        }

        @Override
        public boolean needs(long sequence) {
            return false;
        }

        @Override
        public void streamUpdated() {}
    }

    /** Whether the server has opened the stream again after a failure of its journal. */
    @SuppressWarnings("ReferenceEquality")
    boolean isReopenedAs(Stream stream) {
        return living != null && living != stream && phase == Phase.THERE && !isInMemory();
    }

    /** Notes what the living stream holds now. One that was opened again is judged as after a crash. */
    void look(StreamEntry found, Stream stream) {
        if (isReopenedAs(stream)) {
            consumers.values().forEach(ConsumerModel::mayHavePushed);
            recovered(found, stream, true);
        }
        entry = found;
        living = stream;
        isInterrupted |= facts.hasFailedReads && stream.store().hasFailed();
        lookAtConsumers(found);
        if (history.isEmpty() || !last().isStillThatOf(stream)) {
            StreamSnapshot next = StreamSnapshot.of(stream);
            if (!isInterrupted) {
                next.checkConsistency(stream);
            }
            if (!history.isEmpty() && !isInterrupted) {
                step(last(), next, now(stream)).check();
            }
            note(next);
        }
    }

    private StreamStep step(StreamSnapshot before, StreamSnapshot after, TrueTime now) {
        return new StreamStep(before, after, removals, new RetentionRule(consumers.values(), copiedUpTo), facts, now);
    }

    private TrueTime now(Stream stream) {
        long date = stream.services().clock().epochNanos();
        facts.latestDateNanos = Math.max(facts.latestDateNanos, date);
        return new TrueTime(TrueTime.of(date), unsureUpTo);
    }

    private void note(StreamSnapshot next) {
        StreamConfig config = next.config();
        hasHadLimits |= config.maxMsgs() > 0
                || config.maxBytes() > 0
                || config.maxAgeNanos() > 0
                || config.maxMsgsPerSubject() > 0;
        leastWindowNanos = Math.min(leastWindowNanos, next.config().duplicateWindowNanos());
        StreamStep.checkDuplicates(next, leastWindowNanos, unsureUpTo);
        facts.seen(next, history.isEmpty() ? 0 : last().last() + 1);
        if (kind.copies()) {
            new CopyCheck(this, next, facts, copied).check();
        }
        storedOnce.check(next);
        history.add(next);
        lastComplete = isInterrupted ? lastComplete : now();
    }

    /** Whether the origin is the one that was there before this stream, or the first after it. */
    boolean followsAll(String origin) {
        return facts.creations(origin) == Math.max(1, creations.getOrDefault(origin, 0));
    }

    /** Fails if it has not had everything that its origins have. All has come to rest. */
    void requireCopies(Map<String, StreamModel> streams) {
        new CopyCheck(this, last(), facts, copied).requireAll(streams);
    }

    /** Fails unless all messages that were acknowledged are here, or {@code elsewhere}. */
    void requireEach(Predicate<String> elsewhere) {
        acknowledged.forEach((sequence, text) -> {
            if (!text.equals(last().text(sequence)) && !elsewhere.test(text)) {
                throw new AssertionError(name + ": " + sequence + " is nowhere: " + text);
            }
        });
    }

    /** Who empties this queue. */
    String gatheredBy() {
        return "G" + name.substring(1);
    }

    private void lookAtCopies(StreamEntry found) {
        Objects.requireNonNull(found.consumers()).all().stream()
                .filter(StreamModel::isOfCopy)
                .forEach(each -> copiedUpTo =
                        Math.max(copiedUpTo, each.consumer().state().deliveredStream()));
    }

    private static boolean isOfCopy(ConsumerEntry consumer) {
        return consumer.name().startsWith("JS_");
    }

    void lookAtConsumers(StreamEntry found) {
        lookAtCopies(found);
        for (ConsumerEntry consumer : Objects.requireNonNull(found.consumers()).all()) {
            ConsumerModel model = consumers.get(consumer.name());
            if (model != null && model.phase != Phase.GONE) {
                model.look(consumer);
            }
        }
    }

    /** A publisher has heard that {@code text} has got {@code sequence}, be it earlier. */
    void acknowledged(long sequence, String text) {
        String other = acknowledged.putIfAbsent(sequence, text);
        if (other != null && !other.equals(text)) {
            throw new AssertionError(name + ": sequence " + sequence + " was given to " + other + " and to " + text);
        }
        String stored = last().text(sequence);
        if (stored != null && !stored.equals(text)) {
            throw new AssertionError(name + ": " + text + " was acknowledged as " + sequence + ", which is " + stored);
        }
    }

    /**
     * A publisher that had sent a message with this id has heard its sequence, which has to be the same each time within the duplicate
     * window, whatever has become of the message.
     */
    void identified(String id, long sequence, long sentNanos, long heardNanos) {
        Identified first = identified.get(id);
        if (first == null || first.sequence == sequence) {
            identified.putIfAbsent(id, new Identified(sentNanos, sequence));
        } else if (heardNanos - first.sentNanos < leastWindowNanos && first.sequence > unsureUpTo) {
            throw new AssertionError(
                    name + ": " + id + " was stored as " + first.sequence + " and again as " + sequence);
        } else {
            identified.put(id, new Identified(sentNanos, sequence));
        }
    }

    /** Fails if one of these messages is there although {@code removal} was answered. */
    void requireGone(List<Long> sequences, String removal) {
        for (Long sequence : sequences) {
            if (last().messages().containsKey(sequence)) {
                throw new AssertionError(name + ": message " + sequence + " is there in spite of " + removal);
            }
        }
    }

    /** The device was lazy: what was answered since the last start may be lost, too. */
    void mayForget() {
        hasForgotten = true;
        safe = 0;
        acknowledged.clear();
        identified.clear();
        consumers.values().forEach(ConsumerModel::mayForget);
    }

    /** Looks at what a crash has left; what is found is where the next life begins. */
    void recovered(StreamEntry present, Stream stream) {
        recovered(present, stream, false);
    }

    private void recovered(StreamEntry present, Stream stream, boolean isReopened) {
        entry = present;
        living = stream;
        ended = false;
        lookAtCopies(present);
        StreamSnapshot found = StreamSnapshot.of(stream);
        boolean hasFailedAgain = facts.hasFailedReads && stream.store().hasFailed();
        if (!hasFailedAgain) {
            found.checkConsistency(stream);
            StreamStep.checkLimits(found);
        }
        unsureUpTo = facts.wasSetForward ? Long.MAX_VALUE : unsureUpTo;
        String problem = history.isEmpty() ? null : problemOf(found, stream);
        problem = problem == null ? found.problemOfBatches(history) : problem;
        if (problem != null) {
            throw new AssertionError("Stream " + name + " after the crash: " + problem + "\nfound " + found.messages()
                    + "\nsafe was " + history.get(safe).messages() + "\nof " + safe + "/" + now() + "\nlast "
                    + last().messages());
        }
        phase = Phase.THERE;
        unsureUpTo = Math.min(unsureUpTo, found.last());
        hasLostMessages |= found.messages().isEmpty() && found.last() > 0; // also those of a refused batch
        Map<String, ConsumerEntry> there = new TreeMap<>();
        Objects.requireNonNull(present.consumers()).all().stream()
                .filter(each -> !isOfCopy(each))
                .forEach(each -> there.put(each.name(), each));
        for (ConsumerModel model : List.copyOf(consumers.values())) {
            recovered(model, there.remove(model.name), found, isReopened);
        }
        if (!there.isEmpty()) {
            throw new AssertionError("Consumers " + there.keySet() + " of " + name + " come from nowhere");
        }
        isInterrupted = false;
        storedOnce.forgetAfter(history.isEmpty() ? 0 : history.get(safe).last());
        removals.clear();
        StreamSnapshot beforeExpiry = history.isEmpty() ? found : found.withExpiredOf(last(), now(stream));
        history.clear();
        note(found);
        if (!beforeExpiry.equals(found)) { // a crash can undo what the start has removed, and the clock can go back
            history.add(0, beforeExpiry);
            lastComplete = now();
        }
        safe = 0;
    }

    private @Nullable String problemOf(StreamSnapshot found, Stream stream) {
        String problem = "no state";
        TrueTime now = now(stream);
        for (int i = history.size() - 1; i >= safe && problem != null; i--) {
            StreamSnapshot before = withConfigAhead(i, found.config());
            problem = found.problemBetween(before, history.get(Math.min(i + 1, now())), now);
            if (problem == null) {
                problem = step(before, found, now).problemOfMarkers();
            }
        }
        return problem != null && isInterrupted ? problemOfInterrupted(found, now) : problem;
    }

    /**
     * The recovery completes an interrupted change, and so may leave a state that nobody has seen. Still each acknowledged message is there
     * unless a rule has removed it, and none is back whose removal was answered.
     */
    private @Nullable String problemOfInterrupted(StreamSnapshot found, TrueTime now) {
        if (found.last() < history.get(safe).last()) {
            return "it ends at " + found.last();
        }
        StreamSnapshot answered = history.get(Math.min(safe, lastComplete));
        for (Map.Entry<Long, MessageView> message :
                found.messages().headMap(answered.last(), true).entrySet()) {
            if (!message.getValue().equals(answered.messages().get(message.getKey()))) {
                return "it has " + message;
            }
        }
        return history.subList(lastComplete, history.size()).stream()
                .map(before -> step(before, found, now).problemOfRemovals())
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    /**
     * On a full disk a checkpoint takes the place of the journal, and writes the configuration before the messages. A kill in between leaves
     * one that is ahead of them. Nothing is lost that was answered: the answers to all that wait for this checkpoint.
     */
    private StreamSnapshot withConfigAhead(int number, StreamConfig config) {
        StreamSnapshot state = history.get(number);
        boolean isAhead = facts.wasFull
                && history.subList(number, history.size()).stream()
                        .anyMatch(each -> each.config().equals(config));
        return isAhead ? state.with(config) : state;
    }

    private void recovered(
            ConsumerModel model, @Nullable ConsumerEntry consumer, StreamSnapshot found, boolean isReopened) {
        model.checkRecovered(name + " > " + model.name, consumer, found);
        if (consumer == null) {
            consumers.remove(model.name);
        } else {
            model.begin(consumer, isReopened);
        }
    }
}
