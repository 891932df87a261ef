package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.model.AckPolicy;
import dev.natsbroker.broker.jetstream.model.MissCause;
import dev.natsbroker.broker.jetstream.model.StarterSigns;
import dev.natsbroker.broker.jetstream.store.ConsumerState;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.GoJsonException;
import dev.natsbroker.broker.message.BulkAck;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.refusal.RefusalCause;
import dev.natsbroker.broker.runtime.ServerLog.Level;
import dev.natsbroker.broker.subject.Subjects;
import dev.natsbroker.broker.text.GoDuration;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.IntStream;

/** Processes all kinds of acknowledgements. Owned by the lane. */
final class AckTracker {
    /** Receives the pull request that may come with an acknowledgement. */
    interface NextTaker {
        /** The request is in the buffer of {@code message}. */
        void next(Message message, int offset, int length);
    }

    private static final long[] NOTHING = {};
    private static final byte[] ACK = AsciiBuffer.of("+ACK");
    private static final byte[] OK = AsciiBuffer.of("+OK");
    private static final byte[] NEXT = AsciiBuffer.of("+NXT");
    private static final byte[] NAK = AsciiBuffer.of("-NAK");
    private static final byte[] PROGRESS = AsciiBuffer.of("+WPI");
    private static final byte[] TERM = AsciiBuffer.of("+TERM");

    private record NakOptions(long delayNanos) {}

    private final ConsumerContext context;
    private final ConsumerExtensions extensions;
    private final ConsumerState state;
    private final PendingMessages pending;
    private final Redelivery redelivery;
    private final ConsumerAdvisories advisories;
    private final AckCheck check;
    private final UnloggedDeliveries unlogged;
    private final DoubleAcks answers;
    private final NextTaker requests;
    private final AckReply reply = new AckReply();
    private final AckRanges ranges = new AckRanges();
    private int samplePercent;
    private boolean hasAcked;

    /** Whether the ack in {@link #reply} is known to be for this consumer's message. If not, it acknowledges nothing. */
    private boolean isOwn;

    AckTracker(
            ConsumerContext context,
            ConsumerExtensions extensions,
            Redelivery redelivery,
            ConsumerAdvisories advisories,
            AckCheck check,
            UnloggedDeliveries unlogged,
            DoubleAcks answers,
            NextTaker requests) {
        this.context = context;
        this.extensions = extensions;
        this.state = context.state;
        this.pending = state.pending();
        this.redelivery = redelivery;
        this.advisories = advisories;
        this.check = check;
        this.unlogged = unlogged;
        this.answers = answers;
        this.requests = requests;
        configured();
    }

    /** Applies a changed configuration. */
    void configured() {
        String frequency = context.config().sampleFrequency();
        String digits = frequency.endsWith("%") ? frequency.substring(0, frequency.length() - 1) : frequency;
        try {
            samplePercent = digits.isEmpty() ? 0 : Integer.parseInt(digits);
        } catch (NumberFormatException e) {
            samplePercent = 0;
        }
    }

    /** Called at the end of a batch: records the current time for the acks in it. */
    void settle() {
        if (hasAcked) {
            hasAcked = false;
            context.progress.clientWorks(context.clock.nanoTime());
            context.state.ackedAt(context.clock.epochNanos());
        }
    }

    /** Pending messages were removed from the stream, which counts as acknowledging them. */
    void removed() {
        context.state.ackedAt(context.clock.epochNanos());
    }

    /** Processes one ack; returns false if it is malformed, or for another consumer of the same name. */
    boolean take(Message message) {
        byte[] bytes = message.buffer();
        if (!reply.read(bytes, message.subjectOffset(), message.subjectLength())) {
            return false;
        }
        int offset = message.bodyOffset() + message.headersLength();
        int length = message.bodyLength() - message.headersLength();
        if (message.hasReply()
                && unlogged.mayLack(reply.streamSequence)
                && !context.store.attempt(() -> recordDelivery(message, offset, length))) {
            return false;
        }
        AckCheck.Verdict verdict = check.verdictOn(reply, message.hasReply());
        if (verdict == AckCheck.Verdict.FOREIGN || verdict == AckCheck.Verdict.UNREADABLE) {
            return false;
        }
        isOwn = verdict == AckCheck.Verdict.OWN;
        boolean answer = true;
        if (isPlain(bytes, offset, length)) {
            answer = acknowledge(reply.streamSequence, reply.consumerSequence, true);
        } else if (BulkAck.isOne(message)) {
            answer = acknowledgeRanges(bytes, offset + BulkAck.RANGES_AT, length - BulkAck.RANGES_AT);
        } else if (startsWith(NEXT, bytes, offset, length)) {
            acknowledge(reply.streamSequence, reply.consumerSequence, true);
            int skipped = NEXT.length;
            requests.next(message, offset + skipped, length - skipped);
            answer = false;
        } else if (startsWith(NAK, bytes, offset, length)) {
            nak(text(bytes, offset + NAK.length, length - NAK.length));
        } else if (equals(PROGRESS, bytes, offset, length)) {
            progress();
        } else if (startsWith(TERM, bytes, offset, length)) {
            answer = terminate(text(bytes, offset + TERM.length, length - TERM.length));
        }
        if (answer && message.hasReply()) {
            answers.add(bytes, message.replyOffset(), message.replyLength());
        }
        return true;
    }

    private static boolean isPlain(byte[] bytes, int offset, int length) {
        return length == 0 || equals(ACK, bytes, offset, length) || equals(OK, bytes, offset, length);
    }

    /** Only for an ack whose sender waits for its confirmation. Any other may be ignored, like one that is lost. */
    private void recordDelivery(Message message, int offset, int length) {
        byte[] bytes = message.buffer();
        if (!unlogged.isProvedBy(reply)) {
            return;
        }
        if (isPlain(bytes, offset, length) || startsWith(TERM, bytes, offset, length)) {
            unlogged.record(reply.streamSequence, reply.streamSequence, reply);
        } else if (BulkAck.isOne(message)
                && ranges.open(bytes, offset + BulkAck.RANGES_AT, length - BulkAck.RANGES_AT) == reply.streamSequence) {
            while (ranges.next(bytes)) {
                unlogged.record(ranges.from, ranges.to, reply);
            }
        }
    }

    /** Acknowledges a message; returns whether the ack may be confirmed, which it is not for a message that was never delivered. */
    private boolean acknowledge(long sequence, long consumerSequence, boolean hasSucceeded) {
        AckPolicy policy = context.config().ackPolicy();
        if (sequence >= context.cursor.position() || policy == AckPolicy.NONE) {
            return false;
        }
        context.misses.acknowledged(policy == AckPolicy.EXPLICIT ? sequence : 0, sequence);
        if (policy == AckPolicy.EXPLICIT) {
            return acknowledgeOne(sequence, hasSucceeded);
        } else if (!isOwn) {
            return sequence < pending.firstSequence();
        } else if (sequence > state.floorStream()) {
            acknowledgeAll(sequence, consumerSequence);
            if (hasSucceeded) {
                context.progress.succeeded();
            }
        }
        return true;
    }

    /** Acknowledges ranges that end with the message of the ack subject; returns whether each single ack would be confirmed. */
    private boolean acknowledgeRanges(byte[] text, int offset, int length) {
        long last = ranges.open(text, offset, length);
        if (last != reply.streamSequence) {
            return false;
        }
        boolean answer = true;
        // Under policy all, the last ack includes the others.
        while (context.config().ackPolicy() == AckPolicy.EXPLICIT && ranges.next(text)) {
            answer &= acknowledgeTracked(ranges.from, Math.min(ranges.to, last - 1));
        }
        boolean isLastConfirmed = acknowledge(last, reply.consumerSequence, true);
        return answer && isLastConfirmed;
    }

    /** A sequence that is not tracked costs one lookup at most, because a short text can name many. */
    private boolean acknowledgeTracked(long from, long to) {
        boolean answer = true;
        long end = Math.min(to, context.cursor.position() - 1);
        context.misses.acknowledged(from, end);
        long sequence = pending.exhaustedCount() > 0 ? from : Math.max(from, pending.firstSequence());
        while (sequence <= end) {
            long count = acknowledgeInRun(sequence, end);
            if (count == 0 && pending.find(sequence) != PendingMessages.NONE) {
                answer &= acknowledgeOne(sequence, true);
            }
            sequence += Math.max(1, count);
        }
        return answer;
    }

    /** Acknowledges the beginning of a range if that needs no entries; returns the number of its messages. */
    private long acknowledgeInRun(long from, long to) {
        long count = isOwn && samplePercent == 0 && context.isKeptByLimits() ? state.ackRun(from, to) : 0;
        if (count > 0) {
            context.progress.succeeded(count);
            hasAcked = true;
        }
        return count;
    }

    private boolean acknowledgeOne(long sequence, boolean hasSucceeded) {
        if (hasSucceeded && acknowledgeInRun(sequence, sequence) > 0) {
            return true;
        }
        int entry = pending.find(sequence);
        if (entry == PendingMessages.NONE) {
            if (isOwn) {
                return context.store.attempt(
                        () -> context.doneAgain(sequence, reply.isHandMade() ? 0 : reply.timeNanos));
            }
            return true;
        }
        if (!isOwn || isUndelivered(entry) || pending.isDead(entry)) {
            return false; // too early, or too late: its dead letter may be stored already
        }
        if (hasSucceeded && pending.isPending(entry)) {
            sample(entry);
            context.progress.succeeded();
        } else if (!pending.isPending(entry)) {
            context.misses.exhaustedAcknowledged();
        }
        boolean releases = context.releasesStored(sequence);
        context.settle(entry);
        hasAcked = true;
        if (releases) {
            context.done(sequence);
        }
        return true;
    }

    /** Another subscriber, or an earlier delivery, may have got a withheld message; its own ack subject proves that. */
    private boolean isUndelivered(int entry) {
        long sequence = pending.sequence(entry);
        return pending.isDeferred(entry)
                && !(context.withheld.isWaiting(sequence) && sequence == reply.streamSequence && !reply.isHandMade());
    }

    private void sample(int entry) {
        if (samplePercent > 0 && (samplePercent >= 100 || context.random.nextInt(100) <= samplePercent)) {
            boolean isOfSubject = pending.sequence(entry) == reply.streamSequence;
            advisories.acknowledged(
                    isOfSubject ? reply.consumerSequence : pending.consumerSequence(entry),
                    pending.sequence(entry),
                    context.pendingClock.now() - pending.time(entry),
                    isOfSubject ? reply.deliveries : pending.deliveries(entry));
        }
    }

    /** Acknowledges everything up to a message: the one acked under policy {@code all}, or the last one before a flow control reply. */
    void acknowledgeAll(long sequence, long consumerSequence) {
        if (pending.deferredCount() > 0 || !context.withheld.isEmpty()) {
            acknowledgeAllButWithheld(sequence, consumerSequence);
            return;
        }
        long[] done = context.isKeptByLimits() ? NOTHING : pendingUpTo(sequence);
        context.misses.acknowledged(0, sequence);
        state.ackAll(sequence, floorAfter(sequence, consumerSequence));
        hasAcked = true;
        for (long each : done) {
            context.done(each);
        }
    }

    /** A redelivery has a higher consumer sequence than the later messages that stay pending, which the floor must not pass. */
    private long floorAfter(long sequence, long consumerSequence) {
        if (sequence >= state.deliveredStream()) {
            return state.deliveredConsumer();
        }
        int entry = pending.first();
        while (entry != PendingMessages.NONE && pending.sequence(entry) <= sequence) {
            entry = pending.next(entry);
        }
        return entry == PendingMessages.NONE
                ? consumerSequence
                : Math.min(consumerSequence, pending.consumerSequence(entry) - 1);
    }

    private void acknowledgeAllButWithheld(long upTo, long consumerSequence) {
        for (long sequence : pendingUpTo(upTo)) {
            int entry = pending.find(sequence);
            if (entry != PendingMessages.NONE
                    && !isUndelivered(entry)
                    && !context.withheld.wasSentAfter(sequence, consumerSequence)) {
                context.misses.acknowledged(sequence, sequence);
                state.ack(entry);
                hasAcked = true;
                context.done(sequence);
            }
        }
    }

    private long[] pendingUpTo(long sequence) {
        long[] found = new long[pending.pendingCount()];
        int count = 0;
        for (int entry = pending.first();
                entry != PendingMessages.NONE && pending.sequence(entry) <= sequence;
                entry = pending.next(entry)) {
            found[count++] = pending.sequence(entry);
        }
        return Arrays.copyOf(found, count);
    }

    private void nak(String argument) {
        int entry = pending.find(reply.streamSequence);
        boolean isKnown = reply.consumerSequence > state.floorConsumer()
                && reply.consumerSequence <= state.deliveredConsumer()
                && entry != PendingMessages.NONE
                && pending.awaitsAck(entry);
        if (isKnown) {
            advisories.naked(reply.consumerSequence, reply.streamSequence, reply.deliveries);
            context.progress.givenBack(pending.deliveries(entry));
            redelivery.nak(entry, delay(argument));
        }
    }

    /** Parses a nak delay; a malformed value counts as no delay. */
    private long delay(String argument) {
        try {
            if (argument.startsWith("{")) {
                return GoJson.read(argument.getBytes(StandardCharsets.UTF_8), NakOptions.class).delayNanos;
            }
            return argument.isEmpty() ? 0 : GoDuration.parse(argument).toNanos();
        } catch (GoJsonException | IllegalArgumentException e) {
            context.refused(
                    Level.WARN, RefusalCause.REQUEST_FAILED, "bad NAK delay value: " + Subjects.quote(argument));
            return 0;
        }
    }

    private void progress() {
        int entry = pending.find(reply.streamSequence);
        if (entry != PendingMessages.NONE && pending.awaitsAck(entry)) {
            state.progress(entry, context.pendingClock.now());
            long now = context.clock.nanoTime();
            redelivery.delivered(pending.deliveries(entry), now);
            context.progress.clientWorks(now);
        }
    }

    private boolean terminate(String reason) {
        int entry = pending.find(reply.streamSequence);
        if (entry != PendingMessages.NONE && pending.awaitsAck(entry)) {
            context.progress.failed();
        }
        String discarded = state.isExtended() ? TermReason.ofDiscard(reason) : null;
        String shown = discarded == null ? reason : discarded;
        boolean answer = (discarded == null && becomesDeadLetter(reason)) || discard(shown);
        advisories.terminated(reply.consumerSequence, reply.streamSequence, reply.deliveries, shown);
        return answer;
    }

    private boolean discard(String reason) {
        if (reason.startsWith(StarterSigns.DEAD_LETTER_REASON_PREFIX)) {
            hasAcked |= extensions.terminatedWithDeadLetter(reply.streamSequence);
        }
        return acknowledge(reply.streamSequence, reply.consumerSequence, false);
    }

    private boolean becomesDeadLetter(String reason) {
        int entry = state.isExtended() ? pending.find(reply.streamSequence) : PendingMessages.NONE;
        return entry != PendingMessages.NONE
                && (pending.isDead(entry)
                        || pending.awaitsAck(entry) && extensions.deadLetter(entry, TermReason.parse(reason)));
    }

    private static String text(byte[] bytes, int offset, int length) {
        return new String(bytes, offset, length, StandardCharsets.UTF_8).strip();
    }

    private static boolean equals(byte[] word, byte[] bytes, int offset, int length) {
        return word.length == length && startsWith(word, bytes, offset, length);
    }

    private static boolean startsWith(byte[] word, byte[] bytes, int offset, int length) {
        if (length < word.length) {
            return false;
        }
        for (int i = 0; i < word.length; i++) {
            if (bytes[offset + i] != word[i]) {
                return false;
            }
        }
        return true;
    }

    /** Acknowledges the pending messages up to {@code toSequence} that a purge has removed, unless the consumer has a copy. */
    void purged(long toSequence, MissCause cause) {
        // By sequence, so that the log does not depend on which handles the messages happen to have.
        long[] purged = IntStream.range(0, pending.limit())
                .filter(pending::isUsed)
                .mapToLong(pending::sequence)
                .filter(sequence -> sequence <= toSequence && !context.store.has(sequence))
                .sorted()
                .toArray();
        for (int i = purged.length - 1; i >= 0; i--) {
            purgedOne(purged[i], cause);
        }
    }

    /** The same for one message that a purge has removed. */
    void purgedOne(long sequence, MissCause cause) {
        int entry = pending.find(sequence);
        if (entry != PendingMessages.NONE) {
            dropPurged(entry, cause);
        }
    }

    private void dropPurged(int entry, MissCause cause) {
        if (state.kept(pending.sequence(entry)) == null) {
            context.misses.addTracked(entry, cause);
            context.drop(entry, "it was purged");
        }
    }
}
