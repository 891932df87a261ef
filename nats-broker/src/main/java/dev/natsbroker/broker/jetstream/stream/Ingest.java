package dev.natsbroker.broker.jetstream.stream;

import dev.natsbroker.broker.jetstream.model.ApiError;
import dev.natsbroker.broker.jetstream.model.JetStreamError;
import dev.natsbroker.broker.jetstream.model.StreamConfig;
import dev.natsbroker.broker.jetstream.store.NewMessage;
import dev.natsbroker.broker.jetstream.store.StoreFullException;
import dev.natsbroker.broker.jetstream.store.StreamStore;
import dev.natsbroker.broker.jetstream.stream.check.PublishChecks;
import dev.natsbroker.broker.jetstream.stream.check.TraceErrors;
import dev.natsbroker.broker.jetstream.stream.core.BatchIntake;
import dev.natsbroker.broker.jetstream.stream.core.Intake;
import dev.natsbroker.broker.jetstream.stream.core.StreamCommit;
import dev.natsbroker.broker.jetstream.stream.message.IncomingMessage;
import dev.natsbroker.broker.jetstream.stream.message.MessageTtl;
import dev.natsbroker.broker.jetstream.stream.message.PublishHeader;
import dev.natsbroker.broker.message.Message;
import dev.natsbroker.broker.message.StreamOutcome;
import dev.natsbroker.broker.subject.SubjectTransform;
import dev.natsbroker.broker.subject.Subjects;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The way of a message into a stream: prepare (transform, headers) → check → store → limits → answer. Owned by the lane; nothing is
 * allocated for a message without headers.
 *
 * <p>Entry points for what publishes on its own: {@link #publish} for a message that is checked, stored and answered like a client's;
 * {@link #check}, {@link #store} and {@link #acknowledge} one by one for batches; {@link #append} for mirrors.
 */
public final class Ingest implements Intake {
    private static final byte[] EVERYTHING = {'>'};
    private static final CompletableFuture<Long> NOTHING = CompletableFuture.completedFuture(0L);

    private final Stream stream;
    private final PublishChecks checks;
    private final LimitEnforcement limits;
    private final Republisher republisher;
    private final IncomingMessage incoming = new IncomingMessage();
    private final IncomingMessage marker = new IncomingMessage();
    private BatchIntake batches = BatchIntake.refusing(this);
    private @Nullable SubjectTransform transform;
    private boolean toldFailure;
    /** What the last message, or one of its batch, has asked for: it is answered when that is done. */
    private CompletableFuture<Long> rollingUp = NOTHING;

    Ingest(Stream stream) {
        this.stream = stream;
        this.checks = new PublishChecks(stream);
        this.limits = stream.limits();
        this.republisher = new Republisher(stream);
        configure();
    }

    /** Reads from the configuration what is kept in another form. */
    void configure() {
        StreamConfig config = stream.config();
        var rule = config.subjectTransform();
        transform = rule == null
                ? null
                : SubjectTransform.parse(rule.source().isEmpty() ? ">" : rule.source(), rule.destination());
        republisher.configure();
        batches.streamUpdated();
    }

    /** Installs what takes batches. */
    public void batches(BatchIntake intake) {
        this.batches = intake;
    }

    BatchIntake batches() {
        return batches;
    }

    /** Takes a client's message. */
    void receive(Message message) {
        incoming.take(message);
        transform(incoming);
        try {
            if (incoming.isOfFastBatch()) {
                batches.fast(incoming);
            } else if (incoming.headers().hasValue(PublishHeader.BATCH_ID)) {
                batches.atomic(incoming);
            } else {
                publish(incoming);
            }
        } catch (RuntimeException e) {
            refuseIfFailed(incoming, e);
        }
    }

    /** What threw because nothing can be stored any more has answered nothing yet. */
    private void refuseIfFailed(IncomingMessage message, RuntimeException cause) {
        if (!stream.store().hasFailed()) {
            throw cause;
        }
        if (!toldFailure && stream.services().commits().failure() == null) { // that of a journal is known
            toldFailure = true;
            String name = stream.host().account() + " > " + stream.config().name();
            stream.services()
                    .log()
                    .error("JetStream: stream '" + name + "' takes no more messages: " + cause.getMessage());
        }
        refuse(message, stream.storeFailure());
    }

    /** What the checks say of a client's message, for its trace. */
    StreamOutcome foresee(Message message) {
        incoming.take(message);
        transform(incoming);
        PublishChecks.Verdict verdict = checks.check(incoming);
        String error = switch (verdict) {
            case REFUSE -> TraceErrors.textOf(checks, incoming, stream);
            case DUPLICATE -> "msgid is duplicate";
            case STORE, SKIP -> null;
        };
        NewMessage target = incoming.message();
        String subject = new String(target.subject, target.subjectOffset, target.subjectLength, StandardCharsets.UTF_8);
        boolean showsSubject =
                error == null || verdict == PublishChecks.Verdict.REFUSE && TraceErrors.showsSubject(checks.error());
        return new StreamOutcome(
                stream.config().name(), showsSubject ? subject : null, verdict == PublishChecks.Verdict.SKIP, error);
    }

    /** Refuses a client's message because too much is waiting. */
    void tooMany(Message message) {
        stream.commit().tooMany(message.buffer(), message.replyOffset(), message.replyLength());
    }

    @Override
    public void transform(IncomingMessage message) {
        SubjectTransform rule = transform;
        if (rule == null) {
            return;
        }
        NewMessage target = message.message();
        if (rule.matches(target.subject, target.subjectOffset, target.subjectLength)) {
            byte[] mapped = rule.apply(
                    target.subject,
                    target.subjectOffset,
                    target.subjectLength,
                    stream.services().random());
            target.subject(mapped, 0, mapped.length);
        }
    }

    @Override
    public long publish(IncomingMessage message) {
        PublishChecks.Verdict verdict = checks.check(message);
        if (verdict == PublishChecks.Verdict.DUPLICATE) {
            stream.commit()
                    .duplicate(message.duplicateOf(), message.reply(), message.replyOffset(), message.replyLength());
            return 0;
        }
        if (verdict == PublishChecks.Verdict.REFUSE) {
            refuse(message, checks.error());
            return 0;
        }
        long sequence = verdict == PublishChecks.Verdict.STORE ? store(message) : skip(message);
        if (sequence > 0) {
            acknowledge(sequence, message);
        }
        return sequence;
    }

    @Override
    public @Nullable ApiError check(IncomingMessage message) {
        return checks.check(message) == PublishChecks.Verdict.REFUSE ? checks.error() : null;
    }

    @Override
    public boolean isWanted(IncomingMessage message) {
        return stream.retention().isWantedByPolicy(message.message());
    }

    @Override
    public long store(IncomingMessage message) {
        long sequence = append(message);
        if (sequence > 0) {
            stored(sequence, message);
        }
        return sequence;
    }

    @Override
    public long skip(IncomingMessage message) {
        long sequence = appendNothing(message);
        if (sequence > 0) {
            skipped(sequence, message);
        }
        return sequence;
    }

    @Override
    public long place(IncomingMessage message) {
        return isWanted(message) ? append(message) : appendNothing(message);
    }

    @Override
    public void placed(long sequence, IncomingMessage message) {
        if (isWanted(message)) {
            stored(sequence, message);
        } else {
            skipped(sequence, message);
        }
    }

    private long append(IncomingMessage message) {
        NewMessage target = message.message();
        target.sequence = stream.store().lastSequence() + 1;
        target.timeNanos = stream.times().stamp(target.sequence);
        message.lastOfSubject(republisher.lastOfSubject(target));
        try {
            stream.store().append(target);
        } catch (StoreFullException e) {
            refuse(message, JetStreamError.INSUFFICIENT_RESOURCES.toError());
            return 0;
        }
        return target.sequence;
    }

    private void stored(long sequence, IncomingMessage message) {
        NewMessage target = message.message();
        republisher.stored(target, message.lastOfSubject());
        limits.stored(target);
        stream.ids().stored(message.headers(), sequence, target.timeNanos);
        follow(message, sequence, target);
        stream.age().stored(sequence, target.timeNanos, message.ttlSeconds());
        stream.usage().grown();
    }

    private long appendNothing(IncomingMessage message) {
        StreamStore store = stream.store();
        NewMessage target = message.message();
        target.sequence = store.lastSequence() + 1;
        target.timeNanos = stream.times().stamp(target.sequence);
        try {
            store.skipTo(target.sequence, target.timeNanos);
        } catch (StoreFullException e) {
            refuse(message, JetStreamError.INSUFFICIENT_RESOURCES.toError());
            return 0;
        }
        return target.sequence;
    }

    private void skipped(long sequence, IncomingMessage message) {
        stream.ids().skipped(message.headers(), sequence, message.message().timeNanos);
        if (message.rollup() != IncomingMessage.Rollup.NONE) {
            rollUp(message, sequence + 1);
        }
    }

    /** The roll-up that a message asks for, and what schedules have to do with it. */
    private void follow(IncomingMessage message, long sequence, NewMessage target) {
        if (message.rollup() != IncomingMessage.Rollup.NONE) {
            rollUp(message, sequence);
        }
        if (stream.config().allowMsgSchedules()) {
            if (message.headers().isEmpty()) {
                stream.schedules().storedPlain(sequence, target.subject, target.subjectOffset, target.subjectLength);
            } else {
                stream.schedules().stored(sequence, message);
            }
        }
    }

    private void rollUp(IncomingMessage message, long below) {
        if (!PublishChecks.isRollupAllowed(stream.config())) {
            return; // a sourced message brings the header with it
        }
        NewMessage target = message.message();
        StreamStore store = stream.store();
        if (message.rollup() == IncomingMessage.Rollup.ALL) {
            rollUp(EVERYTHING, below);
        } else {
            int start = target.subjectOffset;
            byte[] subject = Arrays.copyOfRange(target.subject, start, start + target.subjectLength);
            if (Subjects.hasWildcard(subject, 0, subject.length) || store.firstOf(subject, 0, subject.length) < below) {
                rollUp(subject, below); // of a subject with wildcards all that it matches
            }
        }
    }

    private void rollUp(byte[] filter, long below) {
        CompletableFuture<Long> another = stream.purges().begin(filter, below, 0);
        if (!another.isDone()) {
            rollingUp = rollingUp.isDone() ? another : rollingUp.thenCombine(another, Long::sum);
        }
    }

    @Override
    public void acknowledge(long sequence, IncomingMessage message) {
        String total = message.counterTotal();
        if (!rollingUp.isDone()) {
            acknowledge(sequence, total == null ? "" : StreamCommit.counterFields(total), message);
        } else if (total == null) {
            stream.commit().stored(sequence, message.reply(), message.replyOffset(), message.replyLength());
        } else {
            acknowledge(sequence, StreamCommit.counterFields(total), message);
        }
    }

    @Override
    public void acknowledge(long sequence, String furtherFields, IncomingMessage message) {
        StreamCommit commit = stream.commit();
        int start = message.replyOffset();
        int length = message.replyLength();
        if (rollingUp.isDone()) {
            commit.stored(sequence, furtherFields, message.reply(), start, length);
            return;
        }
        // Who is notified that the message is stored finds the others gone. The answers to later messages overtake this
        // one.
        byte[] reply = Arrays.copyOfRange(message.reply(), start, start + length);
        commit.stored(sequence, reply, 0, 0);
        rollingUp.whenComplete((purged, failure) -> {
            if (failure == null) {
                commit.answered(sequence, furtherFields, reply, 0, length);
            } else if (!stream.isClosed()) {
                commit.refused(stream.storeFailure(), reply, 0, length);
            }
        });
        rollingUp = NOTHING;
    }

    @Override
    public void refuse(IncomingMessage message, ApiError error) {
        stream.commit().refused(error, message.reply(), message.replyOffset(), message.replyLength());
    }

    /**
     * Removes the last message of a subject and stores a delete marker in its place, whatever the limits are. A crash leaves both or
     * none of it.
     */
    void replaceByMarker(long expired, byte[] subject, byte[] headerBlock, long ttlSeconds) {
        StreamStore store = stream.store();
        long sequence = 0;
        store.beginGroup();
        try {
            if (store.remove(expired, false)) {
                marker.take(subject, headerBlock, new byte[0], true);
                marker.ttlSeconds(ttlSeconds);
                sequence = isWanted(marker) ? store(marker) : skip(marker);
            }
        } finally {
            store.endGroup();
        }
        if (sequence > 0) {
            acknowledge(sequence, marker);
        }
    }

    @Override
    public void append(long sequence, long timeNanos, IncomingMessage message) {
        StreamStore store = stream.store();
        if (sequence <= store.lastSequence()) {
            return;
        }
        if (sequence > store.lastSequence() + 1) {
            store.skipTo(sequence - 1, timeNanos);
        }
        NewMessage target = message.message();
        target.sequence = sequence;
        target.timeNanos = timeNanos;
        stream.times().copied(sequence, timeNanos);
        long lastOfSubject = republisher.lastOfSubject(target);
        store.append(target);
        limits.stored(target);
        long ttl = MessageTtl.of(message.headers());
        stream.age().stored(sequence, timeNanos, ttl);
        republisher.stored(target, lastOfSubject);
        stream.usage().grown();
        stream.commit().advanced(sequence);
    }
}
