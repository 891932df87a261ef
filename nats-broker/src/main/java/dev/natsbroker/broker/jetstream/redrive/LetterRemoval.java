package dev.natsbroker.broker.jetstream.redrive;

import dev.natsbroker.broker.jetstream.consumer.DeadLetter;
import dev.natsbroker.broker.jetstream.consumer.RedriveOffer;
import dev.natsbroker.broker.jetstream.consumer.RedriveOutcome;
import dev.natsbroker.broker.jetstream.store.MissingMessageException;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.operation.OperationState;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Removes redriven dead letters once their messages are acknowledged or have a newer dead letter. One whose consumer has lost the message, by
 * its deletion for example, or cannot store a newer one, stays for another redrive. Owned by the lane of the dead letter stream.
 *
 * <p>Only the range of these dead letters is stored. After a restart it asks about all in that range. It never ends, and so is not listed
 * as an operation.
 */
final class LetterRemoval {
    private enum State implements OperationState<State> {
        /** No dead letter waits. */
        IDLE,
        /** The consumers are asked, page by page. */
        ASKING,
        /** Between two passes. */
        SLEEPING;

        @Override
        public Set<State> successors() {
            return this == ASKING ? Set.of(ASKING, SLEEPING, IDLE) : Set.of(ASKING);
        }
    }

    /** @param clientId the id of a dead letter that a client has written; otherwise empty */
    private record Watched(OfferRound.Addressed inquiry, List<Long> sequences, String clientId) {}

    private static final int INQUIRIES_MAX = 1_024;

    private final Stream stream;
    private final RedriveNote note;
    private final OfferRound offers;
    private final Pacer pacer;
    private final NavigableMap<Long, Watched> watched = new TreeMap<>();

    /** What is left to read of the stored range. */
    private RedriveNote.@Nullable Range unread;

    private State state = State.IDLE;
    private long askedUpTo;
    private boolean hasProgressed;

    LetterRemoval(Stream stream, RedriveNote note, OfferRound offers) {
        this.stream = stream;
        this.note = note;
        this.offers = offers;
        this.pacer = new Pacer(stream, this::askPage);
        this.unread = note.unacknowledged();
    }

    /** Continues from the note. */
    void resume() {
        if (unread != null) {
            pacer.after(0);
        }
    }

    /** The number of redriven dead letters whose messages are not known to be settled. */
    int waitingCount() {
        return watched.size();
    }

    /** Whether the consumer has taken the message of this dead letter, and is not known to have settled or lost it. */
    boolean isWaiting(StoredLetter letter) {
        return watched.containsKey(letter.sequence());
    }

    /** Adds dead letters whose consumers have taken the message. */
    void watch(List<StoredLetter> letters) {
        if (!letters.isEmpty()) {
            letters.forEach(this::add);
            save();
            hasProgressed = true;
            if (state != State.ASKING) {
                pacer.after(0);
            }
        }
    }

    private boolean mayDelete() {
        return !stream.config().denyDelete() && !stream.config().sealed();
    }

    private void add(StoredLetter stored) {
        DeadLetter letter = stored.letter();
        var inquiry = new OfferRound.Addressed(
                stored.sequence(),
                letter.stream(),
                RedriveOffer.inquiry(letter.consumer(), stored.digest(), stored.timeNanos()));
        watched.put(
                stored.sequence(), new Watched(inquiry, stored.sequences(), letter.isByClient() ? letter.id() : ""));
    }

    private void askPage() {
        state = state.to(State.ASKING);
        RedriveNote.Range range = unread;
        Map<Long, Watched> page;
        try {
            page = range == null
                    ? watched.tailMap(askedUpTo, false)
                    : stream.store().query(() -> read(range));
        } catch (MissingMessageException e) {
            pacer.backOff(false);
            return;
        }
        offers.send(
                page.values().stream().limit(INQUIRIES_MAX).map(this::inquiryOf).toList(), this::answered);
    }

    /** A consumer may give up its copy for a dead letter that is still stored. */
    private OfferRound.Addressed inquiryOf(Watched letter) {
        OfferRound.Addressed inquiry = letter.inquiry;
        return letter.sequences.stream().allMatch(stream.store()::has)
                ? inquiry
                : new OfferRound.Addressed(
                        inquiry.sequence(),
                        inquiry.origin(),
                        RedriveOffer.inquiry(
                                inquiry.offer().consumer(), inquiry.offer().digest(), 0));
    }

    private Map<Long, Watched> read(RedriveNote.Range range) {
        StoredLetter.Page page = StoredLetter.Page.NONE.next(
                stream.store(), SubjectFilter.ALL, range.from(), range.to(), StoredLetter.Page.LETTERS_MAX, Set.of());
        unread = page.end() > range.to() ? null : new RedriveNote.Range(page.end(), range.to());
        page.letters().values().stream()
                .filter(stored -> stored.defect() == null)
                .forEach(this::add);
        return watched.subMap(range.from(), page.end());
    }

    private void answered(SortedMap<Long, RedriveOutcome> outcomes) {
        if (!pacer.mayWork()) {
            return;
        }
        outcomes.forEach(this::apply);
        save();
        askedUpTo = outcomes.isEmpty() ? askedUpTo : outcomes.lastKey();
        if (unread != null || watched.higherKey(askedUpTo) != null) {
            pacer.after(0);
            return;
        }
        askedUpTo = 0;
        state = state.to(watched.isEmpty() ? State.IDLE : State.SLEEPING);
        if (state == State.SLEEPING) {
            pacer.backOff(hasProgressed);
        }
        hasProgressed = false;
    }

    private void apply(long sequence, RedriveOutcome outcome) {
        boolean isSettled = outcome.kind() == RedriveOutcome.Kind.SETTLED;
        if (isSettled || outcome.kind() == RedriveOutcome.Kind.SKIPPED) {
            Watched letter = Objects.requireNonNull(watched.remove(sequence));
            hasProgressed = true;
            if (mayDelete() && (isSettled || isWrittenAgain(letter))) {
                // The first part goes last: without it nothing would find the others after a crash.
                letter.sequences.stream()
                        .sorted(Comparator.reverseOrder())
                        .filter(stream.store()::has)
                        .forEach(part -> stream.operations().delete(part, false));
            }
        }
    }

    /** A client gives the next dead letter of a message the same id, so the stream may have taken it for a duplicate of this one. */
    private boolean isWrittenAgain(Watched letter) {
        byte[] id = letter.clientId.getBytes(StandardCharsets.UTF_8);
        long latest = id.length == 0 ? 0 : stream.store().ids().find(id, 0, id.length);
        StoredLetter again = latest > letter.inquiry.sequence() ? StoredLetter.read(stream.store(), latest) : null;
        return again != null
                && again.defect() == null
                && again.digest().equals(letter.inquiry.offer().digest());
    }

    private void save() {
        LongSummaryStatistics ends = new LongSummaryStatistics();
        if (!watched.isEmpty()) {
            ends.accept(watched.firstKey());
            ends.accept(watched.lastKey());
        }
        if (unread != null) {
            ends.accept(unread.from());
            ends.accept(unread.to());
        }
        note.unacknowledged(ends.getCount() == 0 ? null : new RedriveNote.Range(ends.getMin(), ends.getMax()));
    }
}
