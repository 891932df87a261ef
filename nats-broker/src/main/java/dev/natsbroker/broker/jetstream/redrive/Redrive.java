package dev.natsbroker.broker.jetstream.redrive;

import dev.natsbroker.broker.jetstream.consumer.DeadLetter;
import dev.natsbroker.broker.jetstream.consumer.RedriveOffer;
import dev.natsbroker.broker.jetstream.consumer.RedriveOutcome;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.store.ReadableStore;
import dev.natsbroker.broker.jetstream.store.SubjectFilter;
import dev.natsbroker.broker.jetstream.stream.Stream;
import dev.natsbroker.broker.operation.Operation;
import dev.natsbroker.broker.operation.OperationState;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * One redrive: offers the selected dead letters to their consumers, oldest first. Owned by the lane of their stream.
 *
 * <p>Its progress is stored after each page. A restart or a new leader continues in {@link State#PACING}, and repeats at most that page, which
 * the consumers recognize. It has no deadline: it waits for a consumer until it is cancelled.
 */
final class Redrive extends Operation<Redrive.State> {
    /** The states, and in {@link #successors} all transitions. */
    enum State implements OperationState<State> {
        /** The next page is due when the rate allows it. */
        PACING,
        /** A page is with the consumers. */
        OFFERING,
        /** A consumer has no room, or cannot be reached. */
        WAITING,
        /** Cancelled, but the answers to a page are still to be counted. */
        CANCELLING,
        /** Every dead letter was taken or skipped. */
        DONE,
        /** The remaining dead letters stay. */
        CANCELLED;

        @Override
        public Set<State> successors() {
            return switch (this) {
                case PACING, WAITING -> Set.of(OFFERING, CANCELLED);
                case OFFERING -> Set.of(PACING, WAITING, DONE, CANCELLING);
                case CANCELLING -> Set.of(CANCELLED);
                case DONE, CANCELLED -> Set.of();
            };
        }

        /** The name in the API and in the note. */
        String shown() {
            return isFinal() ? name().toLowerCase(Locale.ROOT) : "running";
        }

        static State ofShown(String shown) {
            return Arrays.stream(values())
                    .filter(state -> state.shown().equals(shown))
                    .findFirst()
                    .orElse(CANCELLED);
        }
    }

    private static final int PAGES_PER_SECOND = 20;

    private final Stream stream;
    private final RedriveNote note;
    private final OfferRound offers;
    private final LetterRemoval removal;
    private final RedriveSelection selection;
    private final SubjectFilter filter;
    private final Pacer pacer;
    private final NavigableSet<Long> ahead;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private StoredLetter.Page page = StoredLetter.Page.NONE;
    private long next;
    private long redriven;
    private long repeated;
    private long skipped;
    private long remaining;
    private String lastSkip;
    private String obstacle = "";

    Redrive(Stream stream, RedriveNote note, OfferRound offers, LetterRemoval removal, RedriveNote.Progress progress) {
        super(
                stream.services().lane().operations(),
                stream.services().clock()::nanoTime,
                "redrive",
                stream.host().account(),
                stream.config().name(),
                State.ofShown(progress.state()));
        this.stream = stream;
        this.note = note;
        this.offers = offers;
        this.removal = removal;
        this.selection = progress.selection();
        this.filter = SubjectFilter.of(selection.filter());
        this.pacer = new Pacer(stream, this::offerPage);
        this.ahead = new TreeSet<>(progress.ahead());
        this.next = progress.next();
        this.redriven = progress.redriven();
        this.repeated = progress.repeated();
        this.skipped = progress.skipped();
        this.remaining = progress.remaining();
        this.lastSkip = progress.lastSkip();
    }

    /** The progress of a new redrive. Its end is fixed, so that a message that fails again is not redriven again. */
    static RedriveNote.Progress begin(Stream stream, RedriveSelection wanted) {
        RedriveSelection selection = wanted.upTo(stream.committed());
        ReadableStore store = stream.store();
        SubjectFilter filter = SubjectFilter.of(selection.filter());
        long beyond = selection.to() < store.lastSequence()
                ? store.query(() -> store.countMatching(filter, selection.to() + 1))
                : 0;
        long count = selection.from() > selection.to()
                ? 0
                : store.query(() -> store.countMatching(filter, selection.from())) - beyond;
        return new RedriveNote.Progress(
                State.PACING.shown(), selection, selection.from(), List.of(), 0, 0, 0, count, "");
    }

    /** Starts or continues, unless it has ended. */
    void run() {
        if (!hasEnded()) {
            save();
            start();
            log("runs from sequence " + next + " to " + selection.to());
            pacer.after(0);
        }
    }

    /** Completes when the counts are final. */
    CompletableFuture<Void> cancel() {
        if (state() == State.OFFERING) {
            moveTo(State.CANCELLING);
        } else if (state() == State.PACING || state() == State.WAITING) {
            moveTo(State.CANCELLED);
        }
        return hasEnded() ? CompletableFuture.completedFuture(null) : ended;
    }

    @Override
    protected String awaited(State state) {
        return switch (state) {
            case PACING -> "its rate";
            case WAITING -> "a consumer: " + obstacle;
            case OFFERING, CANCELLING, DONE, CANCELLED -> "the answers of the consumers";
        };
    }

    RedriveStatus report() {
        String reason = obstacle.isEmpty() ? lastSkip : "waiting: " + obstacle;
        return new RedriveStatus(
                state().shown(), redriven, repeated, skipped, remaining, removal.waitingCount(), reason);
    }

    private void offerPage() {
        long most = selection.rate() == 0
                ? StoredLetter.Page.LETTERS_MAX
                : Math.min(StoredLetter.Page.LETTERS_MAX, 1 + selection.rate() / PAGES_PER_SECOND);
        if (!stream.store()
                .attempt(() -> page = page.next(stream.store(), filter, next, selection.to(), most, ahead))) {
            pacer.backOff(false);
            return;
        }
        long begun = stream.services().clock().nanoTime();
        moveTo(State.OFFERING);
        offers.send(
                page.letters().values().stream()
                        .filter(stored -> stored.defect() == null)
                        .map(this::offerOf)
                        .toList(),
                outcomes -> answered(outcomes, begun));
    }

    private OfferRound.Addressed offerOf(StoredLetter stored) {
        DeadLetter letter = stored.letter();
        boolean isTrusted = selection.trusts(letter.subject());
        return new OfferRound.Addressed(
                stored.sequence(),
                letter.stream(),
                new RedriveOffer(letter.consumer(), stored.digest(), letter, stored.timeNanos(), isTrusted));
    }

    private void answered(Map<Long, RedriveOutcome> outcomes, long begun) {
        if (!pacer.mayWork()) {
            ended.completeExceptionally(JetStreamError.CLUSTER_NOT_AVAILABLE.toException());
            return;
        }
        long before = redriven;
        count(outcomes);
        if (state() == State.CANCELLING) {
            moveTo(State.CANCELLED);
        } else if (next > selection.to()) {
            remaining = 0; // the stream's limits may have removed some
            moveTo(State.DONE);
        } else {
            moveTo(obstacle.isEmpty() ? State.PACING : State.WAITING);
            save();
            pause(redriven - before, begun);
        }
    }

    /** Counts the outcomes, and advances to the first dead letter that has to wait. */
    private void count(Map<Long, RedriveOutcome> outcomes) {
        obstacle = "";
        next = page.end();
        List<StoredLetter> taken = new ArrayList<>();
        for (StoredLetter stored : page.letters().descendingMap().values()) {
            RedriveOutcome outcome = stored.defect() == null
                    ? Objects.requireNonNull(outcomes.get(stored.sequence()))
                    : RedriveOutcome.skipped(stored.defect());
            switch (outcome.kind()) {
                case WAITING -> {
                    next = stored.sequence();
                    obstacle = outcome.reason();
                    continue;
                }
                case SKIPPED -> {
                    skipped++;
                    lastSkip = "skipped message " + stored.sequence() + ": " + outcome.reason()
                            + adviceOn(stored.letter());
                }
                case TAKEN, SETTLED -> taken.add(stored);
            }
            ahead.addAll(stored.sequences());
            remaining = Math.max(0, remaining - stored.sequences().size());
        }
        ahead.headSet(next).clear();
        redriven += taken.size();
        repeated += taken.stream().filter(removal::isWaiting).count();
        removal.watch(taken);
    }

    private String adviceOn(DeadLetter skippedLetter) {
        return skippedLetter.isForeignTo(stream.host())
                ? ". It comes from " + skippedLetter.describeOrigin()
                        + ", and a redrive stays in its account and domain: source it into a stream there, and redrive that"
                : "";
    }

    private void pause(long taken, long begun) {
        long due = selection.rate() == 0 || remaining == 0 ? 0 : taken * TimeUnit.SECONDS.toNanos(1) / selection.rate();
        long left = begun + due - stream.services().clock().nanoTime();
        if (state() == State.WAITING && left <= 0) {
            pacer.backOff(taken > 0);
        } else {
            pacer.after(left);
        }
    }

    @Override
    protected void cleanUp() {
        pacer.cancel();
        page = StoredLetter.Page.NONE;
        obstacle = "";
        save();
        log("is " + state().shown() + ": " + redriven + " redriven, " + skipped + " skipped, " + remaining
                + " remaining");
        ended.complete(null);
    }

    private void save() {
        note.progress(new RedriveNote.Progress(
                state().shown(),
                selection,
                next,
                List.copyOf(ahead),
                redriven,
                repeated,
                skipped,
                remaining,
                lastSkip));
    }

    private void log(String text) {
        String name = stream.host().account() + " > " + stream.config().name();
        stream.services().log().info("JetStream redrive of stream '" + name + "' " + text);
    }
}
