package dev.natsbroker.broker.jetstream.consumer;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.store.DeadLetterState;
import dev.natsbroker.broker.jetstream.store.KeptMessage;
import dev.natsbroker.broker.jetstream.store.PendingMessages;
import dev.natsbroker.broker.jetstream.store.StoredMessage;
import dev.natsbroker.broker.json.GoJson;
import dev.natsbroker.broker.json.RawJson;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.OutboundMessage;
import dev.natsbroker.broker.message.Publisher;
import dev.natsbroker.broker.message.SizeNotice;
import dev.natsbroker.broker.message.Subscription;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Moves failed messages to their dead letter subject. The failure is made durable first, with a message id; the dead letter is then published
 * until a stream acknowledges it; only then is the original acknowledged. A later leader repeats the same id. Owned by the lane.
 */
final class DeadLetterWriter {
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);

    // No more is published while this much is unanswered.
    private static final int WINDOW = 256;
    private static final int WINDOW_BYTES = 4 << 20;

    private record Held(long sequence, DeadLetterState.Failure failure) {}

    /** @param earlier the digest of the dead letter from which the message was redriven; null if it was not */
    private record Attempt(Held held, UUID digest, @Nullable UUID earlier) {}

    private record Ack(@Nullable RawJson error, @Nullable String stream, long seq) {}

    private final ConsumerContext context;
    private final PendingMessages pending;
    private final Runnable schedule;
    private final ResettableTimer retry;
    private final StoredMessage message = new StoredMessage();
    private final List<Held> unlogged = new ArrayList<>();
    private final Queue<Held> due = new ArrayDeque<>();

    /** The published dead letters without an acknowledgement, by their reply subjects. */
    private final Map<String, Attempt> attempts = new LinkedHashMap<>();

    /** Those of them that were published since the last retry. */
    private final Map<String, Attempt> window = new LinkedHashMap<>();

    /** The reply subjects of redriven messages whose last attempt found no room, by the digests of their earlier dead letters. */
    private final Map<UUID, String> rejected = new HashMap<>();

    /** Why a connection has withheld dead letters since the last retry, by their reply subjects. A stream elsewhere may still store them. */
    private final Map<String, String> withheld = new HashMap<>();

    private final String inbox;
    private @Nullable Subscription replies;
    private @Nullable String subject;

    private long windowBytes;
    private String error = "";

    DeadLetterWriter(ConsumerContext context, Runnable schedule) {
        this.context = context;
        this.pending = context.state.pending();
        this.schedule = schedule;
        this.retry = new ResettableTimer(context.timers, context.clock, this::retry);
        this.inbox = SizeNotice.DEAD_LETTER_REPLY + context.nuid.next() + '.';
        failures().forEach((sequence, failure) -> unlogged.add(new Held(sequence, failure)));
    }

    private Map<Long, DeadLetterState.Failure> failures() {
        return context.state.extended().failures();
    }

    /** Without a subject, held messages stay in their stream like those that have reached {@code max_deliver}. */
    void configured() {
        subject = context.deadLetterSubject();
        if (subject == null) {
            abandon("the dead letter subject was removed");
            List.copyOf(failures().keySet()).forEach(sequence -> context.exhaust(pending.find(sequence)));
        }
    }

    /** Names the held messages in the log. */
    void abandon(String why) {
        failures().keySet().forEach(sequence -> context.warnOfNoDeadLetter(sequence, why));
    }

    /**
     * Gives up a redriven message whose new dead letter finds no room, so that its earlier one stays. Otherwise, in a full stream, each of the
     * two would wait for the other. Returns whether it has.
     *
     * @param earlier the digest of a dead letter that is known to be still stored
     */
    boolean returnToLetter(UUID earlier) {
        String reply = rejected.remove(earlier);
        Attempt attempt = reply == null ? null : attempts.get(reply);
        if (attempt == null || !isCurrent(attempt.held)) {
            return false;
        }
        window.remove(reply);
        context.warn("keeps the earlier dead letter of message " + attempt.held.sequence + " instead of a new one ("
                + attempt.held.failure.cause() + "): " + Subjects.quote(error));
        context.state.ack(pending.find(attempt.held.sequence));
        return true;
    }

    int heldCount() {
        return failures().size();
    }

    String error() {
        return heldCount() == 0 ? "" : error;
    }

    /** Takes a failed message; returns false if the consumer writes no dead letters. */
    boolean take(int entry, TermReason reason) {
        if (subject == null) {
            return false;
        }
        long sequence = pending.sequence(entry);
        context.store.attempt(() -> keep(sequence)); // without a copy, the stream's message is read later
        if (pending.find(sequence) != PendingMessages.NONE) { // a read removes a damaged message
            var failure = new DeadLetterState.Failure(context.nuid.next(), reason.cause(), reason.message());
            context.state.extended().fail(entry, failure);
            unlogged.add(new Held(sequence, failure));
        }
        return true;
    }

    /** A failed message is among the oldest of its stream, which a limit removes next. */
    private void keep(long sequence) {
        if (context.state.kept(sequence) == null
                && context.store.read(sequence, message)
                && context.mayKeep((long) message.subjectLength() + message.headersLength() + message.payloadLength())
                && KeptMessage.isValidSubject(DeadLetter.subjectOf(message))) {
            context.state.extended().keep(KeptMessage.of(message, null));
        }
    }

    /** Called when all changes so far are logged. */
    void logged() {
        if (!unlogged.isEmpty()) {
            List<Held> batch = List.copyOf(unlogged);
            unlogged.clear();
            context.whenDurable(() -> {
                due.addAll(batch);
                schedule.run();
            });
        }
    }

    /** Publishes the dead letters that are due. */
    void publish() {
        String target = subject;
        if (target == null || due.isEmpty() || !context.host.claimLease(schedule)) {
            return;
        }
        if (replies == null) {
            replies = context.host.subscribe(inbox + '>', null, this::answered);
        }
        if (window.isEmpty()) {
            windowBytes = 0;
            retry.resetIn(RETRY_NANOS);
        }
        while (!due.isEmpty() && window.size() < WINDOW && windowBytes < WINDOW_BYTES) {
            Held held = due.element();
            if (isCurrent(held)) {
                publish(held, target);
            }
            due.remove(); // only now: the read may fail
        }
    }

    private void publish(Held held, String target) {
        boolean exists = context.read(held.sequence, message);
        int entry = pending.find(held.sequence);
        if (entry == PendingMessages.NONE) {
            return; // it was damaged, and the read has removed it
        }
        if (!exists) {
            context.drop(entry, "it was removed from the stream");
            schedule.run();
        } else if (DeadLetter.copyOf(message).hasPassed(context.streamName, context.name)) {
            context.warn("leaves message " + held.sequence + " in its stream: it is the consumer's own dead letter, so "
                    + target + " forms a loop");
            context.exhaust(entry);
            schedule.run();
        } else {
            send(held, DeadLetterHeaders.describe(message, context, pending.deliveries(entry), held.failure), target);
        }
    }

    private void send(Held held, DeadLetter letter, String target) {
        String reply = inbox
                + held.sequence
                + '.'
                + Integer.toHexString(held.failure.id().hashCode());
        KeptMessage kept = context.state.kept(held.sequence);
        Attempt attempt = new Attempt(held, letter.digest(), kept == null ? null : kept.deadLetter());
        rejected.remove(attempt.earlier); // this attempt may succeed
        attempts.put(reply, attempt);
        window.put(reply, attempt);
        windowBytes += letter.headers().length + letter.payload().length;
        OutboundMessage out = context.host.outbound();
        out.to(target.getBytes(StandardCharsets.UTF_8))
                .reply(AsciiBuffer.of(reply), 0, reply.length())
                .body(letter.headers(), letter.payload());
        Publisher publisher = context.host.publisher();
        long denials = publisher.denials();
        if (publisher.publish(out) == 0) {
            String tooLarge = publisher.denials() == denials ? null : publisher.sizeDenial();
            failed(tooLarge == null ? "no stream captures " + target : target + " is rejected: " + tooLarge);
        }
    }

    private boolean isCurrent(Held held) {
        return held.failure.equals(failures().get(held.sequence));
    }

    private void answered(Message answer) {
        String reply =
                new String(answer.buffer(), answer.subjectOffset(), answer.subjectLength(), StandardCharsets.UTF_8);
        Attempt attempt = attempts.get(reply);
        if (attempt == null || context.consumerStore.hasFailed() || !isStored(answer, attempt, reply)) {
            return;
        }
        if (!context.store.attempt(() -> context.releasesStored(attempt.held.sequence))) {
            return; // the next retry gets this answer again
        }
        attempts.remove(reply);
        window.remove(reply);
        error = attempts.isEmpty() ? "" : error;
        if (context.state.receiptOf(attempt.digest) == DeadLetterState.Receipt.NONE) {
            context.state.extended().receipt(attempt.digest, false);
        }
        if (isCurrent(attempt.held)) {
            context.stream.services().deadLetters().increment();
            acknowledge(attempt.held.sequence);
        }
        schedule.run();
    }

    /** A crash must neither leave the original in a work queue, nor remove it without the receipt. */
    private void acknowledge(long sequence) {
        boolean releases = context.releasesStored(sequence);
        context.settle(pending.find(sequence));
        context.state.ackedAt(context.clock.epochNanos());
        context.stream.store().beginGroup();
        try {
            context.state.log(context.consumerStore);
            if (releases) {
                context.done(sequence);
            }
        } finally {
            context.stream.store().endGroup();
        }
    }

    /** A subscriber that is no stream may reply anything. */
    private boolean isStored(Message answer, Attempt attempt, String reply) {
        int body = answer.bodyOffset();
        Ack ack = GoJson.pick(
                Arrays.copyOfRange(answer.buffer(), body + answer.headersLength(), body + answer.bodyLength()),
                Ack.class);
        if (ack.error != null) {
            ApiError rejection = GoJson.pick(ack.error.text(), ApiError.class);
            String reason = subject + " is rejected: " + rejection.description();
            if (ack.stream == null && rejection.is(JetStreamError.STREAM_MESSAGE_EXCEEDS_MAXIMUM)) {
                withheld.put(reply, reason);
                return false;
            }
            failed(reason);
            if (attempt.earlier != null && isForLackOfRoom(rejection)) {
                rejected.put(attempt.earlier, reply);
            }
            return false;
        }
        return ack.stream != null && ack.seq > 0;
    }

    /** Only such a rejection proves that the dead letter is not stored. */
    private static boolean isForLackOfRoom(ApiError rejection) {
        int code = rejection.errCode();
        return code == JetStreamError.ACCOUNT_RESOURCES_EXCEEDED.errCode()
                || code == JetStreamError.INSUFFICIENT_RESOURCES.errCode()
                || code == JetStreamError.STREAM_STORE_FAILED.errCode()
                        && rejection.description().startsWith("maximum ");
    }

    private void retry() {
        attempts.values().removeIf(attempt -> !isCurrent(attempt.held));
        rejected.values().removeIf(reply -> !attempts.containsKey(reply));
        withheld.keySet().retainAll(attempts.keySet());
        withheld.values().forEach(this::failed);
        withheld.clear();
        if (error.isEmpty() && !attempts.isEmpty()) {
            failed("no stream has acknowledged " + subject + " yet");
        }
        window.values().forEach(attempt -> due.add(attempt.held));
        window.clear();
        schedule.run();
    }

    private void failed(String reason) {
        if (error.isEmpty()) {
            context.warn("holds dead letters: " + Subjects.quote(reason));
        }
        error = reason;
    }

    void stop() {
        retry.cancel();
        attempts.clear();
        if (replies != null) {
            context.host.unsubscribe(replies);
        }
    }
}
