package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.model.MissCause;
import dev.natsbroker.broker.jetstream.model.MissCount;
import dev.natsbroker.broker.jetstream.rules.Extensions;
import dev.natsbroker.broker.jetstream.rules.LossRules;
import dev.natsbroker.broker.jetstream.store.KeptMessage;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.runtime.Timers;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Counts the messages that a consumer was due and will never acknowledge. Owned by the lane.
 *
 * <p>The counts are logged once for each write of the log, with the removals that have caused them, so that a crash keeps both or neither.
 */
final class Misses {

    /** The least number of removed messages whose late acks are recognized; as many as {@code max_ack_pending} if that is more. */
    private static final int IN_FLIGHT_MIN = 1_000;

    /** Losses are reported together after this time, which a busy client also has for its ack. */
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private static final class Tally {
        private long count;
        private long reported;

        /** Removed since the last delivery of a consumer that may be abandoned. */
        private long unconfirmed;

        private long firstNanos;
        private long lastNanos;
        /** What {@link #lastNanos} goes back to if all messages in flight are acknowledged. */
        private long lastCertainNanos;

        private int inFlight;
        private boolean hasGrown;
        private boolean hasGrownForCertain;
        private boolean isUnlogged;
    }

    private final ConsumerContext context;
    private final Map<MissCause, Tally> tallies = new EnumMap<>(MissCause.class);
    /** The counted messages that clients had when they were removed, and may still acknowledge. */
    private final NavigableMap<Long, Tally> inFlight = new TreeMap<>();

    private final Runnable logging = this::log;
    private boolean isLogDue;
    private boolean hasUnconfirmed;
    private long deliveriesAtUnconfirmed;
    private Timers.@Nullable Timer reporting;

    Misses(ConsumerContext context) {
        this.context = context;
        for (MissCount stored : context.state.missed()) {
            Tally tally = tallyOf(stored.cause());
            tally.count = stored.count();
            tally.reported = stored.count();
            tally.firstNanos = stored.firstNanos();
            tally.lastNanos = stored.lastNanos();
            tally.lastCertainNanos = stored.lastNanos();
        }
    }

    private Tally tallyOf(MissCause cause) {
        return tallies.computeIfAbsent(cause, first -> new Tally());
    }

    /** Counts messages that no client has. Nobody misses those of an abandoned consumer, so a disposable one first has to deliver again. */
    void add(MissCause cause, long messages) {
        if (cause == MissCause.MAX_DELIVER || !mayBeAbandoned()) {
            addConfirmed(cause, messages);
        } else if (messages > 0) {
            confirmIfRead();
            tallyOf(cause).unconfirmed += messages;
            hasUnconfirmed = true;
            deliveriesAtUnconfirmed = context.state.deliveredConsumer();
        }
    }

    /** A mirror or source leaves a consumer behind with each connection, and with each step of the search for its position. */
    private boolean mayBeAbandoned() {
        return LossRules.isDisposable(context.config()) || (context.config().direct() && !context.progress.hasClient());
    }

    /** Counts what was removed before the latest delivery. */
    void confirmIfRead() {
        if (hasUnconfirmed && context.state.deliveredConsumer() != deliveriesAtUnconfirmed) {
            hasUnconfirmed = false;
            tallies.forEach((cause, tally) -> {
                addConfirmed(cause, tally.unconfirmed);
                tally.unconfirmed = 0;
            });
        }
    }

    private void addConfirmed(MissCause cause, long messages) {
        if (messages > 0) {
            grow(cause, messages).hasGrownForCertain = true;
        }
    }

    private Tally grow(MissCause cause, long messages) {
        Tally tally = tallyOf(cause);
        tally.count += messages;
        tally.hasGrown = true;
        changed(tally);
        if (reporting == null) {
            reporting = context.timers.after(REPORT_NANOS, this::report);
        }
        return tally;
    }

    /** Counts a tracked message that is about to be given up. An exhausted one is counted already, and a redriven one has a dead letter. */
    void addTracked(int entry, MissCause cause) {
        PendingMessages pending = context.state.pending();
        long sequence = pending.sequence(entry);
        KeptMessage kept = context.state.kept(sequence);
        if (!pending.isPending(entry) || (kept != null && kept.deadLetter() != null)) {
            return;
        }
        if (cause == MissCause.MAX_DELIVER || !pending.awaitsAck(entry)) {
            add(cause, 1);
            return;
        }
        if (!LossRules.isDisposable(context.config()) || context.progress.hasClient()) {
            addInFlight(sequence, cause);
        }
    }

    private void addInFlight(long sequence, MissCause cause) {
        Tally tally = grow(cause, 1);
        tally.inFlight++;
        inFlight.put(sequence, tally);
        if (inFlight.size() > Math.max(IN_FLIGHT_MIN, context.maxAckPending())) {
            Tally oldest = Objects.requireNonNull(inFlight.pollFirstEntry()).getValue();
            oldest.inFlight--;
            oldest.lastCertainNanos = oldest.lastNanos;
        }
    }

    /** Takes back the messages in a range, both inclusive, that clients have finished after their removal. */
    void acknowledged(long from, long to) {
        if (inFlight.isEmpty() || from > to) {
            return;
        }
        Map<Long, Tally> finished = inFlight.subMap(from, true, to, true);
        for (Tally tally : finished.values()) {
            tally.count--;
            if (--tally.inFlight == 0) {
                tally.hasGrown = tally.hasGrownForCertain;
                tally.lastNanos = tally.lastCertainNanos;
            }
            changed(tally);
        }
        finished.clear();
    }

    /** Takes back an exhausted message that a client has finished after all, or has stored a dead letter of. */
    void exhaustedAcknowledged() {
        Tally tally = tallies.get(MissCause.MAX_DELIVER);
        if (tally != null && tally.count > 0) { // an earlier release has not counted it
            tally.count--;
            changed(tally);
        }
    }

    /** Takes back the exhausted messages that a reset delivers again. */
    void deliveredAgainFrom(long sequence) {
        PendingMessages pending = context.state.pending();
        for (int entry = 0; entry < pending.limit(); entry++) {
            boolean isExhausted = pending.isUsed(entry) && !pending.isPending(entry);
            if (isExhausted && pending.sequence(entry) >= sequence) {
                exhaustedAcknowledged();
            }
        }
    }

    private void changed(Tally tally) {
        tally.reported = Math.min(tally.reported, tally.count);
        tally.isUnlogged = true;
        if (!isLogDue) {
            isLogDue = true;
            context.stream.services().commits().logInSameBlock(logging);
        }
    }

    /** Passes the losses since the last call to the server's counts of refusals. */
    void report() {
        context.timers.cancel(reporting);
        reporting = null;
        tallies.forEach((cause, tally) -> {
            if (tally.count > tally.reported && LossRules.isLoss(context.streamName, context.config(), cause)) {
                report(cause, tally.count - tally.reported);
            }
            tally.reported = tally.count;
        });
    }

    private void report(MissCause cause, long messages) {
        boolean isGivenUp = cause == MissCause.MAX_DELIVER;
        String silence = Extensions.SILENCE
                + (isGivenUp ? "consumer_gave_up" : context.config().direct() ? "source_missed" : "consumer_missed");
        boolean isSilenced = context.config().metadata().containsKey(silence)
                || context.stream.config().metadata().containsKey(silence);
        RefusalCause refusal = isGivenUp ? RefusalCause.MESSAGE_GIVEN_UP : RefusalCause.MESSAGE_MISSED;
        context.refused(
                isSilenced ? Level.DEBUG : Level.WARN,
                refusal,
                refusal.describe(messages) + " (" + cause.label() + ')',
                messages);
    }

    /** Dates and logs what has changed. */
    void log() {
        isLogDue = false;
        if (tallies.isEmpty()) {
            return;
        }
        date();
        if (context.isOpen && !context.consumerStore.hasFailed()) {
            tallies.forEach((cause, tally) -> {
                if (tally.isUnlogged) {
                    tally.isUnlogged = false;
                    context.state.missed(countOf(cause, tally));
                }
            });
            context.state.log(context.consumerStore);
        }
    }

    /** The clock is read once for many messages. */
    private void date() {
        long now = context.clock.epochNanos();
        for (Tally tally : tallies.values()) {
            tally.lastNanos = tally.hasGrown ? now : tally.lastNanos;
            tally.lastCertainNanos = tally.hasGrownForCertain ? now : tally.lastCertainNanos;
            tally.firstNanos = tally.count == 0 ? 0 : tally.firstNanos == 0 ? now : tally.firstNanos;
            tally.hasGrown = false;
            tally.hasGrownForCertain = false;
        }
    }

    List<MissCount> counts() {
        date();
        return tallies.entrySet().stream()
                .map(each -> countOf(each.getKey(), each.getValue()))
                .toList();
    }

    private static MissCount countOf(MissCause cause, Tally tally) {
        return new MissCount(cause, tally.count, tally.firstNanos, Math.max(tally.firstNanos, tally.lastNanos));
    }
}
